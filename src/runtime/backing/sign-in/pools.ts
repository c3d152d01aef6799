// Reads the Cognito user pools of the stacks.

import {
  containsUnresolved,
  listKnownStrings,
  listResourcesOfType,
  type ResourceStore,
  toKnownNumber,
} from '../../../aws/resources/index.ts';
import {
  type EnvironmentKey,
  filterObjects,
  getAtPath,
  isObject,
  type JsonObject,
  parseEnvironmentKey,
} from '../../../base/common/index.ts';
import type { LocalUserPool, World } from '../../world/index.ts';

export const POOL_TYPE = 'AWS::Cognito::UserPool';

/** A pool, with the properties that its server receives. */
export interface UserPool extends Pick<LocalUserPool, 'id' | 'issuer' | 'hosts' | 'omitted'> {
  readonly env: EnvironmentKey;
  readonly arn: string;
  readonly pool: JsonObject;
  readonly clients: readonly JsonObject[];
  readonly groups: readonly JsonObject[];
  readonly servers: readonly JsonObject[];
  readonly login: TestLogin;
}

interface TestLogin extends Pick<LocalUserPool, 'username' | 'password'> {
  readonly attributes: { readonly [name: string]: string };
}

const EMAIL = 'test@example.com';
const PHONE_NUMBER = '+12025550100';
/** It meets every rule for the kinds of characters. */
const PASSWORD = 'Local-test-1';
/** Values for required attributes that must have a format. */
const ATTRIBUTES: TestLogin['attributes'] = {
  birthdate: '2000-01-01',
  locale: 'en-US',
  phone_number: PHONE_NUMBER,
  updated_at: '0',
};

/** Lists the pools of an account in all Regions and worlds. */
export function listUserPools(worlds: readonly World[], accountId?: string): readonly UserPool[] {
  const all = [...new Set(worlds)].flatMap(({ accounts }) =>
    Object.entries(accounts).map(([env, { other }]) => ({ env: env as EnvironmentKey, other })),
  );
  const pools = all.flatMap(({ env, other }) => {
    if (accountId !== undefined && parseEnvironmentKey(env).accountId !== accountId) return [];
    // A client can be in another stack than its pool, and so in another world.
    const stores = all.filter((one) => one.env === env).map((one) => one.other);
    return listResourcesOfType(other, POOL_TYPE).map(([id, model]) =>
      readPool(stores, env, id, model),
    );
  });
  return [...new Map(pools.map((pool) => [pool.id, pool])).values()];
}

function readPool(
  stores: readonly ResourceStore[],
  env: EnvironmentKey,
  id: string,
  model: JsonObject,
): UserPool {
  const listAll = (type: string): readonly JsonObject[] =>
    stores.flatMap((store) =>
      listResourcesOfType(store, `AWS::Cognito::${type}`).map(([, m]) => m),
    );
  const list = (part: string): readonly JsonObject[] =>
    listAll(`UserPool${part}`)
      .filter(({ UserPoolId }) => UserPoolId === id)
      .map(omitUnknown);
  const { LambdaConfig: triggers, ...pool } = omitUnknown(model);
  const clients = list('Client');
  const omissions: readonly (readonly [text: string, applies: unknown])[] = [
    ['its triggers', isObject(triggers) && Object.keys(triggers).length > 0],
    ['outside providers', list('IdentityProvider')[0]],
    ['identity pools', JSON.stringify(listAll('IdentityPool')).includes(id)],
    ['the users of the template', list('User')[0]],
    ['the requirement of MFA', model['MfaConfiguration'] === 'ON'],
    [
      'the implicit grant',
      clients.some(({ AllowedOAuthFlows }) => `${AllowedOAuthFlows}` === 'implicit'),
    ],
  ];
  return {
    id,
    env,
    arn: String(model['Arn']),
    issuer: String(model['ProviderURL']),
    hosts: list('Domain').flatMap((domain) => toDomainHost(domain, env)),
    omitted: omissions.flatMap(([text, applies]) => (applies ? text : [])),
    pool,
    clients,
    groups: list('Group').filter(({ GroupName }) => GroupName),
    servers: list('ResourceServer').filter(({ Identifier }) => Identifier),
    login: createLogin(pool),
  };
}

function omitUnknown(model: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(model).filter(([, one]) => !containsUnresolved(one)));
}

/** The name goes into a certificate and a proxy's configuration. */
function toDomainHost({ Domain, CustomDomainConfig }: JsonObject, env: EnvironmentKey): string[] {
  if (typeof Domain !== 'string' || !/^[a-z\d][a-z\d.-]*$/.test(Domain)) return [];
  const { region } = parseEnvironmentKey(env);
  return [CustomDomainConfig ? Domain : `${Domain}.auth.${region}.amazoncognito.com`];
}

function createLogin(pool: JsonObject): TestLogin {
  const names = listKnownStrings(pool['UsernameAttributes']);
  const length = toKnownNumber(getAtPath(pool, ['Policies', 'PasswordPolicy', 'MinimumLength']));
  const required = [
    ...names,
    ...filterObjects(pool['Schema']).flatMap(({ Name, Required }) => (Required ? `${Name}` : [])),
  ].filter((name) => name !== 'sub');
  return {
    username: names.includes('email') ? EMAIL : names[0] ? PHONE_NUMBER : 'test',
    password: PASSWORD.padEnd(Math.min(length ?? 0, 99), '1'),
    attributes: {
      ...Object.fromEntries(required.map((name) => [name, ATTRIBUTES[name] ?? 'Test'])),
      email: EMAIL,
      email_verified: 'true',
    },
  };
}

/** Whether a text has the ID or a domain of a pool, or the ID of one of its clients. */
export function namesPool(text: string, { id, hosts, clients }: UserPool): boolean {
  return [id, ...hosts, ...clients.map(({ ClientId }) => String(ClientId))].some((name) =>
    text.includes(name),
  );
}
