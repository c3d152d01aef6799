import {
  assertDefined,
  isObject,
  type JsonValue,
  suggestChoices,
  withDetail,
} from '../../base/common/index.ts';
import {
  isCustomType,
  type ReferenceResolver,
  type StackModel,
} from '../../input/language/index.ts';
import type { StackBaseline } from '../change-sets/index.ts';
import {
  generateServiceDefault,
  getResourceAttribute,
  isAttributeUnset,
  isIpv6BlockList,
  listIpv6Blocks,
  type Registry,
} from '../schemas/index.ts';
import { getTypeFacts } from './context.ts';
import { ENGINE_FAILURES, ResolutionError } from './failures.ts';
import type { Stack, StackResource } from './model.ts';

/** Properties that Fn::GetAtt cannot read, by `<type>.<property>` (CloudFormation rule F11). */
const WRITE_ONLY: { readonly [attribute: string]: readonly [message: string, hint: string] } = {
  'AWS::SecretsManager::Secret.SecretString': [
    'Requested attribute SecretString must be a readonly property in schema for AWS::SecretsManager::Secret',
    "Pass the secret's Ref instead: to Secrets in a container definition, or to a {{resolve:secretsmanager:…}} reference.",
  ],
  'AWS::SSM::Parameter.Description': [
    "Attribute 'Description' does not exist",
    "Use the parameter's Value, Type or Arn, or repeat the description.",
  ],
};

/** Resolves Ref and Fn::GetAtt against the provisioned resources. */
export function createLateReferences(stack: Stack, registry: Registry): ReferenceResolver {
  const getResource = (logicalId: string) =>
    assertDefined(stack.resources[logicalId], 'A referenced resource must be created first');
  return {
    ref(logicalId) {
      const resource = getResource(logicalId);
      const invented = stack.model.inventedAttributes?.[`${logicalId}.Ref`];
      return (hasInventedId(resource) ? invented : undefined) ?? resource.physicalId ?? '';
    },
    getAtt(logicalId, attribute): JsonValue {
      const { type, model, physicalId } = getResource(logicalId);
      const [refusal, alternative = ''] = WRITE_ONLY[`${type}.${attribute}`] ?? [];
      if (refusal !== undefined) throw new ResolutionError({ message: refusal }, alternative);
      if (isIpv6BlockList(type, attribute)) return readIpv6Blocks(stack, getResource(logicalId));
      const facts = getTypeFacts(registry, type);
      const { Outputs: outputs, Data: data } = model;
      const invented = stack.model.inventedAttributes?.[`${logicalId}.${attribute}`];
      if (invented !== undefined && !isObject(outputs) && !isObject(data)) return invented;
      const value =
        getResourceAttribute(facts, model, attribute) ??
        generateServiceDefault(facts, logicalId, attribute);
      if (value !== undefined && !isAttributeUnset(facts, model, attribute)) return value;
      if (attribute.startsWith('Outputs.') && isObject(outputs)) {
        const name = attribute.slice('Outputs.'.length);
        const missing = ENGINE_FAILURES.outputMissing.create({ name, stackId: physicalId ?? '' });
        const instruction = `Use an existing output, or add one to the nested stack's template. An output whose condition is false does not exist.`;
        const hint = suggestChoices(
          instruction,
          `Outputs of ${logicalId}`,
          name,
          Object.keys(outputs),
        );
        const summary = `Nested stack ${logicalId} has no output ${name}`;
        throw new ResolutionError(withDetail(missing, { summary, ...hint }), hint);
      }
      if (isCustomType(type)) {
        const instruction = `Return ${attribute} in the Data of the function's response, or correct the attribute.`;
        const returned = Object.keys(isObject(data) ? data : {});
        const hint = suggestChoices(instruction, 'Returned attributes', attribute, returned);
        const summary = `The response for ${logicalId} has no attribute ${attribute}`;
        const message = `CustomResource attribute error: Vendor response doesn't contain ${attribute} attribute in object ${stack.stackId}|${logicalId}|${physicalId}`;
        throw new ResolutionError(
          { message, detail: { kind: 'attribute-missing', summary } },
          hint,
        );
      }
      const hint = `${logicalId} has no value for ${attribute}. Set the property that provides it, or use another of the return values of ${type}.`;
      const failure =
        attribute === 'StreamArn'
          ? ENGINE_FAILURES.streamMissing.create()
          : { message: `Attribute '${attribute}' does not exist` };
      throw new ResolutionError(failure, hint);
    },
    isPlaceholder(logicalId, attribute) {
      if (attribute === undefined) return hasInventedId(getResource(logicalId));
      const { properties } = getResource(logicalId);
      return properties[attribute.split('.')[0] ?? ''] === undefined;
    },
  };
}

/** A custom resource has a generated ID unless its function returned one. */
function hasInventedId({ type, logicalId, physicalId }: StackResource): boolean {
  return (
    isCustomType(type) &&
    /-[A-Za-z0-9]{12}$/.test(physicalId ?? '') &&
    `${physicalId}`.includes(`-${logicalId.slice(0, 100)}`)
  );
}

/** @throws ResolutionError for a subnet without a block (CloudFormation rule F11). */
function readIpv6Blocks({ model, resources }: Stack, owner: StackResource): JsonValue {
  const dependents = Object.values(model.resources)
    .filter(({ dependsOn }) => dependsOn.includes(owner.logicalId))
    .map(({ logicalId, type }) => ({ type, properties: resources[logicalId]?.properties ?? {} }));
  const blocks = listIpv6Blocks(owner, dependents);
  if (blocks !== undefined) return blocks;
  throw new ResolutionError(
    { message: "Attribute 'Ipv6CidrBlocks' does not exist" },
    `${owner.logicalId} has no IPv6 block. Remove the reference, or give the VPC and the subnet one.`,
  );
}

/**
 * After an update that failed without rollback, resources that it did not reach or could not change
 * keep their previous definition (CloudFormation rule L40).
 */
function buildDeployedModel({ model, resources, update }: Stack): StackModel {
  if (update === null) return model;
  const { before, done, madeAs = {} } = update;
  const all = { ...model.resources, ...before.model.resources, ...madeAs };
  const deployed = Object.keys(all).flatMap((id) => {
    const isReached = done[id] !== undefined && resources[id]?.status !== 'UPDATE_FAILED';
    const [current, previous] = [model.resources[id], before.model.resources[id]];
    const applied = madeAs[id] ?? (isReached ? current : (previous ?? (resources[id] && current)));
    return applied === undefined ? [] : [[id, applied] as const];
  });
  return { ...model, resources: Object.fromEntries(deployed) };
}

/** Returns the baseline for planning an update. */
export function toDeployedStack(stack: Stack, registry: Registry): StackBaseline {
  return {
    model: buildDeployedModel(stack),
    tags: stack.tags,
    late: createLateReferences(stack, registry),
    findPhysicalId(logicalId) {
      const { physicalId, status } = stack.resources[logicalId] ?? {};
      // A resource that failed to create is recreated, even if it has a physical ID.
      return status === 'CREATE_FAILED' ? undefined : (physicalId ?? undefined);
    },
  };
}
