import {
  assertDefined,
  type Environment,
  isObject,
  type JsonObject,
  STACK_TYPE,
  type StackId,
  toEnvironmentKey,
  UserError,
} from '../../base/common/index.ts';
import {
  type ImportPlan,
  type ResourceChange,
  type ResourceToImport,
  validateImportPlan,
} from '../../cloudformation/change-sets/index.ts';
import {
  ENGINE_FAILURES,
  listOwnedResources,
  type ResourceImports,
  type Stack,
} from '../../cloudformation/engine/index.ts';
import { isNameTaken } from '../../cloudformation/resources/index.ts';
import { createStandaloneProvider } from '../../cloudformation/resources/providers.ts';
import {
  getPhysicalId,
  type ProgressEvent,
  type Registry,
} from '../../cloudformation/schemas/index.ts';
import type { CompiledTemplate } from '../../input/language/index.ts';
import { createEcsContext, type RuntimeKind, type World } from '../../runtime/world/index.ts';
import { listNestedResources, previewNestedTarget } from '../targets/nested-template.ts';
import type { StackTarget } from '../targets/targets.ts';
import { ensureEnvironment } from '../workspace/environments.ts';
import { readStackToNest } from './stack-to-nest.ts';

/** A resource is missing or has an owner. AWS accepts the request, and fails the change set. */
export class ImportLookupError extends UserError {}

interface ImportInput {
  readonly target: StackTarget;
  readonly compiled: CompiledTemplate;
  readonly existing: Stack | undefined;
  readonly changes: readonly ResourceChange[];
}

/**
 * Builds the change set that imports existing, unowned resources (CloudFormation rule C11).
 *
 * @throws UserError if CloudFormation would reject the request or fail the change set
 */
export function planImport(
  world: World,
  registry: Registry,
  resources: readonly ResourceToImport[],
  { target, compiled, existing, changes }: ImportInput,
): readonly ResourceChange[] {
  const { model, template } = compiled;
  const plan: ImportPlan = {
    resources,
    model,
    changes,
    tags: target.tags,
    before: existing,
    withPolicy: new Set(Object.keys(model.resources).filter((id) => hasPolicy(template.body, id))),
    findNestedStack: (logicalId) =>
      listNestedResources({ target, compiled }).find((resource) => {
        const nested = previewNestedTarget({ target, compiled }, resource);
        return (
          nested !== undefined && findDeclaration(nested.template.body, logicalId) !== undefined
        );
      })?.logicalId,
  };
  validateImportPlan(plan, registry);
  const failure = compiled.preflightFailure;
  if (failure !== undefined) {
    throw new UserError('ValidationError', failure, {
      hint: 'Make sure that everything the template refers to exists before you import.',
    });
  }
  const ids = resources.map(
    (resource) => [resource.logicalId, findImportable(world, registry, target, resource)] as const,
  );
  return markImports(changes, new Map(ids));
}

export function toImports(resources: readonly ResourceToImport[]): ResourceImports {
  return Object.fromEntries(resources.map((resource) => [resource.logicalId, resource.identifier]));
}

export interface ImportChanges {
  readonly changeSet: readonly ResourceChange[];
  readonly imports: ResourceImports;
}

/**
 * ImportExistingResources: imports the added resources whose literal names already exist.
 *
 * @throws UserError if the change set would fail on AWS
 */
export function importExisting(
  world: World,
  registry: Registry,
  { target, compiled, changes }: Pick<ImportInput, 'target' | 'compiled' | 'changes'>,
): ImportChanges {
  const added = changes.filter(({ Action }) => Action === 'Add');
  const found = added.flatMap((change) => {
    const resource = findLiteralIdentifier(change, compiled, registry);
    if (resource === undefined) return [];
    const response = readFromAccount(world, registry, target, resource);
    return response.status === 'FAILED' ? [] : [{ resource, answer: response }];
  });
  const resources = found.map(({ resource }) => resource);
  validateRetention(resources, compiled);
  const ids = found.map(({ resource, answer }) => {
    return [
      resource.logicalId,
      requireUnownedId(world, registry, target, resource, answer),
    ] as const;
  });
  return { changeSet: markImports(changes, new Map(ids)), imports: toImports(resources) };
}

/** Imports those of the resources that still exist, and that no stack has taken since. */
export function importUnowned(
  world: World,
  registry: Registry,
  resources: readonly ResourceToImport[],
  { target, changes }: Pick<ImportInput, 'target' | 'changes'>,
): Partial<ImportChanges> {
  const found = resources.flatMap((resource) => {
    const response = readFromAccount(world, registry, target, resource);
    const facts = registry.facts(resource.type);
    if (response.status === 'FAILED' || facts === undefined) return [];
    const id = getPhysicalId(facts, { ...resource.identifier, ...response.model });
    return findOwner(world, target.place, resource.type, id) ? [] : { resource, id };
  });
  if (found.length === 0) return {};
  const ids = new Map(found.map(({ resource, id }) => [resource.logicalId, id]));
  return {
    changeSet: markImports(changes, ids),
    imports: toImports(found.map((one) => one.resource)),
  };
}

/** Names built with intrinsic functions are not looked up. */
function findLiteralIdentifier(
  { LogicalResourceId: logicalId, ResourceType: type }: ResourceChange,
  { template }: CompiledTemplate,
  registry: Registry,
): ResourceToImport | undefined {
  const properties = findDeclaration(template.body, logicalId)?.['Properties'];
  const parts = registry.facts(type)?.primaryIdentifier ?? [];
  const values = parts.map((part) => (isObject(properties) ? properties[part] : undefined));
  if (parts.length === 0 || !values.every((value) => typeof value === 'string')) return undefined;
  const identifier = Object.fromEntries(
    parts.map((part, index) => [part, assertDefined(values[index], part)]),
  );
  return { logicalId, type, identifier };
}

const RETAINED: ReadonlySet<string> = new Set(['Retain', 'RetainExceptOnCreate']);

function validateRetention(found: readonly ResourceToImport[], { model }: CompiledTemplate): void {
  const lacking = found.filter(
    ({ logicalId }) => !RETAINED.has(model.resources[logicalId]?.deletionPolicy ?? ''),
  );
  const [first] = lacking;
  if (first === undefined) return;
  const named = lacking.map(({ logicalId, identifier }) => {
    const parts = Object.entries(identifier).map(([name, value]) => `${name}=${value}`);
    return `${logicalId} ({${parts.join(', ')}})`;
  });
  throw new UserError(
    'ValidationError',
    `CloudFormation is attempting to import some resources because they already exist in your account. The resources must have the DeletionPolicy attribute set to 'Retain' or 'RetainExceptOnCreate' in the template for successful import. The affected resources are ${named.join(', ')}`,
    {
      hint: 'Add DeletionPolicy: Retain to each resource. You can change it in a later deployment.',
      span: model.resources[first.logicalId]?.source,
    },
  );
}

/** @param ids - Physical IDs of the imported resources, by logical ID */
function markImports(
  changes: readonly ResourceChange[],
  ids: ReadonlyMap<string, string>,
): readonly ResourceChange[] {
  return changes.map((change) => {
    const PhysicalResourceId = ids.get(change.LogicalResourceId);
    return PhysicalResourceId === undefined
      ? change
      : { ...change, Action: 'Import', PhysicalResourceId };
  });
}

/** An imported task definition stays as registered, whatever the template says. */
export function listImportAssumptions(resources: readonly ResourceToImport[]): readonly string[] {
  return resources
    .filter(({ type }) => type === 'AWS::ECS::TaskDefinition')
    .map(
      ({ logicalId }) =>
        `Task definition ${logicalId} matches the template (an import does not compare them)`,
    );
}

function hasPolicy(body: JsonObject, logicalId: string): boolean {
  return findDeclaration(body, logicalId)?.['DeletionPolicy'] !== undefined;
}

function findDeclaration({ Resources: resources }: JsonObject, logicalId: string) {
  const resource = isObject(resources) ? resources[logicalId] : undefined;
  return isObject(resource) ? resource : undefined;
}

/** Returns the physical ID. Like AWS, checks existence before ownership. */
function findImportable(
  world: World,
  registry: Registry,
  target: StackTarget,
  resource: ResourceToImport,
): string {
  const response = readFromAccount(world, registry, target, resource);
  if (response.status !== 'FAILED')
    return requireUnownedId(world, registry, target, resource, response);
  const { logicalId, type } = resource;
  throw new ImportLookupError('ValidationError', response.message, {
    hint:
      type === STACK_TYPE
        ? `For ${logicalId}, choose a stack in CREATE_COMPLETE or UPDATE_COMPLETE that has no nested stacks.`
        : `The resource for ${logicalId} must exist in the simulated account. Retain it from a stack in this state directory (DeletionPolicy: Retain), or declare it in the scenario if it is a bucket, log group or SSM parameter.`,
  });
}

function requireUnownedId(
  world: World,
  registry: Registry,
  { place, stackName }: StackTarget,
  { type, identifier }: ResourceToImport,
  response: Exclude<ProgressEvent, { status: 'FAILED' }>,
): string {
  const facts = assertDefined(registry.facts(type), 'an imported resource type is in the registry');
  const physicalId = getPhysicalId(facts, { ...identifier, ...response.model });
  const owner = findOwner(world, place, type, physicalId);
  if (owner === undefined) return physicalId;
  const { message } = ENGINE_FAILURES.nameInOtherStack.create({
    name: physicalId,
    stackId: owner.stackId,
  });
  throw new ImportLookupError('ValidationError', message, {
    hint:
      owner.stackName === stackName
        ? 'The stack already manages this resource under another logical ID. Remove it from the import.'
        : `Remove the resource from stack ${owner.stackName} first: deploy that stack with DeletionPolicy: Retain on it, then again without the resource.`,
  });
}

function findOwner({ engine }: World, env: Environment, type: string, physicalId: string) {
  const owned = listOwnedResources(engine, env, type);
  return owned.find(({ resource }) => resource.physicalId === physicalId)?.owner;
}

/** Creates the resource first if only the scenario declares it. */
function readFromAccount(
  world: World,
  registry: Registry,
  { place, files }: Pick<StackTarget, 'place' | 'files'>,
  { logicalId, type, identifier }: ResourceToImport,
): ProgressEvent {
  if (type === STACK_TYPE) return readStackToNest(world, identifier);
  const key = toEnvironmentKey(place);
  const account = ensureEnvironment(world, key);
  const provider = createStandaloneProvider(type, {
    account,
    ecs: createEcsContext(world, key),
    registry,
    storesWithin: () => [account.other],
  });
  const { nowMs } = world;
  const request = {
    logicalId,
    stackId: '' as StackId,
    stackName: '',
    clientRequestToken: JSON.stringify(identifier),
    previous: identifier,
    startedAtMs: nowMs,
    nowMs,
  };
  const found = provider.read({ ...request, desired: {} });
  const desired =
    found.status === 'FAILED'
      ? (findInScenario(files.world, type, identifier) ??
        takeLogGroup(account.logs.groups, type, identifier))
      : undefined;
  if (desired !== undefined) return provider.create({ ...request, desired });
  const isTaken = isNameTaken(account, type, Object.values(identifier).join('|'));
  return found.status === 'FAILED' && isTaken ? { status: 'SUCCESS', model: identifier } : found;
}

/** Moves a group of the API or the scenario among the resources, so that a stack can delete it. */
function takeLogGroup(
  groups: { [name: string]: unknown },
  type: string,
  identifier: JsonObject,
): JsonObject | undefined {
  const name = String(identifier['LogGroupName']);
  if (type !== 'AWS::Logs::LogGroup' || !Object.hasOwn(groups, name)) return undefined;
  delete groups[name];
  return identifier;
}

function findInScenario(
  { buckets, ssm }: JsonObject,
  type: string,
  { BucketName: bucket, Name: name }: JsonObject,
): JsonObject | undefined {
  if (type === 'AWS::S3::Bucket' && Array.isArray(buckets) && bucket !== undefined) {
    return buckets.some((item) => item === bucket) ? { BucketName: bucket } : undefined;
  }
  const isParameter = type === 'AWS::SSM::Parameter' && isObject(ssm) && typeof name === 'string';
  return isParameter && Object.hasOwn(ssm, name) ? { Name: name, Type: 'String' } : undefined;
}

/** Returns the runtime whose world has all the resources to import, if any. */
export function findImportRuntime(
  worlds: readonly World[],
  registry: Registry,
  targets: readonly StackTarget[],
): RuntimeKind | undefined {
  const wanted = targets.flatMap(({ place, files, resourcesToImport = [] }) =>
    resourcesToImport.map((resource) => ({ place, files, resource })),
  );
  if (wanted.length === 0) return undefined;
  return worlds.find((world) =>
    wanted.every(({ resource, ...where }) => {
      const isKnown = registry.facts(resource.type) !== undefined;
      return isKnown && readFromAccount(world, registry, where, resource).status !== 'FAILED';
    }),
  )?.kind;
}
