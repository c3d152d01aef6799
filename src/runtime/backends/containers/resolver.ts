// Reads secrets, parameters and NoEcho values from the accounts and from what the user has given.

import type { Account } from '../../../aws/account/index.ts';
import {
  listSecretNameCandidates,
  getSecretString as ownSecretText,
  readSecretKey,
} from '../../../aws/secretsmanager/index.ts';
import { getParameter } from '../../../aws/ssm/index.ts';
import {
  asText,
  type EnvironmentKey,
  getOwnMember,
  type ServiceArn,
} from '../../../base/common/index.ts';
import {
  replaceDynamicReferences,
  revealTokens,
  stripDigest,
} from '../../../input/language/index.ts';
import type { SecretResolver, UnresolvedSecret } from '../../containers/index.ts';
import { parseFileReference } from '../../variables/index.ts';
import type { World } from '../../world/index.ts';
import type { SensitiveValues } from '../sensitive-values.ts';
import type { revealReferences } from './database-references.ts';
import { readFileVariable } from './environment-files.ts';
import { notePassword } from './saved-output.ts';
import { parseValueFrom, type SecretReference, toSecretReference } from './secret-reference.ts';

const MAX_DEPTH = 2;
const CYCLE: UnresolvedSecret = { unknown: 'a login that refers to its own database' };

/** @param revealDatabases - It loads the code of the servers. Without it, references to databases stay */
export function createResolver(
  worlds: readonly World[],
  known: SensitiveValues,
  revealDatabases: typeof revealReferences = (_, text) => text,
  invent: (secret: SecretReference, accounts: Accounts) => string | undefined = () => undefined,
): SecretResolver {
  let depth = 0;
  const descend = <T>(read: () => T): T => {
    depth += 1;
    const value = read();
    depth -= 1;
    return value;
  };
  return {
    givenKeys: Object.keys({ ...known.local?.secrets, ...known.secrets }),
    reveal(service, text) {
      const accounts = findAccounts(worlds, service);
      const unknown: string[] = [];
      const unmask = (value: string) =>
        revealTokens(value, known.hidden, (name) => unknown.push(describeHiddenValue(name)));
      const resolved = replaceDynamicReferences(unmask(text), (reference, written) => {
        const secret = toSecretReference(reference);
        const found =
          secret && (resolveSecret(secret, accounts, known) ?? invent(secret, accounts));
        const value = typeof found === 'string' ? found : undefined;
        if (value === undefined) unknown.push(written.slice('{{resolve:'.length, -'}}'.length));
        return value === undefined ? undefined : unmask(value); // A secret can contain a placeholder.
      });
      const revealPart = (part: string): string | undefined => {
        // The login of a database can come from a value that refers to that database.
        const value = depth < MAX_DEPTH ? descend(() => this.reveal(service, part)) : CYCLE;
        if (typeof value === 'string') return value;
        return void unknown.push(value.unknown);
      };
      const scope = { worlds, env: toOwnerEnvironment(service), local: known.local };
      const revealed = revealDatabases(scope, String(resolved), revealPart, {
        onUnknown: (description) => unknown.push(description),
        onPassword: (password) => notePassword(worlds, password),
      });
      return unknown[0] === undefined ? revealed : { unknown: unknown[0] };
    },
    secret(service, valueFrom) {
      const variable = parseFileReference(valueFrom);
      if (variable) {
        const value =
          asText(getOwnMember(known.secrets, variable.name)) ??
          readFileVariable(worlds, variable.file, variable.name);
        return value === undefined ? { unknown: valueFrom } : this.reveal(service, value);
      }
      const accounts = findAccounts(worlds, service);
      const secret = parseValueFrom(valueFrom);
      const found =
        known.secrets[valueFrom] ??
        asText(getOwnMember(known.local?.secrets, valueFrom)) ??
        resolveSecret(secret, accounts, known) ??
        invent(secret, accounts);
      return typeof found === 'string'
        ? this.reveal(service, found)
        : { unknown: valueFrom, ...found };
    },
  };
}

function describeHiddenValue(name: string): string {
  const plain = stripDigest(name);
  return plain.startsWith('made of ') ? `a string ${plain}` : `NoEcho parameter ${plain}`;
}

type Accounts = readonly Account[];

function findAccounts(worlds: readonly World[], service: ServiceArn | null): Accounts {
  return worlds.flatMap(({ accounts }) => accounts[toOwnerEnvironment(service)] ?? []);
}

function toOwnerEnvironment(service: ServiceArn | null): EnvironmentKey {
  const [, , , region, accountId] = (service ?? '').split(':');
  return `${accountId}/${region}` as EnvironmentKey;
}

function resolveSecret(
  { service, id, key }: SecretReference,
  accounts: Accounts,
  known: SensitiveValues,
): string | Omit<UnresolvedSecret, 'unknown'> | undefined {
  if (service === 'ssm') return findParameter(id, accounts, known);
  const text = findSecret(id, accounts, known);
  if (text === undefined || key === undefined) return text;
  const isMade = findProvidedSecret(id, known) === undefined;
  return readSecretKey(text, key) ?? { lacksKey: key, isMade };
}

function findSecret(id: string, accounts: Accounts, known: SensitiveValues): string | undefined {
  return (
    findProvidedSecret(id, known) ?? findFirst(accounts, ({ other }) => ownSecretText(other, id))
  );
}

/** Matches the ARN, or the name with or without the six-character suffix that AWS appends. */
function findProvidedSecret(id: string, known: SensitiveValues): string | undefined {
  return findProvided([id, ...listSecretNameCandidates(id)], known);
}

/** The file precedes the configuration. */
function findProvided(
  names: readonly string[],
  { secrets, local }: SensitiveValues,
): string | undefined {
  return [secrets, local?.secrets]
    .flatMap((values) => names.map((name) => asText(getOwnMember(values, name))))
    .find((value) => value !== undefined);
}

/** An ARN always has a slash before the name, which the secrets file may omit. */
function findParameter(name: string, accounts: Accounts, known: SensitiveValues) {
  const { lookedUp = {} } = known;
  return (
    findProvided([name, name.replace(/^\//, '')], known) ??
    findFirst(accounts, ({ ssm, other }) => getParameter(ssm, other, name)?.value) ??
    asText(getOwnMember(lookedUp, name) ?? getOwnMember(lookedUp, name.replace(/^\//, '')))
  );
}

function findFirst<T>(accounts: Accounts, query: (account: Account) => T | undefined) {
  return accounts.map(query).find((found) => found !== undefined);
}
