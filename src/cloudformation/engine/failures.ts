/** Failures that CloudFormation itself reports, as opposed to a resource handler. */
import {
  type DetailedFailure,
  defineFailure,
  type FailureDetail,
  type FailureFormat,
  type FailureParser,
  type Hint,
  toHelp,
  UserError,
} from '../../base/common/index.ts';
import type { FailureCause } from '../../base/events/index.ts';

export interface EngineFailure {
  readonly message: string;
  readonly detail?: FailureDetail;
}

/** Carries a failure and its detail out of the evaluation of an intrinsic function. */
export class ResolutionError extends UserError {
  readonly failure: DetailedFailure;

  /** @param hint - applies unless the failure has its own */
  constructor({ message, detail }: EngineFailure, hint: Hint) {
    super('ValidationError', message, toHelp(hint));
    this.failure = {
      message,
      detail: { kind: 'unresolved-reference', ...toHelp(hint), ...detail },
    };
  }
}

/** Converts a caught `UserError` to a failure, and rethrows any other error. */
export function toEngineFailure(error: unknown): DetailedFailure {
  if (error instanceof ResolutionError) return error.failure;
  if (!(error instanceof UserError)) throw error;
  return { message: error.message, detail: { kind: 'invalid-function', ...toHelp(error) } };
}

/** Handler error codes that mean the service rejected the request. */
export const REJECTION_CODES: readonly string[] = ['AlreadyExists', 'InvalidRequest'];

export function toEngineCause({ message, detail }: EngineFailure): FailureCause {
  return { reason: message, source: 'engine', ...(detail && { detail }) };
}

/** A task's stop reason can quote the same text, so this matches only at the start of a message. */
function anchorAtStart(format: FailureFormat<never>): FailureFormat<never> {
  return {
    ...format,
    parse: (text) => (text.startsWith(format.template) ? format.parse(text) : undefined),
  };
}

const STACK_POLICY_HINT =
  'The stack policy protects this resource. Revert the change in the template, or first allow it with a different --stack-policy.';

export const ENGINE_FAILURES = {
  stackTimeout: defineFailure(
    'stack-timeout',
    'Stack creation time exceeded the specified timeout.',
  ),
  validationFailed: defineFailure(
    'validation-failed',
    'Validation failed with {count} error(s). Call DescribeEvents to retrieve the full list of issues with resource and property details, resolve each error, then retry the operation.',
    {
      variants: /^Validation failed with (?<count>\d+) error/,
      hint: 'The stack events do not have the errors. Add the output of "aws cloudformation describe-events --stack-name <stack>" as evidence, or allow cloudformation:DescribeEvents for --from-aws.',
    },
  ),
  nameInOtherStack: defineFailure('name-conflict', '{name} already exists in stack {stackId}'),
  exportUpdateBlocked: defineFailure(
    'export-update-blocked',
    'Update canceled. Cannot update export {name} as it is in use by {importers}.',
    {
      variants: /Export (?<name>\S+) cannot be updated as it is in use by (?<importers>[^.]+)\.?$/,
    },
  ),
  exportDeleteBlocked: defineFailure(
    'export-delete-blocked',
    'Delete canceled. Cannot delete export {name} as it is in use by {importers}.',
    { variants: /[Ee]xport .+ as it is in use by (?<importers>[^.]+)\.?$/ },
  ),
  deniedByPolicy: defineFailure(
    'stack-policy',
    'Action denied by stack policy: Statement [#{number}] does not allow [{action}] for resource [{resource}];',
    { variants: /^Action denied by stack policy/, hint: STACK_POLICY_HINT },
  ),
  notAllowedByPolicy: defineFailure('stack-policy', 'Action not allowed by stack policy', {
    hint: STACK_POLICY_HINT,
  }),
  replacementWithoutRollback: defineFailure(
    'replacement-without-rollback',
    'Replacement type updates not supported on stack with disable-rollback.',
    {
      hint: 'Replacing a resource requires rollback to be enabled, and any change to a task definition replaces it. Deploy without --disable-rollback. If the stack is in UPDATE_FAILED, roll it back first.',
    },
  ),
  streamMissing: defineFailure('stream-missing', "Attribute 'StreamArn' does not exist", {
    hint: 'The table has no stream. Add a StreamSpecification to it.',
  }),
  outputMissing: defineFailure('output-missing', "Output '{name}' not found in stack '{stackId}'", {
    hint: "Correct the name after Outputs in Fn::GetAtt, or add the output to the nested stack's template.",
  }),
  exportTaken: defineFailure(
    'export-taken',
    'Export with name {name} is already exported by stack {owner}.',
    {
      hint: 'Export names are unique in an account and Region. Choose a different name, for example with the stack name as a prefix.',
    },
  ),
  secretMissing: anchorAtStart(
    defineFailure('secret-missing', "Secrets Manager can't find the specified secret", {
      hint: 'A {{resolve:secretsmanager:…}} reference uses a secret that does not exist in this account and region. Create the secret first, or correct its name. If this stack creates it, add it to DependsOn.',
    }),
  ),
  secretKeyMissing: defineFailure(
    'secret-key-missing',
    'Could not find a value associated with JSONKey in SecretString',
    {
      hint: 'A {{resolve:secretsmanager:…}} reference uses a key that the secret does not contain. Correct the key, or add it to the secret first.',
    },
  ),
} satisfies Record<string, FailureParser>;
