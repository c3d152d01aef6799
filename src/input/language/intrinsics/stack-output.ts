import {
  getPartition,
  isObject,
  type JsonValue,
  suggestChoices,
  toEnvironmentKey,
} from '../../../base/common/index.ts';
import type { StackOutputReference } from '../compile-types.ts';
import { reportPreflightFailure, toTemplateError, toUnsupportedError } from '../errors.ts';
import { descend, flattenPath, type LinkedPath } from '../linked-path.ts';
import { MESSAGES } from '../messages.ts';
import { findToken, markTokensDerived, maskNoEcho } from '../parameters/no-echo.ts';
import { createCrossStackPlaceholder } from '../placeholders/generate.ts';
import { isDeferred, type Scope } from '../scope.ts';
import { scalarToString } from './functions.ts';
import { type EvaluatedValue, KNOWN_AFTER_APPLY, NO_VALUE } from './no-value.ts';

/**
 * Evaluates Fn::GetStackOutput, which reads any stack output across accounts and regions
 * (CloudFormation rule F6). AWS does not document its errors, so they follow similar AWS messages.
 *
 * @see
 * https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/intrinsic-function-reference-getstackoutput.html
 */
export function evaluateStackOutput(
  argument: EvaluatedValue,
  at: LinkedPath,
  scope: Scope,
): JsonValue {
  const { report, inputs, lookups } = scope;
  const output = parseOutputReference(argument, at, scope);
  if (getPartition(output.region) !== getPartition(inputs.region)) {
    const message = 'Fn::GetStackOutput does not support cross-partition references';
    reportPreflightFailure(scope, message, at, "Use a Region in the stack's own partition.");
    return '';
  }
  const found = lookups.stackOutput(output);
  const name = formatOutputName(output, scope);
  report.otherUses.push({ input: 'output', name, at });
  if (typeof found === 'object') return found.value;
  if (findToken(name) !== undefined) {
    report.assumptions.push(`Stack output ${maskNoEcho(name)} exists`);
    return markTokensDerived(name); // the name is hidden, so the value is unknown too
  }
  if (inputs.invent && found !== 'no-output')
    return createCrossStackPlaceholder('output', name, flattenPath(at), scope);
  const { stackName, outputName } = output;
  const instruction = `Correct the reference, or first deploy ${stackName} with this output.`;
  const outputs = lookups.listStackOutputs?.(output) ?? [];
  const hint = suggestChoices(instruction, `Outputs of ${stackName}`, outputName, outputs);
  const message =
    found === 'no-stack'
      ? `Stack with id ${stackName} does not exist`
      : `No output named ${outputName} found in stack ${stackName}`;
  reportPreflightFailure(scope, message, at, hint);
  return KNOWN_AFTER_APPLY;
}

function parseOutputReference(
  argument: EvaluatedValue,
  at: LinkedPath,
  { template, inputs, late }: Scope,
) {
  if (argument !== NO_VALUE && isDeferred(argument, { late })) {
    const message =
      'Fn::GetStackOutput with an argument that depends on a resource is not supported';
    const hint = 'Specify the stack and output names as parameters or literal strings.';
    throw toUnsupportedError(template, message, at, hint);
  }
  const fields = argument !== NO_VALUE && isObject(argument) ? argument : {};
  const getString = (key: string) => scalarToString(fields[key] ?? null);
  const [stackName, outputName] = [getString('StackName'), getString('OutputName')];
  if (stackName === undefined || outputName === undefined) {
    const hint = 'Specify StackName and OutputName as strings.';
    throw toTemplateError(template, MESSAGES.stackOutput, at, hint);
  }
  const role = getString('RoleArn');
  const accountId = role === undefined ? inputs.accountId : getRoleAccount(role);
  if (accountId === undefined) {
    const hint = 'Use the format arn:aws:iam::<account>:role/<name>.';
    throw toTemplateError(template, `${role} is invalid`, descend(at, 'RoleArn'), hint);
  }
  const region = getString('Region') ?? inputs.region;
  return { accountId, region, stackName, outputName } satisfies StackOutputReference;
}

/** A role reads stacks in its own account. Returns a token if the ARN is hidden. */
function getRoleAccount(role: string): string | undefined {
  return findToken(role) ?? /^arn:[^:]+:iam::(\d{12}):role\/./.exec(role)?.[1];
}

/** Returns `network.VpcId`, prefixed with the environment if it is not the stack's own. */
function formatOutputName(
  { stackName, outputName, ...env }: StackOutputReference,
  { inputs }: Scope,
): string {
  const name = `${stackName}.${outputName}`;
  return toEnvironmentKey(env) === toEnvironmentKey(inputs)
    ? name
    : `${toEnvironmentKey(env)}/${name}`;
}
