// Replaces the references to databases in the values of the configuration.

import {
  type DatabaseReference,
  type EnvironmentKey,
  formatDatabaseReference,
  type LocalSettings,
  mapStrings,
  parseObject,
  replaceDatabaseReferences,
} from '../../../base/common/index.ts';
import { type DataServer, findServerAt, formatServerUrl } from '../../backing/index.ts';
import { listNamedResources } from '../../loop/named-resources.ts';
import type { World } from '../../world/index.ts';

export interface ReferenceScope {
  readonly worlds: readonly World[];
  readonly env: EnvironmentKey;
  readonly local: LocalSettings | undefined;
}

/** Returns undefined for a text with a value that is unknown. */
type Revealer = (text: string) => string | undefined;

/** A part of a login that is inside a URL must be encoded. */
const URL_LOGIN = /:\/\/[^\s/@]*$/;

/** Until its stack is deployed, a database has an address that is only fit for validation. */
const PENDING: Pick<DataServer, 'engine' | 'port' | 'tls'> & { readonly host: string } = {
  engine: 'postgres',
  host: 'pending.rds.amazonaws.com',
  port: 5432,
  tls: 'off',
};

function findServer({ worlds, env, local }: ReferenceScope, resource: string, reveal?: Revealer) {
  const all = listNamedResources(worlds, env, { kind: 'database', resource }, local?.templates);
  // A simulated stack can have a copy of the database.
  const [found, other] = all.filter(({ world }) => world === all[0]?.world);
  if (found === undefined || other !== undefined) return undefined;
  return findServerAt({ world: found.world, worlds }, env, found, reveal);
}

/** Fills in the addresses, for a parameter. The references to a login stay, so that no password is saved. */
export function resolveAddresses(scope: ReferenceScope, text: string): string {
  return replaceDatabaseReferences(text, ({ resource, part }) => {
    const server = findServer(scope, resource);
    const { host, port } = server ?? PENDING;
    if (part === 'host' || part === 'port') return String(part === 'host' ? host : port);
    const refer = (one: DatabaseReference['part']): string =>
      formatDatabaseReference({ resource, part: one });
    const isPlain = (value = '{{'): boolean => !value.includes('{{');
    const user = isPlain(server?.user) ? server?.user : refer('user');
    const database = isPlain(server?.database) ? server?.database : refer('name');
    if (part !== 'url') return { user, name: database, password: undefined }[part];
    const hasPassword = server === undefined || server.password !== undefined;
    const login = { user, database, password: hasPassword ? refer('password') : undefined };
    return formatServerUrl(server ?? PENDING, `${host}:${port}`, login, (value) => value);
  });
}

/**
 * Fills in all parts, also in the members of a JSON secret.
 *
 * @param onUnknown - Receives a description of each reference that has no value
 * @param onPassword - Receives each form of a password that the result has
 */
export function revealReferences(
  scope: ReferenceScope,
  text: string,
  reveal: Revealer,
  listeners: { onUnknown(description: string): void; onPassword(value: string): void },
): string {
  if (!text.includes('{{database:')) return text;
  const members = parseObject(text);
  if (members !== undefined)
    return JSON.stringify(
      mapStrings(members, (one) => revealReferences(scope, one, reveal, listeners)),
    );
  return replaceDatabaseReferences(text, (reference, before) => {
    const { resource, part } = reference;
    const server = findServer(scope, resource, reveal);
    if (server === undefined) return void listeners.onUnknown(describeUnknown(scope, reference));
    const read = (value: string | undefined): string | undefined => value && (reveal(value) ?? '');
    const readPassword = (): string | undefined => {
      const password = read(server.password);
      for (const form of password ? [password, encodeURIComponent(password)] : [])
        listeners.onPassword(form);
      return password;
    };
    const { host, port } = server;
    if (part === 'host' || part === 'port') return String(part === 'host' ? host : port);
    if (part === 'url') {
      const [user, database] = [read(server.user), read(server.database)];
      return formatServerUrl(server, `${host}:${port}`, {
        user,
        database,
        password: readPassword(),
      });
    }
    if (part === 'name')
      return read(server.database) ?? (server.engine === 'postgres' ? 'postgres' : '');
    const value = (part === 'user' ? read(server.user) : readPassword()) ?? '';
    // An earlier reference can have a slash.
    return URL_LOGIN.test(replaceDatabaseReferences(before, () => ''))
      ? encodeURIComponent(value)
      : value;
  });
}

function describeUnknown({ local }: ReferenceScope, { resource }: DatabaseReference): string {
  const { span } = local?.needs.find((need) => need.resource === resource) ?? {};
  return `database ${resource}${span ? ` (${span.file}:${span.line})` : ''}`;
}
