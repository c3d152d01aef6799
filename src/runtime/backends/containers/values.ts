import type { Account } from '../../../aws/account/index.ts';
import {
  listSecretNameCandidates,
  getSecretString as ownSecretText,
  readSecretKey,
} from '../../../aws/secretsmanager/index.ts';
import { getParameter } from '../../../aws/ssm/index.ts';
import type { EnvironmentKey, ServiceArn } from '../../../base/common/index.ts';
import {
  type DynamicReference,
  replaceDynamicReferences,
  revealTokens,
  stripDigest,
} from '../../../input/language/index.ts';
import type { SecretResolver, UnresolvedSecret } from '../../containers/index.ts';
import type { World } from '../../world/index.ts';
import type { SensitiveValues } from '../sensitive-values.ts';

/**
 * Resolves NoEcho values, secrets and parameters for containers. Earlier worlds take precedence.
 */
export function createValueSource(
  worlds: readonly World[],
  known: SensitiveValues,
): SecretResolver {
  return {
    reveal(service, text) {
      const accounts = findAccounts(worlds, service);
      const unknown: string[] = [];
      const unmask = (value: string) =>
        revealTokens(value, known.hidden, (name) => unknown.push(describeHiddenValue(name)));
      const resolved = replaceDynamicReferences(unmask(text), (reference, written) => {
        const value = resolveReference(reference, accounts, known);
        if (value === undefined) unknown.push(written.slice('{{resolve:'.length, -'}}'.length));
        return value === undefined ? undefined : unmask(value); // A secret can contain a placeholder.
      });
      return unknown[0] === undefined ? String(resolved) : { unknown: unknown[0] };
    },
    secret(service, valueFrom) {
      const found = resolveValueFrom(valueFrom, findAccounts(worlds, service), known);
      if (found === undefined) return { unknown: valueFrom };
      return typeof found === 'string' ? this.reveal(service, found) : found;
    },
  };
}

function describeHiddenValue(name: string): string {
  const plain = stripDigest(name);
  return plain.startsWith('made of ') ? `a string ${plain}` : `NoEcho parameter ${plain}`;
}

type Accounts = readonly Account[];

function findAccounts(worlds: readonly World[], service: ServiceArn | null): Accounts {
  const [, , , region, accountId] = (service ?? '').split(':');
  const key = `${accountId}/${region}` as EnvironmentKey;
  return worlds.flatMap(({ accounts }) => accounts[key] ?? []);
}

function resolveReference(
  reference: DynamicReference,
  accounts: Accounts,
  known: SensitiveValues,
): string | undefined {
  if (reference.service === 'malformed') return undefined;
  if (reference.service !== 'secretsmanager') return findParameter(reference.name, accounts, known);
  const { secretId, jsonKey } = reference;
  const text = findSecret(secretId, accounts, known);
  return text === undefined || jsonKey === undefined ? text : readSecretKey(text, jsonKey);
}

/** Accepts a secret ARN with optional JSON key, stage and version, or a parameter name or ARN. */
function resolveValueFrom(
  valueFrom: string,
  accounts: Accounts,
  known: SensitiveValues,
): string | UnresolvedSecret | undefined {
  const direct = known.secrets[valueFrom];
  if (direct !== undefined) return direct;
  if (!valueFrom.includes(':secretsmanager:')) {
    return findParameter(valueFrom.split(':parameter').at(-1) ?? '', accounts, known);
  }
  const parts = valueFrom.split(':');
  const secretId = parts.slice(0, 7).join(':');
  const text = findSecret(secretId, accounts, known);
  const key = parts[7] ?? '';
  if (text === undefined || key === '') return text;
  const isMade = findProvidedSecret(secretId, known) === undefined;
  return readSecretKey(text, key) ?? { unknown: valueFrom, lacksKey: key, isMade };
}

function findSecret(id: string, accounts: Accounts, known: SensitiveValues): string | undefined {
  return (
    findProvidedSecret(id, known) ?? findFirst(accounts, ({ other }) => ownSecretText(other, id))
  );
}

/** Matches the ARN, or the name with or without the six-character suffix that AWS appends. */
function findProvidedSecret(id: string, { secrets }: SensitiveValues): string | undefined {
  const name = [id, ...listSecretNameCandidates(id)].find((value) => secrets[value] !== undefined);
  return name === undefined ? undefined : secrets[name];
}

/** An ARN always has a slash before the name, which the secrets file may omit. */
function findParameter(name: string, accounts: Accounts, { secrets }: SensitiveValues) {
  const provided = secrets[name] ?? secrets[name.replace(/^\//, '')];
  return provided ?? findFirst(accounts, ({ ssm, other }) => getParameter(ssm, other, name)?.value);
}

function findFirst<T>(accounts: Accounts, query: (account: Account) => T | undefined) {
  return accounts.map(query).find((found) => found !== undefined);
}
