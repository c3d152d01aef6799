import {
  ALPHANUMERIC,
  isObject,
  type JsonObject,
  nextString,
  parseObject,
  seedRandom,
} from '../../base/common/index.ts';
import { listResourcesOfType, type ResourceStore, wasDeleted } from '../resources/index.ts';
import { findAttachedConnection } from './connection.ts';

/**
 * The JSON keys of each secret outside the stacks, or null for a secret that is not a JSON object.
 * Values are never stored.
 */
export interface SecretsState {
  readonly secrets: { [name: string]: readonly string[] | null | 'unknown' };
  /** Whether unlisted secrets are assumed to exist (decisions.md#assumptions). */
  assumesOthers: boolean;
  /** What DescribeSecret says about secrets outside the stacks, by name. */
  metadata?: { readonly [name: string]: SecretMetadata };
}

interface SecretMetadata {
  /** The ARN of its customer managed key. */
  readonly key?: string;
  /** The staging labels of all its versions. */
  readonly stages?: readonly string[];
}

/** A staging label and a version ID, each of which may be empty. */
export interface SecretVersion {
  readonly stage: string;
  readonly id: string;
}

export function createSecretsState(): SecretsState {
  return { secrets: {}, assumesOthers: true };
}

/** Null means that the secret is not a JSON object. */
type SecretKeys = readonly string[] | null | 'unknown' | 'no-value' | 'missing';

/** @param id - name, ARN, or ARN without the six-character suffix */
export function getSecretKeys(state: SecretsState, store: ResourceStore, id: string): SecretKeys {
  if (isMisreadPartialArn(state, store, id)) return 'missing';
  const names = listSecretNameCandidates(id);
  const declared = names.find((name) => Object.hasOwn(state.secrets, name));
  if (declared !== undefined) return state.secrets[declared] ?? null;
  if (findSecret(store, id) === undefined) {
    const matchesSecret = (arn: string) => listSecretNameCandidates(arn).includes(names[0] ?? id);
    const isDeleted = wasDeleted(store, 'AWS::SecretsManager::Secret', matchesSecret);
    return state.assumesOthers && !isDeleted ? 'unknown' : 'missing';
  }
  const text = getSecretString(store, id);
  if (text === undefined) return 'no-value';
  if (text.startsWith('{{resolve:')) return 'unknown';
  const content = parseObject(text);
  return content === undefined ? null : Object.keys(content);
}

/** Matches the random characters at the end of a secret's ARN in a policy. */
export const ANY_SUFFIX = '-??????';

export function hasSecretSuffix(id: string): boolean {
  return /-[A-Za-z0-9]{6}$/.test(id);
}

/**
 * Whether the ARN lacks its suffix, but Secrets Manager takes the end of the name for one and finds
 * nothing. A scenario may name a secret with its suffix, so only a lowercase word counts there.
 * @see https://docs.aws.amazon.com/secretsmanager/latest/userguide/troubleshoot.html#ARN_secretnamehyphen
 */
export function isMisreadPartialArn(
  state: SecretsState,
  store: ResourceStore,
  id: string,
): boolean {
  if (!id.startsWith('arn:') || !hasSecretSuffix(id)) return false;
  const [name = ''] = listSecretNameCandidates(id);
  const [arn, model] = findSecret(store, id) ?? [];
  if (arn !== undefined) return arn !== id && model?.['Name'] === name;
  return Object.hasOwn(state.secrets, name) && /-[a-z]{6}$/.test(name);
}

/** Returns the value of a secret that a stack created. Generated values are deterministic. */
export function getSecretString(store: ResourceStore, id: string): string | undefined {
  const found = findSecret(store, id);
  if (found === undefined) return undefined;
  const [arn, { SecretString: declared, GenerateSecretString: generate }] = found;
  const generated = isObject(generate) ? generateSecret(arn, generate) : undefined;
  const text = typeof declared === 'string' ? declared : generated;
  const connection = findAttachedConnection(
    store,
    (secretId) => findSecret(store, secretId)?.[0] === arn,
  );
  const content = connection && text !== undefined ? parseObject(text) : undefined;
  return content === undefined ? text : JSON.stringify({ ...content, ...connection });
}

/** Returns the KMS key of a secret that has one, and its full ARN if that is known. */
export function findSecretEncryption(
  state: SecretsState,
  store: ResourceStore,
  id: string,
): { readonly arn: string | undefined; readonly key: string } | undefined {
  const [arn, model] = findSecret(store, id) ?? [];
  const key = model ? model['KmsKeyId'] : findSecretMetadata(state, id)?.key;
  return typeof key !== 'string' || key === '' ? undefined : { arn, key };
}

export function findSecretMetadata(
  { metadata = {} }: SecretsState,
  id: string,
): SecretMetadata | undefined {
  const name = listSecretNameCandidates(id).find((one) => Object.hasOwn(metadata, one));
  return name === undefined ? undefined : metadata[name];
}

/**
 * Returns the staging label that a reference needs, if an existing secret is known to lack it.
 * A version without a label is not listed, but can be read by its ID.
 */
export function findMissingStage(
  state: SecretsState,
  store: ResourceStore,
  id: string,
  version: SecretVersion | undefined,
): string | undefined {
  const stage = version?.stage || 'AWSCURRENT';
  const stages = findSecretMetadata(state, id)?.stages;
  if (stages === undefined || stages.includes(stage) || version?.id) return undefined;
  const isRotated = listResourcesOfType(store, 'AWS::SecretsManager::RotationSchedule').length > 0;
  return isRotated || findSecret(store, id) !== undefined ? undefined : stage;
}

export function describeMissingStage(name: string, stage: string) {
  return stage === 'AWSCURRENT'
    ? { summary: `Secret ${name} has no value`, hint: 'Store a value in the secret first.' }
    : {
        summary: `Secret ${name} has no version with the staging label ${stage}`,
        hint: 'Remove the staging label from the reference to use the current version.',
      };
}

/** Describes the assumption that an existing secret has a JSON key. */
export function describeUnreadKey(name: string, key: string): string {
  return `Secret ${name} has the JSON key ${key} (not checked: the values of secrets are never read)`;
}

/** An ARN is ambiguous because its six-character suffix is optional. */
export function listSecretNameCandidates(id: string): readonly string[] {
  if (!id.startsWith('arn:')) return [id];
  const name = id.split(':').slice(6).join(':');
  return [name, name.replace(/-[A-Za-z0-9]{6}$/, '')];
}

export function readSecretKey(text: string, key: string): string | undefined {
  const value = parseObject(text)?.[key];
  if (value === undefined || value === null) return undefined;
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export function findSecretArn(store: ResourceStore, id: string): string | undefined {
  return findSecret(store, id)?.[0];
}

function findSecret(store: ResourceStore, id: string): readonly [string, JsonObject] | undefined {
  const secrets = listResourcesOfType(store, 'AWS::SecretsManager::Secret');
  const exact = secrets.find(([arn]) => arn === id);
  // A new secret of the same name has another suffix.
  if (exact || wasDeleted(store, 'AWS::SecretsManager::Secret', (arn) => arn === id)) return exact;
  return listSecretNameCandidates(id).flatMap((name) =>
    secrets.filter(([, model]) => model['Name'] === name),
  )[0];
}

const PASSWORD_LENGTH = 32;

/**
 * Derives the value from the ARN, so that it is stable without being stored. It has no punctuation,
 * which no option can require.
 */
function generateSecret(arn: string, request: JsonObject): string | undefined {
  const { PasswordLength, ExcludeCharacters, SecretStringTemplate, GenerateStringKey } = request;
  const excluded = String(ExcludeCharacters ?? '');
  const alphabet = [...ALPHANUMERIC]
    .filter((character) => !excluded.includes(character) && !isExcluded(character, request))
    .join('');
  const length = Number(PasswordLength ?? PASSWORD_LENGTH);
  const password = nextString(seedRandom(`secret ${arn}`), length, alphabet || ALPHANUMERIC);
  if (typeof SecretStringTemplate !== 'string' || typeof GenerateStringKey !== 'string') {
    return password;
  }
  const template = parseObject(SecretStringTemplate);
  return template && JSON.stringify({ ...template, [GenerateStringKey]: password });
}

function isExcluded(character: string, request: JsonObject): boolean {
  const kinds = { ExcludeUppercase: /[A-Z]/, ExcludeLowercase: /[a-z]/, ExcludeNumbers: /\d/ };
  return Object.entries(kinds).some(
    ([option, kind]) => String(request[option]) === 'true' && kind.test(character),
  );
}
