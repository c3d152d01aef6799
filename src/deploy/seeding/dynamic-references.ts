import type { Account } from '../../aws/account/index.ts';
import {
  type ActorLookup,
  formatActorAssumption,
  toSecretSubject,
} from '../../aws/actors/index.ts';
import {
  describeMissingStage,
  describeUnreadKey,
  findMissingStage,
  findSecretArn,
  findSecretMetadata,
  getSecretKeys,
  listSecretNameCandidates,
} from '../../aws/secretsmanager/index.ts';
import { getParameter, isAssumedParameter } from '../../aws/ssm/index.ts';
import { isGuess, suggestChoices, toEnvironmentKey, withDetail } from '../../base/common/index.ts';
import type { DynamicReferenceResult, Stack } from '../../cloudformation/engine/index.ts';
import { ENGINE_FAILURES } from '../../cloudformation/engine/index.ts';
import { type DynamicReference, isPublicParameter } from '../../input/language/index.ts';
import {
  canFillSecret,
  findDeployedActor,
  getAccount,
  type World,
  waiveFault,
} from '../../runtime/world/index.ts';
import { findCrossRegionExport } from './cross-region-references.ts';

/** Resolves a dynamic reference of a stack's resource. A deployed base proves that a secret has a value. */
export function resolveStackReference(
  world: World,
  stack: Stack,
  reference: DynamicReference,
): DynamicReferenceResult {
  const value =
    reference.service === 'ssm'
      ? findCrossRegionExport(world, stack.place, reference.name)
      : undefined;
  if (value !== undefined) return { type: 'value', value };
  // Compilation has replaced the reference unless it found that the first value cannot be used.
  if (reference.service === 'ssm' && isGuess(stack.model.origins?.inputs[`ssm ${reference.name}`]))
    return UNRESOLVED;
  const account = getAccount(world, toEnvironmentKey(stack.place));
  const result = isSecretPending(stack, reference)
    ? NO_SECRET
    : resolveAccountReference(account, reference, (subject) =>
        findDeployedActor(world, stack.place, subject, { finishedByMs: world.nowMs }),
      );
  if (result.type !== 'refused') return result;
  const { secrets, other } = account;
  const arn = 'secretId' in reference ? findSecretArn(other, reference.secretId) : undefined;
  const contents = JSON.stringify([arn, arn && getSecretKeys(secrets, other, arn)]);
  const isWaived = world.base !== undefined && waiveFault(world.base, contents, arn !== undefined);
  // A container needs the value.
  const isFilled = world.kind === 'simulation' && canBeFilled(world, stack, reference);
  if (!isWaived && !isFilled) return result;
  const text = `Secret ${arn?.split(':')[6]} has been given the value that the ${isWaived ? 'base' : 'stack'} refers to`;
  return { type: 'assumed', text, kind: 'dependency' };
}

/** Whether the reference reads a secret that somebody can fill in, and that no scenario describes. */
export function canBeFilled(world: World, stack: Stack, reference: DynamicReference): boolean {
  const { secrets, other } = getAccount(world, toEnvironmentKey(stack.place));
  const arn = 'secretId' in reference ? findSecretArn(other, reference.secretId) : undefined;
  const key = 'jsonKey' in reference ? reference.jsonKey : undefined;
  if (arn === undefined || !canFillSecret(world, arn, stack, key)) return false;
  return !listSecretNameCandidates(arn).some((name) => Object.hasOwn(secrets.secrets, name));
}

/**
 * Resolves a dynamic reference for a resource. Plain SSM values are returned; secrets are only
 * checked for existence (CloudFormation rules D1 to D6).
 *
 * @param findActor - finds actors that have finished, because a reference is resolved only once
 */
export function resolveAccountReference(
  account: Account,
  reference: DynamicReference,
  findActor: ActorLookup = () => undefined,
): DynamicReferenceResult {
  switch (reference.service) {
    case 'ssm':
    case 'ssm-secure':
      return resolveParameter(account, reference, findActor);
    case 'secretsmanager': {
      const { secretId } = reference;
      const result = resolveSecret(account, reference);
      const subject = toSecretSubject(account.secrets, account.other, secretId);
      const actor = result.type === 'refused' && subject ? findActor(subject) : undefined;
      if (actor === undefined) return result;
      const claim = `Secret ${secretId} contains the referenced value`;
      return { type: 'assumed', text: formatActorAssumption(claim, actor), kind: 'dependency' };
    }
    case 'malformed':
      return reject(
        'Incorrect format is used in a dynamic reference',
        'Use {{resolve:ssm:name:version}} or {{resolve:secretsmanager:name:SecretString:key}}.',
      );
  }
}

/** Whether the reference names a secret that this stack has not created yet. */
function isSecretPending({ model, resources }: Stack, reference: DynamicReference): boolean {
  if (reference.service !== 'secretsmanager') return false;
  return Object.values(model.resources).some(({ type, logicalId, properties }) => {
    const matches =
      type === 'AWS::SecretsManager::Secret' && properties['Name'] === reference.secretId;
    const status = resources[logicalId]?.status ?? 'CREATE_IN_PROGRESS';
    return matches && status === 'CREATE_IN_PROGRESS';
  });
}

function resolveParameter(
  { ssm, other }: Account,
  { service, name, version }: Extract<DynamicReference, { readonly name: string }>,
  findActor: ActorLookup,
): DynamicReferenceResult {
  const found = getParameter(ssm, other, version === undefined ? name : `${name}:${version}`);
  const claim = `SSM parameter ${name} exists and has a valid value`;
  const isDescribed = Object.hasOwn(ssm.parameters, name);
  const actor = isDescribed ? undefined : findActor({ kind: 'parameter', names: [name] });
  if (actor !== undefined)
    return { type: 'assumed', text: formatActorAssumption(claim, actor), kind: 'dependency' };
  if (found === undefined && isAssumedParameter(ssm, other, name)) {
    return {
      type: 'assumed',
      text: claim,
      ...(!isPublicParameter(name) && { kind: 'stored-value' }),
    };
  }
  if (found === undefined) {
    return reject(
      `Unable to fetch parameters [${name}] from parameter store for this account.`,
      'Create the parameter first, or correct its name and version.',
    );
  }
  if (service === 'ssm-secure') return { type: 'kept' };
  if (found.type !== 'SecureString') return { type: 'value', value: found.value };
  return reject(
    `Non-secure ssm prefix was used for secure parameter ${name}`,
    'Use {{resolve:ssm-secure:name:version}}.',
  );
}

function resolveSecret(
  { secrets, other }: Account,
  { secretId, jsonKey, secretVersion }: Extract<DynamicReference, { readonly secretId: string }>,
): DynamicReferenceResult {
  const stage = findMissingStage(secrets, other, secretId, secretVersion);
  if (stage !== undefined) {
    const failure = withDetail(SECRET_MISSING, describeMissingStage(secretId, stage));
    return { type: 'refused', ...failure, message: formatNoVersion(stage) };
  }
  const keys = getSecretKeys(secrets, other, secretId);
  if (keys === 'unknown' && findSecretMetadata(secrets, secretId)?.stages) {
    if (jsonKey === undefined) return UNRESOLVED;
    return { type: 'assumed', text: describeUnreadKey(secretId, jsonKey), kind: 'dependency' };
  }
  switch (keys) {
    case 'missing':
      return refuseMissingSecret(secretId);
    case 'no-value':
      return {
        type: 'refused',
        ...withDetail(SECRET_MISSING, {
          summary: `Secret ${secretId} has no value`,
          hint: 'Store a value in the secret first. In a template, set SecretString or GenerateSecretString.',
        }),
        message: formatNoVersion('AWSCURRENT'),
      };
    case 'unknown':
      return {
        type: 'assumed',
        text: `Secret ${secretId} exists and contains the referenced value`,
        kind: findSecretArn(other, secretId) === undefined ? 'stored-value' : 'dependency',
      };
    case null:
      if (jsonKey === undefined) return UNRESOLVED;
      return reject(
        'Could not parse SecretString JSON',
        `Secret ${secretId} is not a JSON object. Remove the key ${jsonKey} from the reference, or store the secret as JSON.`,
      );
    default:
      return jsonKey === undefined || keys.includes(jsonKey)
        ? UNRESOLVED
        : refuseMissingKey(secretId, jsonKey, keys);
  }
}

function refuseMissingKey(
  secretId: string,
  key: string,
  keys: readonly string[],
): DynamicReferenceResult {
  const instruction = 'Correct the key in the reference, or add it to the secret first.';
  const failure = withDetail(ENGINE_FAILURES.secretKeyMissing.create(), {
    summary: `Secret ${secretId} has no key ${key}`,
    ...suggestChoices(instruction, 'Keys of the secret', key, keys),
  });
  return { type: 'refused', ...failure };
}

const SECRET_MISSING = ENGINE_FAILURES.secretMissing.create();
const NO_SECRET = {
  type: 'refused',
  ...SECRET_MISSING,
  message: `${SECRET_MISSING.message}.`,
} satisfies DynamicReferenceResult;

function formatNoVersion(stage: string): string {
  return `${SECRET_MISSING.message} value for staging label: ${stage}`;
}

function refuseMissingSecret(secretId: string): DynamicReferenceResult {
  const summary = `Secret ${secretId} does not exist`;
  return { type: 'refused', ...withDetail(NO_SECRET, { summary }) };
}

const UNRESOLVED: DynamicReferenceResult = { type: 'kept' };

function reject(message: string, hint: string): DynamicReferenceResult {
  return { type: 'refused', message, detail: { kind: 'unresolved-reference', hint } };
}
