import type { Account } from '../../aws/account/index.ts';
import type { ApiCall } from '../../aws/iam/index.ts';
import type { ResourceStore, UniquenessScope } from '../../aws/resources/index.ts';
import type {
  Environment,
  FailureDetail,
  FailureParser,
  Help,
  JsonObject,
  JsonValue,
  Path,
  RandomState,
  Symptom,
} from '../../base/common/index.ts';
import type { HandlerRequest, ResourceProvider } from '../schemas/index.ts';
import type { AttributeContext, HandlerContext, ProviderContext } from './context.ts';

/**
 * Everything that is simulated about one resource type, beyond its registry schema. Types without a
 * definition get the generic behavior. To add one, create `<service>/<type>.ts` and list it in
 * `registry.ts`.
 * Definitions are loaded by `validate`, so they must not import the ECS scheduler. Use the
 * operations on `HandlerContext` instead.
 */
export interface ResourceDefinition {
  /** The type name, or `AWS::<Service>::*` for defaults that apply to a whole service. */
  readonly type: string;

  /** Maximum length of a generated name. Defaults to the schema's (CloudFormation rule I3). */
  readonly maxNameLength?: number;
  /** Whether generated names are lowercase, as for DNS names and databases. */
  readonly lowercaseName?: true;
  /** Replaces `<stack>-` at the start of a generated name. */
  readonly namePrefix?: string;
  /** Prefix of an ID with 17 hex digits. For EC2, defaults to the type name in kebab case. */
  readonly idPrefix?: string;
  /** Generates an ID in another format. The default is a UUID. */
  readonly generateId?: (random: RandomState, env: Environment) => string;
  /** Generates the attributes whose format cannot be inferred from their name. */
  readonly attributes?: AttributeGenerator;
  /** Attribute that is incremented by each update that changes the resource. */
  readonly versionAttribute?: string;

  /** Constraints that the schema does not express. A deployment fails with the first error. */
  readonly requestRules?: readonly ResourceRequestRule[];
  /** Constraints on which the sources disagree. They cause a warning and never a failure. */
  readonly disputedRule?: ResourceRequestRule;
  /**
   * Properties that accept only one kind of ID or ARN, by dotted path. Take these from the template
   * reference, because names mislead: `TargetFunctionArn` also accepts a function name.
   */
  readonly references?: { readonly [path: string]: ReferenceFormat };
  /** Constraints that involve other resources or the region, in the order they are checked. */
  readonly preconditions?: readonly Precondition[];
  /**
   * Values that must be unique in addition to the primary identifier.
   * Source: the errors of each create operation; IAM user guide, "IAM and AWS STS quotas"; S3 user
   * guide, "Bucket naming rules".
   */
  readonly unique?: UniqueKey | ConflictFinder;
  /** Names that the scenario declares as already existing in the account. */
  readonly existingNames?: Pick<UniqueKey, 'failure'> & {
    readonly property: string;
    readonly list: (account: Account) => { readonly [name: string]: unknown };
  };
  /** References by plain name, which fail if the stack creates the target later. */
  readonly nameReferences?: readonly NameReference[];
  /** Failure for a policy that names a role or user that the stack has not created yet. */
  readonly missingPrincipal?: (arn: string) => ResourceFailure;
  /** A role that must trust the service. Source: the service's API reference. */
  readonly serviceRole?: ServiceRoleRule;
  /** The call with which the service tests a role's permissions. */
  readonly roleProbe?: RoleProbe;
  /** Property with the S3 location of code that Lambda downloads. */
  readonly codeProperty?: string;

  /**
   * JSON pointers to properties that require replacement although the schema lists them only as
   * `conditionalCreateOnlyProperties`. Source: "Update requires" in the template reference.
   */
  readonly immutable?: (before: JsonObject, desired: JsonObject) => readonly string[];
  /** Rejects an in-place update. It does not apply to rollbacks. */
  readonly updateRule?: (
    before: JsonObject,
    desired: JsonObject,
    store: ResourceStore,
  ) => ResourceFailure | undefined;

  /**
   * Blocks deletion, including the rollback of a create.
   * Source: each delete operation; EC2 user guide, "Change instance termination protection".
   */
  readonly deletionProtection?: DeletionProtection;
  /**
   * Resources that block deletion while they refer to this one. A stack deletes dependents first,
   * so this matters when they are retained or belong to another stack.
   * Source: the errors of each delete operation, such as `DependencyViolation`, `ResourceInUse` and
   * `DeleteConflict`.
   */
  readonly dependents?: {
    readonly by: ReferencePaths;
    readonly failure: (identifier: string) => ResourceFailure;
  };
  /** Whether this resource currently uses the resources it refers to. Defaults to true. */
  readonly holdsReferences?: (model: JsonObject, id: string, store: ResourceStore) => boolean;

  /** Whether changes affect load balancer routing, reachability or health checks. */
  readonly affectsRouting?: true;
  /** Whether to validate an EC2 instance type and AMI. */
  readonly launchesInstances?: true;
  /** Whether the resource keeps running until its deletion completes. */
  readonly runsUntilDeleted?: true;
  /** Whether the provider waits for ECS tasks instead of taking a typical duration. */
  readonly waitsForTasks?: true;
  /** Caps the typical duration of a create. */
  readonly maxCreateSeconds?: (properties: JsonObject) => number;
  /** Adds behavior to the generic provider. The typical duration is added afterward. */
  readonly provider?: ProviderDecorator;
  /** Like `provider`, but wraps the typical duration. Used only in stack operations. */
  readonly outerProvider?: (base: ResourceProvider, context: ProviderContext) => ResourceProvider;

  /** The type's failure messages, so that they are recognized in AWS output and older records. */
  readonly failures?: readonly FailureParser[];
  /**
   * A clause that names a workload that is not run. The resource is created, and is assumed to
   * work unless a container service depends on it (decisions.md#unknown-resource-types).
   */
  readonly notSimulated?: string;
}

/** The service's error message, with a detail if diagnosis can use one. */
export interface ResourceFailure {
  readonly message: string;
  readonly detail?: FailureDetail;
}

export interface RuleViolation extends ResourceFailure, Help {
  /** Another property whose change can bring the violation about. */
  readonly otherProperty?: string;
  /** What AWS has answered, if `message` has our own words. */
  readonly symptom?: Symptom;
  /** Stacks deploy with the value, and no source reports a failure. */
  readonly isTolerated?: true;
  /** The property to change, relative to `Properties`. */
  readonly path: Path;
  /** A corrected value for `path`, if one can be derived. */
  readonly right?: JsonValue;
  /** Omitted if AWS documents the rule or was observed to enforce it. */
  readonly source?: WeakSource;
}

/**
 * A source that is too weak to fail a stack: the violation is a warning.
 *
 * - `memory`: no source was found.
 * - `documented`: only prose or a client's validation states it.
 * - `dated`: a list that AWS extends often.
 * - `unlisted`: AWS's list of offerings lacks the value, although it has later ones.
 * - `newer`: the value may be newer than that list. It is an assumption instead of a warning.
 */
export type WeakSource = 'memory' | 'documented' | 'dated' | 'unlisted' | 'newer';

/**
 * Validates properties in isolation. Unresolved values are assumed to be valid.
 * @param previous - the resource before an in-place update
 */
type ResourceRequestRule = (
  properties: JsonObject,
  previous?: JsonObject,
) => readonly RuleViolation[];

export interface UnmetPrecondition extends ResourceFailure {
  /** The missing resource may be created concurrently, which is a race on AWS. */
  readonly retry?: true;
  /** Like `retry`, for a race that AWS usually wins, so a close one does not fail. */
  readonly isRace?: true;
}

/**
 * Checks properties against other resources. External resources, which no simulated stack created,
 * are assumed to be valid.
 * @param ownId - identifier of the resource, during an update
 */
export type Precondition = (
  properties: JsonObject,
  store: ResourceStore,
  ownId?: string,
  env?: Environment,
) => UnmetPrecondition | undefined;

export type UpdateRule = (before: JsonObject, desired: JsonObject) => ResourceFailure | undefined;

export interface UniqueKey {
  readonly scope: UniquenessScope;
  /** The parts of the key, ending with the name. The check is skipped if the name is omitted. */
  readonly key: (properties: JsonObject) => readonly (JsonValue | undefined)[];
  /** Splits a resource that claims several values. `key` and `failure` then receive each item. */
  readonly items?: (properties: JsonObject) => readonly JsonObject[];
  /** Whether two items with one key conflict. Defaults to true. */
  readonly conflicts?: (item: JsonObject, other: JsonObject) => boolean;
  /** Whether an in-place update of another resource can free the key in time. */
  readonly isReleasable?: true;
  /** Defaults to the generic "already exists" failure. */
  readonly failure?: (item: JsonObject, other?: JsonObject) => ResourceFailure;
}

export interface ResourceConflict extends Partial<ResourceFailure> {
  /** The conflicting value. */
  readonly name: string;
  /** Identifier of the resource that already uses the value, if there is one. */
  readonly by?: string;
  /** Its logical ID, if the update replaces or removes it. */
  readonly outgoing?: string;
  /** The same update may be freeing the value. */
  readonly isRace?: true;
}

/** Finds a conflict within a region. `isKnown` is false for values derived from placeholders. */
export type ConflictFinder = (
  properties: JsonObject,
  store: ResourceStore,
  isKnown: (value: string) => boolean,
  ownId?: string,
) => ResourceConflict | undefined;

export interface NameReference {
  /** The referenced type. */
  readonly type: string;
  /** The property that names a resource of that type. */
  readonly property: string;
  readonly names: (properties: JsonObject) => readonly unknown[];
  readonly failure: () => ResourceFailure;
}

interface ServiceRoleRule {
  /** Dotted paths of the properties that refer to the role. */
  readonly paths: readonly string[];
  /** The service principal, without `.amazonaws.com`. */
  readonly service: string;
  readonly failure: (role: string) => ResourceFailure;
}

export type RoleProbe = (
  request: HandlerRequest,
  store: ResourceStore,
  env: Environment,
) =>
  | (ApiCall & { readonly role: JsonValue | undefined; readonly failure: ResourceFailure })
  | undefined;

export interface DeletionProtection {
  readonly isEnabled: (model: JsonObject) => boolean;
  readonly failure: (identifier: string) => ResourceFailure;
}

/** Dotted property paths by resource type. */
export interface ReferencePaths {
  readonly [typeName: string]: readonly string[];
}

export type ProviderDecorator = (
  base: ResourceProvider,
  context: HandlerContext,
) => ResourceProvider;

/** The kind of ID or ARN that a property accepts. */
export interface ReferenceFormat {
  readonly prefix: string;
  readonly message: (text: string) => string;
  readonly hint: string;
}

export type AttributeGenerator = (context: AttributeContext) => JsonObject;
