import {
  askAboutName,
  assert,
  formatChoices,
  type Hint,
  type JsonValue,
  STACK_TYPE,
  toPointer,
} from '../../../base/common/index.ts';
import { didYouMean } from '../errors.ts';
import { flattenPath, type LinkedPath } from '../linked-path.ts';
import { getPseudoParameter, type Scope } from '../scope.ts';
import { isCustomType } from '../sections/resources.ts';
import { type EvaluatedValue, NO_VALUE } from './no-value.ts';

/** Looks up pseudo parameters, then parameters, then resources (CloudFormation rule F7). */
export function evaluateRef(name: string, at: LinkedPath, scope: Scope): EvaluatedValue {
  if (name === 'AWS::NoValue') return NO_VALUE;
  const pseudo = getPseudoParameter(name, scope.inputs);
  if (pseudo !== undefined) {
    // The account or Region can be invented too.
    if (scope.inputs.origins?.[`parameter ${name}`] !== undefined)
      scope.report.otherUses.push({ input: 'parameter', name, at });
    return pseudo;
  }
  const parameter = scope.parameters.get(name);
  if (parameter !== undefined) {
    scope.report.parameterUses.push({ parameter: name, at });
    const { value } = scope.revealNoEcho ? parameter : parameter.model;
    return typeof value === 'string' ? value : [...value];
  }
  assert(scope.sections.resources.has(name), 'The referenced resource must be declared');
  recordDependency(name, at, scope);
  return markDeferred({ Ref: name }, scope);
}

export function deferGetAtt(
  logicalId: string,
  attribute: string,
  at: LinkedPath,
  scope: Scope,
): JsonValue {
  recordDependency(logicalId, at, scope);
  checkAttribute(logicalId, attribute, at, scope);
  return markDeferred({ 'Fn::GetAtt': [logicalId, attribute] }, scope);
}

/** A resource whose condition is false is recorded as absent instead (CloudFormation rule T29). */
export function recordDependency(logicalId: string, at: LinkedPath, scope: Scope): void {
  const condition = scope.sections.resources.get(logicalId)?.condition;
  const isEnabled = condition === undefined || scope.condition(condition);
  const references = isEnabled ? scope.dependencies : scope.absent;
  if (!references.has(logicalId)) references.set(logicalId, at);
}

/** An unknown attribute fails the stack after the request is accepted (CloudFormation rule F11). */
function checkAttribute(logicalId: string, attribute: string, at: LinkedPath, scope: Scope): void {
  const type = scope.sections.resources.get(logicalId)?.type ?? '';
  if (isCustomType(type)) return;
  if (type === STACK_TYPE && attribute.startsWith('Outputs.')) return;
  const attributes = scope.lookups.listAttributes(type);
  if (attributes === undefined || attributes.includes(attribute)) return;
  if (scope.report.preflightFailure !== undefined) return;
  scope.report.preflightFailure = `[Error] ${toPointer(flattenPath(at))}: Resource type ${type} does not support attribute {${attribute}}.`;
  scope.report.preflightHint = formatAttributeHint(attribute, attributes);
}

/** Many attributes are prefixed with the resource type, such as `QueueUrl` rather than `Url`. */
function formatAttributeHint(name: string, attributes: readonly string[]): Hint {
  const longer = attributes.find((attribute) =>
    attribute.toLowerCase().endsWith(name.toLowerCase()),
  );
  if (longer !== undefined) return askAboutName(longer);
  return didYouMean(name, attributes, `Valid attributes are ${formatChoices(name, attributes)}.`);
}

function markDeferred(call: { [name: string]: JsonValue }, scope: Scope): JsonValue {
  scope.late.add(call);
  return call;
}
