import {
  type Environment,
  extractName,
  formatArn,
  getAtPath,
  getPartition,
  isObject,
  type JsonObject,
  type Path,
  parseObject,
} from '../../base/common/index.ts';
import {
  findResource,
  getPolicyRevokers,
  getStoreRevision,
  listResourcesOfType,
  type ResourceStore,
  type ResourceTags,
} from '../resources/index.ts';
import { toPolicyValues } from './conditions.ts';
import { findManagedStatements } from './managed-policies.ts';
import { indexTags } from './tags.ts';

/** Identifies a resource in the `ResourceStore`. */
export interface PolicyOwner {
  readonly type: string;
  readonly id: string; // primary identifier
}

export interface IamPolicy {
  readonly name: string;
  /** Only managed policies have an ARN. */
  readonly arn?: string;
  /** Null for AWS managed policies and other external policies. */
  readonly holder: PolicyOwner | null;
  /** Location of the document in the owner's properties. */
  readonly path: Path;
  /** Undefined if the content is unknown. */
  readonly statements: readonly JsonObject[] | undefined;
  /** The resource whose deletion removed this policy because they shared a name. */
  readonly removedWith?: string;
}

export interface IamRole {
  readonly id: string;
  readonly arn: string;
  readonly trust: IamPolicy;
  readonly policies: readonly IamPolicy[];
  readonly boundary: IamPolicy | undefined;
}

/** An account's roles and policies. Valid until a resource changes. */
export interface IamSnapshot {
  readonly env: Environment;
  readonly roles: ReadonlyMap<string, IamRole>; // by name
  readonly deletedRoles: readonly string[]; // by name
  readonly profiles: ReadonlyMap<string, string>; // instance profile → role, by name
  /** Policies of secrets, keys, repositories, buckets and file systems, by resource ARN. */
  readonly resourcePolicies: ReadonlyMap<string, readonly IamPolicy[]>;
  /** Resource policies in other accounts; empty for a resource without one. */
  readonly crossAccount: ReadonlyMap<string, readonly IamPolicy[]>;
  /** By ARN. A resource whose tags are unknown has no entry. */
  readonly tags: ReadonlyMap<string, ResourceTags>;
}

/** The resource store of this region (`other`) and those of other regions, since IAM is global. */
export interface RegionalStores {
  readonly other: ResourceStore;
  readonly otherRegions?: () => readonly ResourceStore[];
  /** Other accounts, whose resource policies may grant access to this one. */
  readonly otherAccounts?: () => readonly OtherAccount[];
}

interface OtherAccount {
  readonly place: Environment;
  readonly store: ResourceStore;
}

const ROLE = 'AWS::IAM::Role';

interface CacheEntry {
  readonly stores: readonly ResourceStore[];
  readonly changes: number;
  readonly snapshot: IamSnapshot;
}

const cache = new WeakMap<ResourceStore, CacheEntry>();

/** The result is cached until a resource changes. */
export function getIamSnapshot(regions: RegionalStores, env: Environment): IamSnapshot {
  const { other: store } = regions;
  const otherAccounts = regions.otherAccounts?.() ?? [];
  const local = [store, ...(regions.otherRegions?.() ?? [])];
  const stores = [...local, ...otherAccounts.map((entry) => entry.store)];
  const changes = countStoreChanges(regions);
  const known = cache.get(store);
  if (known?.changes === changes && areSameStores(known.stores, stores)) return known.snapshot;
  const snapshot = buildSnapshot(mergeIamResources(local, store), env, otherAccounts);
  cache.set(store, { stores, changes, snapshot });
  return snapshot;
}

function areSameStores(a: readonly ResourceStore[], b: readonly ResourceStore[]): boolean {
  return a.length === b.length && a.every((store, index) => store === b[index]);
}

/** Counts the changes that this process made to any store that affects permissions. */
export function countStoreChanges({ other, otherRegions, otherAccounts }: RegionalStores): number {
  const crossAccount = otherAccounts?.().map(({ store }) => store) ?? [];
  const stores = [other, ...(otherRegions?.() ?? []), ...crossAccount];
  return stores.reduce((sum, store) => sum + getStoreRevision(store), 0);
}

/** Adds the IAM resources that stacks in other regions created. */
function mergeIamResources(stores: readonly ResourceStore[], local: ResourceStore): ResourceStore {
  if (stores.length === 1) return local;
  const types = stores.flatMap(({ resources }) => Object.keys(resources));
  const global = new Set(types.filter((type) => type.startsWith('AWS::IAM::')));
  const merged = [...global].map((type) => [
    type,
    Object.fromEntries(stores.flatMap((store) => listResourcesOfType(store, type))),
  ]);
  const deleted = { [ROLE]: stores.flatMap((store) => store.deleted?.[ROLE] ?? []) };
  return { ...local, deleted, resources: { ...local.resources, ...Object.fromEntries(merged) } };
}

function buildSnapshot(
  store: ResourceStore,
  env: Environment,
  otherAccounts: readonly OtherAccount[],
): IamSnapshot {
  const attached = indexAttachedPolicies(store);
  const roles = listResourcesOfType(store, ROLE).map(([id, model]) => {
    return [id, parseRole(store, env, id, model, attached.get(id) ?? [])] as const;
  });
  const profiles = listResourcesOfType(store, 'AWS::IAM::InstanceProfile').map(
    ([id, { Roles: roleNames }]) => [id, extractName(toPolicyValues(roleNames)[0] ?? '')] as const,
  );
  const resourcePolicies = indexResourcePolicies(store, env);
  const crossAccount = new Map(otherAccounts.flatMap(listCrossAccountPolicies));
  const deletedRoles = store.deleted?.[ROLE] ?? [];
  return {
    env,
    roles: new Map(roles),
    deletedRoles,
    profiles: new Map(profiles),
    resourcePolicies,
    crossAccount,
    tags: indexTags(store, env),
  };
}

function parseRole(
  store: ResourceStore,
  env: Environment,
  id: string,
  model: JsonObject,
  attached: readonly IamPolicy[],
): IamRole {
  const holder = { type: ROLE, id };
  const inline = Array.isArray(model['Policies']) ? model['Policies'] : [];
  const boundary = toPolicyValues(model['PermissionsBoundary'])[0];
  return {
    id,
    arn: String(model['Arn'] ?? `arn:${getPartition(env.region)}:iam::${env.accountId}:role/${id}`),
    trust: parseIamPolicy('trust policy', holder, model, ['AssumeRolePolicyDocument']),
    policies: [
      ...inline.map((entry, index) => {
        const path = ['Policies', index, 'PolicyDocument'];
        return parseIamPolicy(String(getAtPath(entry, ['PolicyName'])), holder, model, path);
      }),
      ...toPolicyValues(model['ManagedPolicyArns']).map((arn) => resolveManagedPolicy(store, arn)),
      ...attached,
    ],
    boundary: boundary === undefined ? undefined : resolveManagedPolicy(store, boundary),
  };
}

/** Groups standalone policy resources by the name of each role that they attach to. */
function indexAttachedPolicies(store: ResourceStore): ReadonlyMap<string, readonly IamPolicy[]> {
  const byRole = new Map<string, IamPolicy[]>();
  for (const type of ['AWS::IAM::Policy', 'AWS::IAM::RolePolicy', 'AWS::IAM::ManagedPolicy']) {
    for (const [id, model] of listResourcesOfType(store, type)) {
      const name = String(model['PolicyName'] ?? model['ManagedPolicyName'] ?? id);
      const arn = type === 'AWS::IAM::ManagedPolicy' ? { arn: id } : {};
      const policy = { ...parseIamPolicy(name, { type, id }, model), ...arn };
      const removed = getPolicyRevokers(model);
      for (const role of toPolicyValues(model['Roles'] ?? model['RoleName']).map(extractName)) {
        const removedWith = removed[role];
        const effective = removedWith
          ? { ...policy, statements: [], removedWith: String(removedWith) }
          : policy;
        byRole.set(role, [...(byRole.get(role) ?? []), effective]);
      }
    }
  }
  return byRole;
}

function resolveManagedPolicy(store: ResourceStore, arn: string): IamPolicy {
  const type = 'AWS::IAM::ManagedPolicy';
  const local = findResource(store, type, arn);
  const name = extractName(arn);
  if (local !== undefined) return { ...parseIamPolicy(name, { type, id: arn }, local), arn };
  const statements = arn.includes(':iam::aws:') ? findManagedStatements(name) : undefined;
  return { name, arn, holder: null, path: [], statements };
}

export function parseIamPolicy(
  name: string,
  holder: PolicyOwner | null,
  model: JsonObject,
  path: Path = ['PolicyDocument'],
): IamPolicy {
  const document = getAtPath(model, path);
  const content = typeof document === 'string' ? parseObject(document) : document;
  const value = isObject(content) ? content['Statement'] : undefined;
  if (value === undefined) return { name, holder, path, statements: undefined };
  const statements = (Array.isArray(value) ? value : [value]).filter(isObject);
  return { name, holder, path, statements };
}

/** For each type, the property that holds the policy and the ARN that the policy governs. */
const RESOURCE_POLICY_TYPES: readonly {
  readonly type: string;
  readonly document: string;
  readonly arn: (model: JsonObject, env: Environment, store: ResourceStore) => string;
  readonly defaultPolicy?: (env: Environment, model: JsonObject) => JsonObject;
}[] = [
  { type: 'AWS::ECR::Repository', document: 'RepositoryPolicyText', arn: getArn },
  {
    type: 'AWS::KMS::Key',
    document: 'KeyPolicy',
    arn: getArn,
    defaultPolicy: createDefaultKeyPolicy,
  },
  { type: 'AWS::KMS::ReplicaKey', document: 'KeyPolicy', arn: getArn },
  { type: 'AWS::EFS::FileSystem', document: 'FileSystemPolicy', arn: getArn },
  {
    type: 'AWS::SecretsManager::ResourcePolicy',
    document: 'ResourcePolicy',
    arn: ({ SecretId: secret }, _env, store) => resolveSecretArn(store, String(secret)),
  },
  {
    type: 'AWS::S3::BucketPolicy',
    document: 'PolicyDocument',
    arn: ({ Bucket: bucket }, { region }) => `arn:${getPartition(region)}:s3:::${String(bucket)}`,
  },
  {
    type: 'AWS::Lambda::Permission',
    document: 'PolicyDocument',
    arn: resolveFunctionArn,
    defaultPolicy: toPermissionPolicy,
  },
];

/** Accepts a name or an ARN. */
function resolveSecretArn(store: ResourceStore, reference: string): string {
  const secrets = listResourcesOfType(store, 'AWS::SecretsManager::Secret');
  return secrets.find(([, { Name }]) => Name === reference)?.[0] ?? reference;
}

/** Accepts a name or an ARN, with an optional version or alias. */
function resolveFunctionArn({ FunctionName: reference }: JsonObject, env: Environment): string {
  const text = String(reference);
  return text.startsWith('arn:')
    ? text
    : formatArn('lambda', env, `function:${text.split(':function:').at(-1)}`);
}

/** Converts an `AWS::Lambda::Permission` to the statement that it adds. */
function toPermissionPolicy(
  _env: Environment,
  { Action = [], Principal: AWS = [] }: JsonObject,
): JsonObject {
  return { Statement: [{ Effect: 'Allow', Principal: { AWS }, Action, Resource: '*' }] };
}

/** The default key policy delegates access control to the account's IAM policies. */
function createDefaultKeyPolicy({ accountId, region }: Environment): JsonObject {
  const AWS = `arn:${getPartition(region)}:iam::${accountId}:root`;
  return { Statement: [{ Effect: 'Allow', Principal: { AWS }, Action: 'kms:*', Resource: '*' }] };
}

function getArn({ Arn: arn }: JsonObject): string {
  return String(arn);
}

function indexResourcePolicies(
  store: ResourceStore,
  env: Environment,
): ReadonlyMap<string, readonly IamPolicy[]> {
  const byArn = new Map<string, readonly IamPolicy[]>();
  for (const { type, document, arn, defaultPolicy } of RESOURCE_POLICY_TYPES) {
    for (const [id, model] of listResourcesOfType(store, type)) {
      const content = model[document] ?? defaultPolicy?.(env, model);
      if (content === undefined) continue;
      const resourceArn = arn(model, env, store);
      const policy = parseIamPolicy(`of ${resourceArn}`, { type, id }, { [document]: content }, [
        document,
      ]);
      byArn.set(resourceArn, [...(byArn.get(resourceArn) ?? []), policy]);
    }
  }
  return byArn;
}

function listCrossAccountPolicies({
  place: env,
  store,
}: OtherAccount): [string, readonly IamPolicy[]][] {
  const known = indexResourcePolicies(store, env);
  return RESOURCE_POLICY_TYPES.filter(({ arn }) => arn === getArn).flatMap(({ type }) =>
    listResourcesOfType(store, type).map(([, model]): [string, readonly IamPolicy[]] => {
      const arn = getArn(model);
      return [arn, known.get(arn) ?? []];
    }),
  );
}

/** Returns undefined for an instance profile outside the stacks. */
export function findProfileRole({ profiles }: IamSnapshot, profile: string): string | undefined {
  return profiles.get(extractName(profile));
}

/** Accepts a name or an ARN. Returns undefined for a role outside the stacks. */
export function findRole({ roles, env }: IamSnapshot, role: string): IamRole | undefined {
  const [, account = env.accountId] = /^arn:[^:]*:iam::(\d+):/.exec(role) ?? [];
  return account === env.accountId ? roles.get(extractName(role)) : undefined;
}

/** A bucket policy also governs the bucket's objects. */
export function findResourcePolicies(
  { resourcePolicies, crossAccount }: IamSnapshot,
  resource: string,
): readonly IamPolicy[] {
  const owner = resource.includes(':s3:::') ? resource.split('/', 1)[0] : resource;
  return resourcePolicies.get(owner ?? resource) ?? crossAccount.get(resource) ?? [];
}
