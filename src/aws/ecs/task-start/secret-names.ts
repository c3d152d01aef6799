import type { Path } from '../../../base/common/index.ts';
import { findSecretArn } from '../../secretsmanager/index.ts';
import {
  createMissingFailure,
  locateInDefinition,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';

/** A container's reference to a secret, a JSON key of a secret, or an SSM parameter. */
export interface SecretUsage {
  readonly container: string;
  readonly valueFrom: string;
  /** Describes the consumer, such as "PASSWORD in container app". */
  readonly use: string;
  readonly at: Path;
}

/** A secret ARN has 7 parts, or 10 with the JSON key, version stage and version ID. */
const [ARN_PARTS, ARN_PARTS_WITH_KEY] = [7, 10];

/**
 * Detects a JSON key without the two trailing colons.
 *
 * @see
 * https://docs.aws.amazon.com/AmazonECS/latest/developerguide/secrets-envvar-secrets-manager.html
 */
export function checkSecretArnFormat(
  task: TaskStartContext,
  { valueFrom, ...secret }: SecretUsage,
  errorPrefix: string,
): readonly TaskStartFailure[] {
  const parts = valueFrom.split(':');
  if (parts.length === ARN_PARTS || parts.length >= ARN_PARTS_WITH_KEY) return [];
  const padded = [...parts, '', ''].slice(0, ARN_PARTS_WITH_KEY);
  return createSecretFailure(task, secret, {
    reason: `${errorPrefix} unexpected ARN format with parameters when trying to retrieve ASM secret`,
    title: `Incomplete secret ARN for ${secret.use}`,
    cause: `The JSON key in ${valueFrom} must be followed by a version stage and a version ID`,
    hint: `Add both fields, even if they are empty: "${padded.slice(ARN_PARTS).join(':')}".`,
    meant: padded.join(':'),
  });
}

/** No permission makes an empty reference work. ECS may already reject it at registration. */
export function describeEmptyReference(
  task: TaskStartContext,
  secret: SecretUsage,
  errorPrefix: string,
): readonly TaskStartFailure[] {
  return createSecretFailure(task, secret, {
    reason: `${errorPrefix} unable to retrieve secrets from ssm: the parameter name is empty`,
    title: `ValueFrom is empty for ${secret.use}`,
    cause: 'ValueFrom is empty',
    hint: 'Set ValueFrom to a secret or an SSM parameter. If the secret is optional, use Fn::If with AWS::NoValue to omit it.',
  });
}

/** Detects a secret referenced by name, which ECS looks up as an SSM parameter. */
export function checkBareSecretName(
  task: TaskStartContext,
  { valueFrom, ...secret }: SecretUsage,
  reason: string,
): readonly TaskStartFailure[] {
  const meant = findSecretArn(task.account.other, valueFrom);
  if (meant === undefined) return [];
  const cause = `Secret name ${valueFrom} is read as an SSM parameter`;
  const hint = 'Reference a Secrets Manager secret by its ARN.';
  return createSecretFailure(task, secret, { reason, cause, hint, meant });
}

/**
 * Detects a denial caused by `parameter//name`: policies match the ARN with a single slash.
 *
 * @see https://docs.aws.amazon.com/systems-manager/latest/userguide/sysman-paramstore-access.html
 */
export function checkParameterArnSlashes(
  task: TaskStartContext,
  { valueFrom, ...secret }: SecretUsage,
  failure: TaskStartFailure | undefined,
): readonly TaskStartFailure[] {
  const meant = valueFrom.replace(/:parameter\/{2,}/, ':parameter/');
  if (meant === valueFrom || failure?.kind !== 'permission') return [];
  const cause = `The parameter name in ${valueFrom} starts with two slashes`;
  const hint = `Remove the extra slash: ${meant}.`;
  return createSecretFailure(task, secret, {
    title: `Invalid parameter ARN for ${secret.use}`,
    reason: failure.reason,
    cause,
    hint,
    meant,
  });
}

export function createSecretFailure(
  task: TaskStartContext,
  { container, use, at }: Omit<SecretUsage, 'valueFrom'>,
  {
    cause,
    ...details
  }: Pick<TaskStartFailure, 'reason' | 'title' | 'hint' | 'meant'> & { readonly cause: string },
): readonly TaskStartFailure[] {
  return [
    createMissingFailure(
      { container, before: 'pull' },
      {
        ...details,
        text: `${cause} (needed for ${use})`,
        sharedCause: cause,
        use,
        at: locateInDefinition(task, at),
      },
    ),
  ];
}
