import { getIamSnapshot, type IamSnapshot } from '../../src/aws/iam/index.ts';
import { createResourceStore, putResource } from '../../src/aws/resources/index.ts';
import type { JsonObject, JsonValue } from '../../src/base/common/index.ts';

export const IAM_ENV = { accountId: '111122223333', region: 'eu-west-1' };
export const ROLE = 'arn:aws:iam::111122223333:role/exec';

export type Resources = { readonly [typeName: string]: { readonly [id: string]: JsonObject } };

/** @param resources - the account's resources, by type and identifier */
export function createIamSnapshot(resources: Resources, env = IAM_ENV): IamSnapshot {
  const store = createResourceStore();
  for (const [type, ofType] of Object.entries(resources)) {
    for (const [id, model] of Object.entries(ofType)) putResource(store, type, id, model);
  }
  return getIamSnapshot({ other: store }, env);
}

/** Parses the shorthand `Allow ecr:Get*,logs:Put* on *`. */
export function statement(text: string, overrides: JsonObject = {}): JsonObject {
  const [, effect = '', actions = '', resources = ''] = /^(\w+) (\S+) on (\S+)$/.exec(text) ?? [];
  return {
    Effect: effect,
    Action: actions.split(','),
    Resource: resources.split(','),
    ...overrides,
  };
}

export function createPolicyDocument(...statements: readonly JsonValue[]): JsonObject {
  return { Version: '2012-10-17', Statement: [...statements] };
}
