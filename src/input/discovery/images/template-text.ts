import { getAtPath, type JsonObject, toObject } from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import {
  createPartialEvaluator,
  type PartialEvaluator,
  type PartialOptions,
  type PartialText,
  type StackFrame,
  toUnknownText,
} from '../../language/index.ts';
import { revealInventedNames } from './invented-names.ts';

export interface TemplateScope {
  readonly body: JsonObject;
  readonly parameters: { readonly [name: string]: PartialText };
  readonly resolveImport?: ((name: string) => string | undefined) | undefined;
  /** Returns an output of a nested stack, if it is known. */
  readonly resolveOutput?: (logicalId: string, output: string) => string | undefined;
}

/** Evaluates names and images with the known parameters, the defaults and the template's repositories. */
export function createTextEvaluator(scope: TemplateScope): PartialEvaluator {
  return createPartialEvaluator(scope.body, toTextOptions(scope));
}

export function toTextOptions(scope: TemplateScope): PartialOptions {
  return {
    resolve: (name, evaluator) => evaluateReference(name, scope, evaluator),
    fromLiteral: (text) => (text.includes('{{resolve:') ? UNKNOWN : text),
    resolveImport: (name) => ({ text: scope.resolveImport?.(name) ?? UNKNOWN, sources: [name] }),
    toDecidingText: revealInventedNames,
    assumesSupplied: true,
  };
}

function evaluateReference(
  reference: string,
  { body, parameters, resolveOutput }: TemplateScope,
  { evaluate }: PartialEvaluator,
): PartialText {
  const [name = '', ...attribute] = reference.split('.');
  const { Default: fallback, Type: type, NoEcho } = toObject(getAtPath(body, ['Parameters', name]));
  if (type !== undefined) {
    if (String(type).startsWith('AWS::SSM::') || String(NoEcho) === 'true')
      return toUnknownText(name);
    const given = Object.hasOwn(parameters, name) ? parameters[name] : undefined;
    const { text, sources } = given ?? evaluate(fallback);
    return { text, sources: [...sources, name] };
  }
  if (name.startsWith('AWS::')) return parameters[name] ?? toUnknownText();
  const [member, output = ''] = attribute;
  if (member === 'Outputs')
    return { text: resolveOutput?.(name, output) ?? UNKNOWN, sources: [output] };
  const resource = toObject(getAtPath(body, ['Resources', name]));
  if (resource['Type'] !== 'AWS::ECR::Repository') return toUnknownText(attribute.at(-1) ?? name);
  const { text } = evaluate(getAtPath(resource, ['Properties', 'RepositoryName']));
  const registry = attribute.length > 0 ? `${UNKNOWN}.dkr.ecr.${UNKNOWN}/` : '';
  return { text: `${registry}${text}`, sources: [name] };
}

/** A nested stack gets what its parent passes, and the account and Region of the root. */
export function listFrameValues(
  { parent, getPassed, template }: StackFrame,
  root: { readonly [name: string]: string },
): TemplateScope['parameters'] {
  const own = Object.entries(root).filter(
    ([name]) => !parent || /^AWS::(AccountId|Region)$/.test(name),
  );
  const values: { [name: string]: PartialText } = Object.fromEntries(
    own.map(([name, text]) => [name, { text, sources: [] }]),
  );
  // A passed value can read the outputs of other nested stacks, so it is evaluated on demand.
  for (const name of parent ? Object.keys(toObject(template.body['Parameters'])) : [])
    Object.defineProperty(values, name, { get: () => getPassed(name), configurable: true });
  return values;
}
