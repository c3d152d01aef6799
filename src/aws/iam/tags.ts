// Condition keys for attribute-based access control.
// https://docs.aws.amazon.com/IAM/latest/UserGuide/access_tags.html

import { type Environment, formatArn, type JsonObject } from '../../base/common/index.ts';
import {
  listResourcesOfType,
  type ResourceStore,
  type ResourceTags,
  toKnownString,
} from '../resources/index.ts';
import type { ConditionKeys } from './conditions.ts';

type ArnLister = (identifier: string, model: JsonObject, env: Environment) => readonly string[];

const listArn: ArnLister = (_, { Arn }) => [String(Arn)];

/** The ARNs by which a call can name a resource of each type. */
const TAGGED_TYPES: ReadonlyMap<string, ArnLister> = new Map([
  ['AWS::ECR::Repository', listArn],
  ['AWS::EFS::FileSystem', listArn],
  ['AWS::IAM::Role', listArn],
  ['AWS::KMS::Key', listArn],
  ['AWS::SecretsManager::Secret', (arn) => [arn, arn.replace(/-\w{6}$/, '')]],
  [
    'AWS::SSM::Parameter',
    (name, _, env) => [formatArn('ssm', env, `parameter/${name.replace(/^\//, '')}`)],
  ],
]);

/** Whether policies can test the tags of this resource type when a task starts. */
export function hasAuthorizationTags(typeName: string): boolean {
  return TAGGED_TYPES.has(typeName);
}

/** Returns the tags of each resource whose tags are known, by ARN. */
export function indexTags(
  store: ResourceStore,
  env: Environment,
): ReadonlyMap<string, ResourceTags> {
  const entries = [...TAGGED_TYPES].flatMap(([type, listArns]) =>
    listResourcesOfType(store, type).flatMap(([identifier, model]) => {
      const tags = store.tags?.[type]?.[identifier];
      return tags ? listArns(identifier, model, env).map((arn) => [arn, tags] as const) : [];
    }),
  );
  return new Map(entries);
}

const TAG_KEY = /^(aws:principaltag|(?:aws|ecr|secretsmanager|ssm):resourcetag)\/(.+)$/;
const NO_TAGS: ResourceTags = { values: {}, placeholders: [] };

/** Adds the tags of the role and the resource to a call's condition keys. */
export function withTagKeys(
  keys: ConditionKeys,
  tags: ReadonlyMap<string, ResourceTags>,
  role: string,
  { action, resource }: { readonly action: string; readonly resource: string },
): ConditionKeys {
  const onRole = tags.get(role);
  // The login to a registry involves no repository.
  const onResource = action === 'ecr:GetAuthorizationToken' ? NO_TAGS : tags.get(resource);
  const selectTags = (prefix: string) => {
    if (prefix === 'aws:principaltag') return onRole;
    const [service] = prefix.split(':');
    return service === 'aws' || action.startsWith(`${service}:`) ? onResource : NO_TAGS;
  };
  return {
    placeholders: [onRole, onResource].flatMap((entry) => entry?.placeholders ?? []),
    get(key) {
      const [, prefix, name] = TAG_KEY.exec(key) ?? [];
      return keys.get(key) ?? (prefix && name ? readTag(selectTags(prefix), name) : undefined);
    },
  };
}

/** Tag keys are case-insensitive in conditions. The tags that AWS adds itself are unknown. */
function readTag(tags: ResourceTags | undefined, name: string): string | null | undefined {
  if (tags === undefined || (tags !== NO_TAGS && name.startsWith('aws:'))) return undefined;
  const found = Object.entries(tags.values).find(([key]) => key.toLowerCase() === name);
  return found === undefined ? null : toKnownString(found[1]);
}
