import { formatArn, formatChoices, isMisspelling, type Path } from '../../../base/common/index.ts';
import { toSecretSubject } from '../../actors/index.ts';
import { listSecretCalls } from '../../iam/index.ts';
import { listResourcesOfType } from '../../resources/index.ts';
import {
  ANY_SUFFIX,
  describeMissingStage,
  describeUnreadKey,
  findAttachedDatabase,
  findMissingStage,
  findSecretArn,
  findSecretEncryption,
  findSecretMetadata,
  getSecretKeys,
  hasSecretSuffix,
  isMisreadPartialArn,
  listSecretNameCandidates,
  type SecretVersion,
} from '../../secretsmanager/index.ts';
import {
  assumeActorEffect,
  omitWaivedFailures,
  type StartStep,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';
import { checkKeyEnabled, resolveEncryption } from './keys.ts';
import { checkTaskEgress } from './network.ts';
import { checkExecutionRole } from './permissions.ts';
import { createSecretFailure } from './secret-names.ts';

const formatDecryptionFailure = (keyArn: string) =>
  `DecryptionFailure: Secrets Manager can't decrypt the secret value: ${keyArn} is disabled.`;
const NO_VERSION =
  "ResourceNotFoundException: Secrets Manager can't find the specified secret value for staging label:";
const MIN_VERSION_ID_LENGTH = 32;

export interface RequiredSecret {
  readonly container: string;
  /** ARN or name. */
  readonly secret: string;
  readonly version?: SecretVersion;
  /** Describes the consumer, such as "PASSWORD in container app". */
  readonly use: string;
  /** The property that references the secret. */
  readonly at: Path;
  /** Wraps a Secrets Manager error in the task's `stoppedReason`. */
  formatReason(error: string): string;
  findMissingKey(keys: readonly string[]): string | undefined;
  /** Returns the `stoppedReason` for a missing JSON key. */
  formatMissingKey(key: string): string;
}

/** Returns the first failure among network, permissions, KMS key and secret value. */
export function checkSecretAccess(
  task: TaskStartContext,
  required: RequiredSecret,
): readonly TaskStartFailure[] {
  const { account, env } = task;
  const { container, secret, use } = required;
  const step: StartStep = {
    container,
    before: 'pull',
    purpose: `to read ${secret} for ${use}`,
    use,
    formatReason: required.formatReason,
  };
  // A name is never mistaken for a complete ARN.
  const suffix = hasSecretSuffix(secret) ? ANY_SUFFIX : '';
  const arn = secret.startsWith('arn:')
    ? secret
    : (findSecretArn(account.other, secret) ??
      formatArn('secretsmanager', env, `secret:${secret}${suffix}`));
  const encrypted = findSecretEncryption(account.secrets, account.other, secret);
  const context = encrypted?.arn ? { 'kms:EncryptionContext:SecretARN': encrypted.arn } : {};
  const encryption = resolveEncryption(task, encrypted?.key, context);
  const calls = listSecretCalls(env, arn, encryption);
  const failures = omitWaivedFailures(task, [
    ...checkTaskEgress(task, 'secretsmanager', step, calls.slice(0, 1)), // KMS is called indirectly.
    ...checkExecutionRole(task, calls, step),
    ...checkKeyEnabled(task, encrypted?.key, step, formatDecryptionFailure),
    ...validateSecretValue(task, required),
  ]).slice(0, 1);
  return failures.flatMap((failure) => explainPartialArn(task, required, step, failure));
}

/** Replaces a failure whose cause is an ARN that only appears to be complete. */
function explainPartialArn(
  task: TaskStartContext,
  required: RequiredSecret,
  step: StartStep,
  failure: TaskStartFailure,
): readonly TaskStartFailure[] {
  const { secret, use, at } = required;
  const { account, env } = task;
  if (failure.timesOut || !secret.startsWith('arn:') || !hasSecretSuffix(secret)) return [failure];
  const isKnown = isMisreadPartialArn(account.secrets, account.other, secret);
  const calls = listSecretCalls(env, `${secret}${ANY_SUFFIX}`);
  const isAllowedWithSuffix = () =>
    findSecretArn(account.other, secret) === undefined &&
    failure.grants?.[0]?.action === calls[0]?.action &&
    checkExecutionRole({ ...task, assume: () => undefined }, calls, step).length === 0;
  if (!isKnown && !isAllowedWithSuffix()) return [failure];
  const ending = secret.slice(-ANY_SUFFIX.length);
  const consequence = isKnown
    ? 'so it finds no secret'
    : `but the role's policy expects a further suffix`;
  const instruction = `Set ${at.at(-1)} to the complete ARN, which ends in six random characters`;
  return createSecretFailure(task, required, {
    title: `Ambiguous secret ARN for ${use}`,
    reason: failure.reason,
    cause: `Secrets Manager takes "${ending}" in ${secret.split(':')[6]} for the ARN's random suffix, ${consequence}`,
    hint: `${instruction}. In the CDK, use Secret.fromSecretCompleteArn.`,
  });
}

function validateSecretValue(
  task: TaskStartContext,
  required: RequiredSecret,
): readonly TaskStartFailure[] {
  const problem = findVersionProblem(task, required) ?? findProblem(task, required);
  if (problem === undefined) return [];
  const subject = toSecretSubject(task.account.secrets, task.account.other, required.secret);
  const claim = `Secret ${required.secret.split(':')[6] ?? required.secret} has the required contents`;
  if (subject !== undefined && assumeActorEffect(task, subject, claim)) return [];
  const { at, isEmptySecret, missingKey, contents, isMistake, ...details } = problem;
  const arn = findSecretArn(task.account.other, required.secret);
  const isFilled = isEmptySecret && arn !== undefined && task.account.existsOnAws?.(arn);
  if (
    isFilled ||
    (contents !== undefined && !isMistake && canBeFilled(task, required.secret, missingKey))
  ) {
    task.assume(`${claim} (it is filled in after its stack is deployed)`);
    return [];
  }
  const isInStack = arn !== undefined;
  return createSecretFailure(task, required, details).map((failure) => ({
    ...failure,
    ...(at && { at }),
    ...(missingKey !== undefined && { missingKey }),
    ...(isInStack && contents !== undefined && { contents }),
    ...(isEmptySecret && { isEmptySecret, sharedCause: `Secret ${required.secret} is empty` }),
    ...(isEmptySecret && isInStack && { isCreationOnly: true as const }),
  }));
}

/** A scenario that describes the secret states what it contains. */
function canBeFilled(
  { account, service, caller }: TaskStartContext,
  secret: string,
  key?: string,
): boolean {
  const arn = findSecretArn(account.other, secret);
  if (arn === undefined || service === null || caller !== undefined) return false;
  const isDescribed = listSecretNameCandidates(secret).some((name) =>
    Object.hasOwn(account.secrets.secrets, name),
  );
  return !isDescribed && account.canBeFilled?.(arn, service, key) === true;
}

interface SecretProblem {
  readonly reason: string;
  readonly cause: string;
  readonly hint: string;
  /** The property to change, if it is not the reference to the secret. */
  readonly at?: TaskStartFailure['at'];
  readonly isEmptySecret?: true;
  readonly missingKey?: string;
  readonly contents?: string;
  /** Whether the reference means a key that is generated for a database. */
  readonly isMistake?: boolean;
}

/** The versions of a stack's secret are not stored, so only those that no stack can give it are missing. */
function findVersionProblem(
  { account: { secrets, other } }: TaskStartContext,
  { secret, version, formatReason }: RequiredSecret,
): SecretProblem | undefined {
  const missing = findMissingStage(secrets, other, secret, version);
  if (missing !== undefined) {
    const { summary: cause, hint } = describeMissingStage(secret.split(':')[6] ?? secret, missing);
    return { reason: formatReason(`${NO_VERSION} ${missing}`), cause, hint };
  }
  if (version === undefined || findSecretArn(other, secret) === undefined) return undefined;
  const { stage, id } = version;
  const hint =
    'The fields after the ARN are :<JSON key>:<staging label>:<version ID>. Leave the last two empty for the current version.';
  if (id !== '' && id.length < MIN_VERSION_ID_LENGTH) {
    const error = `ValidationException: 1 validation error detected: Value '${id}' at 'versionId' failed to satisfy constraint: Member must have length greater than or equal to ${MIN_VERSION_ID_LENGTH}`;
    return { reason: formatReason(error), cause: `${id} is not the ID of a secret version`, hint };
  }
  const isRotated = listResourcesOfType(other, 'AWS::SecretsManager::RotationSchedule').length > 0;
  if (isRotated || ['', 'AWSCURRENT', 'AWSPREVIOUS'].includes(stage)) return undefined;
  const cause = `Secret ${secret.split(':')[6]} has no version with the staging label ${stage}`;
  return { reason: formatReason(`${NO_VERSION} ${stage}`), cause, hint };
}

function findProblem(
  { account, assume }: TaskStartContext,
  required: RequiredSecret,
): SecretProblem | undefined {
  const { secret } = required;
  const name = secret.split(':')[6] ?? secret;
  const keys = getSecretKeys(account.secrets, account.other, secret);
  if (keys === 'unknown' && findSecretMetadata(account.secrets, secret)?.stages) {
    const key = required.findMissingKey([]);
    if (key !== undefined) assume(describeUnreadKey(name, key));
    return undefined;
  }
  if (keys === 'unknown') {
    const isExternal = findSecretArn(account.other, secret) === undefined;
    assume(
      `Secret ${name} exists and has the required contents`,
      isExternal ? 'stored-value' : 'dependency',
    );
    return undefined;
  }
  if (keys === 'missing') {
    return {
      reason: required.formatReason(
        "ResourceNotFoundException: Secrets Manager can't find the specified secret.",
      ),
      cause: `Secret ${name} does not exist`,
      hint: 'Create the secret first, or add an AWS::SecretsManager::Secret to the template and reference it.',
    };
  }
  const contents = JSON.stringify([findSecretArn(account.other, secret), keys]);
  if (keys === 'no-value') {
    return {
      contents,
      reason: required.formatReason(`${NO_VERSION} AWSCURRENT`),
      cause: `Secret ${name} has no value`,
      isEmptySecret: true,
      hint: 'Store a value in the secret before the service starts.',
    };
  }
  const missing = required.findMissingKey(keys ?? []);
  if (missing === undefined) return undefined;
  const problem = {
    contents,
    reason: required.formatMissingKey(missing),
    cause: `Secret ${name} has no key ${missing}`,
    missingKey: missing,
    ...(keys?.length === 0 && { isEmptySecret: true as const }),
  };
  if (keys === null)
    return {
      ...problem,
      hint: `The secret's value is not a JSON object. Store one with the key ${missing}.`,
    };
  const arn = findSecretArn(account.other, secret);
  const database = findAttachedDatabase(
    account.other,
    (id) => arn !== undefined && findSecretArn(account.other, id) === arn,
  );
  if (missing !== 'dbname' || !database?.type.startsWith('AWS::RDS::')) {
    const isMistake = database !== undefined && keys.some((key) => isMisspelling(missing, key));
    return { ...problem, isMistake, hint: formatKeyHint(missing, keys, database !== undefined) };
  }
  const property = database.type.endsWith('Instance') ? 'DBName' : 'DatabaseName';
  const construct = property === 'DBName' ? 'databaseName' : 'defaultDatabaseName';
  return {
    ...problem,
    isMistake: true,
    at: { ...database, path: [property] },
    hint: `The secret gets this key only if the database has a name. Set ${property} on the database (${construct} in the CDK). That replaces an existing database, so for one with data, pass the name in an environment variable instead.`,
  };
}

/** JSON keys that exist only after the secret is attached to a database. */
const ATTACHMENT_KEYS = /^(host|port|dbname|engine|db(Cluster|Instance)Identifier)$/;

function formatKeyHint(missing: string, keys: readonly string[], isAttached: boolean): string {
  const available = `The secret has these keys: ${formatChoices(missing, keys)}.`;
  return ATTACHMENT_KEYS.test(missing) && !isAttached
    ? `${available} An AWS::SecretsManager::SecretTargetAttachment adds ${missing}. Reference the attachment instead of the secret so that it is created first.`
    : `${available} Add the missing key or use an existing one.`;
}
