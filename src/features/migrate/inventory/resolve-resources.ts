import {
  getMember,
  getOwnMember,
  isObject,
  type JsonObject,
  type JsonValue,
  MASK,
} from '../../../base/common/index.ts';
import {
  compile,
  createPendingToken,
  findLateReferences,
  hasPendingToken,
  resolve,
  type TemplateLookups,
} from '../../../input/language/index.ts';
import { parseTemplate } from '../../../input/template/index.ts';
import type { Location, StackResource } from './model.ts';

type Values = { readonly [name: string]: string };

export interface DeployedTemplate extends Location {
  readonly name: string;
  readonly id: string;
  /** After transforms. */
  readonly text: string;
  readonly parameters: Values;
  readonly exports: Values;
  readonly resources: readonly Omit<StackResource, 'properties'>[];
  /** The outputs of each stack, by stack ID. */
  readonly outputs: { readonly [stackId: string]: Values };
  /** The outputs of the environment stack, which Copilot's controller returns as its attributes. */
  readonly environmentOutputs: Values;
}

/** Attributes whose value is the physical ID, and what that ID then starts with. */
const IDENTITIES = [
  [/^(Service|VpcConnector|Topic|LoadBalancer|Listener|TargetGroup)?Arn$/, 'arn:'],
  [/^GroupId$/, 'sg-'],
] as const;

/**
 * Evaluates the properties of the deployed resources. A function that needs an unknown attribute
 * stays in place. A value that needs another unknown, such as a NoEcho parameter, is null.
 *
 * @returns the properties by logical ID
 * @throws UserError if the template cannot be evaluated
 */
export function resolveProperties(stack: DeployedTemplate): ReadonlyMap<string, JsonObject> {
  const ids = new Map(stack.resources.map(({ logicalId, physicalId }) => [logicalId, physicalId]));
  const controller = stack.resources.find(({ type }) => type === 'Custom::EnvControllerFunction');
  const lookUp = (logicalId: string, attribute?: string): string | undefined => {
    const id = ids.get(logicalId);
    if (id === undefined || attribute === undefined) return id;
    if (logicalId === controller?.logicalId)
      return getOwnMember(stack.environmentOutputs, attribute)?.toString();
    if (attribute.startsWith('Outputs.'))
      return getOwnMember(stack.outputs[id], attribute.slice('Outputs.'.length))?.toString();
    const isId = IDENTITIES.some(([name, prefix]) => name.test(attribute) && id.startsWith(prefix));
    return isId ? id : undefined;
  };
  const get = (logicalId: string, attribute?: string) => lookUp(logicalId, attribute) ?? '';
  const visit = (value: JsonValue): JsonValue => {
    if (typeof value === 'string') return hasPendingToken(value) ? null : value;
    if (Array.isArray(value)) return value.map(visit);
    if (!isObject(value)) return value;
    const references = isCall(value) ? findLateReferences(value) : [];
    if (references.length === 0) return visitMembers(value);
    if (references.some((one) => lookUp(one.logicalId, one.attribute) === undefined)) return value;
    return visit(resolve(value, { ref: get, getAtt: get, isPlaceholder: () => false }));
  };
  const visitMembers = (value: JsonObject) =>
    Object.fromEntries(Object.entries(value).map(([key, member]) => [key, visit(member)]));
  return new Map(
    Object.values(compileDeployed(stack).model.resources).map(({ logicalId, properties }) => [
      logicalId,
      visitMembers(properties),
    ]),
  );
}

function isCall(value: JsonObject): boolean {
  const [key = '', ...others] = Object.keys(value);
  return others.length === 0 && /^(Ref$|Fn::)/.test(key);
}

/** AWS has already validated the stack, so constraints, rules and outputs are left out. */
function compileDeployed(stack: DeployedTemplate) {
  const template = parseTemplate(stack.text, stack.name);
  const { Parameters: declared, Rules: _, Outputs: __, Transform: ___, ...others } = template.body;
  const entries = Object.entries(isObject(declared) ? declared : {});
  const Parameters = Object.fromEntries(
    entries.map(([name, declaration]) => {
      const isList = String(getMember(declaration, 'Type')).includes('List');
      return [name, { Type: isList ? 'CommaDelimitedList' : 'String' }];
    }),
  );
  const parameters = Object.fromEntries(
    entries.map(([name]) => {
      const value = stack.parameters[name] ?? MASK;
      return [name, value === MASK ? createPendingToken(name) : value];
    }),
  );
  const { account: accountId, region, name: stackName, id: stackId } = stack;
  return compile(
    { ...template, body: { ...others, Parameters } },
    { accountId, region, stackName, stackId, parameters, invent: false },
    createLookups(stack.exports),
  );
}

function createLookups(exports: Values): TemplateLookups {
  return {
    ssmParameter: (name) => ({ type: 'String', value: createPendingToken(name) }),
    exportValue: (name) => getOwnMember(exports, name)?.toString() ?? createPendingToken(name),
    stackOutput: ({ outputName }) => ({ value: createPendingToken(outputName) }),
    availabilityZones: () => [...'abcdef'].map(createPendingToken),
    listAttributes: () => undefined,
    isKnownType: () => true,
    suggestType: () => undefined,
    findPropertySchemas: () => [],
    includedFile: () => 'unknown',
  };
}
