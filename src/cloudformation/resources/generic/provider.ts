import { describeMissingNetworkId } from '../../../aws/ec2/index.ts';
import {
  findByRequestToken,
  findResource,
  putResource,
  type ResourceStore,
  type ResourceView,
  recordRequestToken,
  removeResource,
  type UniquenessScope,
} from '../../../aws/resources/index.ts';
import {
  copyJson,
  type Environment,
  type EpochMs,
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type RandomState,
  toPointer,
} from '../../../base/common/index.ts';
import { NAME_CONFLICT } from '../../../base/events/index.ts';
import {
  getAtDottedPath,
  getPrimaryIdentifier,
  type HandlerRequest,
  listIdentifyingProperties,
  type ProgressEvent,
  type ResourceProvider,
  type TypeFacts,
} from '../../schemas/index.ts';
import type { AttributeContext } from '../context.ts';
import { getResourceDefinition } from '../registry.ts';
import { generateAttribute } from './attributes.ts';
import { findResourceConflict } from './conflicts.ts';
import { adoptDeployedId } from './deployed-ids.ts';
import { alreadyExists, notFound, notUpdatable } from './errors.ts';
import { failAfterRace, failAfterRetry, failValidation, toFailedEvent } from './handlers.ts';
import { generateId, resolveResourceName } from './naming.ts';
import { getAttributeSchema, isOwnIdentifier } from './schema.ts';
import { recordTags } from './tags.ts';
import { restoreUnknownValues } from './unknown-values.ts';
import { checkDependents, checkPreconditions, validateResourceRequest } from './validation.ts';

/** The handlers mutate `random` and `store`. */
export interface GenericContext {
  readonly env: Environment;
  readonly random: RandomState;
  readonly store: ResourceStore;
  readonly nowMs: EpochMs;
  /** Stores to search for names that must be unique across regions or accounts. */
  storesWithin(scope: UniquenessScope): readonly ResourceStore[];
  /** Lists what uses the resource from outside the store, such as a service's tasks. */
  listUsers?(identifier: string): readonly string[];
  /** See `ProviderContext`. */
  readonly hasFailedLocally?: (() => boolean) | undefined;
  /** See `AssumedResources`. */
  readonly isAbsentOnAws?: boolean | undefined;
  readonly mayStandFor?: ResourceView['mayStandFor'];
}

/**
 * Creates handlers that store the given properties and generate the values that the service would
 * set, in the documented formats. Calls complete immediately; `withDurations` adds the delay.
 */
export function createGenericProvider(facts: TypeFacts, context: GenericContext): ResourceProvider {
  return {
    typeName: facts.typeName,
    create: (request) => create(facts, context, request),
    read: (request) =>
      withExisting(facts, context, request, (model) => ({ status: 'SUCCESS', model })),
    update: (request) => update(facts, context, request),
    delete: (request) =>
      withExisting(facts, context, request, (model, identifier) => {
        const { typeName } = facts;
        const { deletionProtection } = getResourceDefinition(typeName);
        const failure =
          deletionProtection?.isEnabled(model) && !context.hasFailedLocally?.()
            ? deletionProtection.failure(identifier)
            : checkDependents(typeName, identifier, context.store, context.listUsers);
        if (failure !== undefined) return toFailedEvent(failure);
        removeResource(context.store, facts.typeName, identifier);
        return { status: 'SUCCESS' };
      }),
    list: () => Object.keys(context.store.resources[facts.typeName] ?? {}),
  };
}

function create(facts: TypeFacts, context: GenericContext, request: HandlerRequest): ProgressEvent {
  const { store } = context;
  const { typeName } = facts;
  const token = `${request.clientRequestToken}/${request.logicalId}`;
  const before = findByRequestToken(store, typeName, token);
  if (before !== undefined) return { status: 'SUCCESS', model: before };
  const rejection = checkRequest(facts, context, request);
  if (rejection !== undefined) return rejection;

  const model = buildModel(facts, context, request);
  const identifier = getPrimaryIdentifier(facts, model);
  if (findResource(store, typeName, identifier) !== undefined) {
    return alreadyExists(facts.typeName, identifier);
  }
  putResource(store, typeName, identifier, model);
  recordTags(store, facts, identifier, request);
  recordRequestToken(store, typeName, token, identifier);
  return { status: 'SUCCESS', model };
}

/** Adds identifiers and attributes to the properties, keeping writable values that the user set. */
export function buildModel(
  facts: TypeFacts,
  context: Pick<GenericContext, 'env' | 'random' | 'nowMs' | 'store'>,
  request: HandlerRequest,
): JsonObject {
  const { env, random, nowMs, store } = context;
  const { desired } = request;
  const name = resolveResourceName(facts, request, random);
  const id = generateId(facts, random, env);
  const inputs = { facts, env, random, store, name, id, ...request, nowMs };
  const attributes = getResourceDefinition(facts.typeName).attributes?.(inputs) ?? {};
  const model = copyJson(desired);
  for (const [key, value] of Object.entries(attributes)) {
    const isSet = model[key] !== undefined && !isReadOnly(facts, key);
    if (!isSet && isDeclared(facts, key)) model[key] = value;
  }
  fillIdentifier(model, inputs, facts.primaryIdentifier);
  fillIdentifier(model, inputs, facts.ref);
  for (const attribute of facts.attributes.filter((path) => !path.endsWith('*'))) {
    if (getAtDottedPath(model, attribute) !== undefined || hasUnsetParent(facts, model, attribute))
      continue;
    setAt(model, attribute, generateAttribute(inputs, attribute));
  }
  return adoptDeployedId(facts, model, request, env);
}

/** Generates the resource's own identifiers if the user omitted them. */
function fillIdentifier(
  model: JsonObject,
  inputs: AttributeContext,
  parts: readonly string[],
): void {
  const { facts, name } = inputs;
  for (const part of parts.filter((path) => getAtDottedPath(model, path) === undefined)) {
    if (isReadOnly(facts, part)) setAt(model, part, generateAttribute(inputs, part));
    else if (isOwnIdentifier(facts, part)) setAt(model, part, name);
  }
  const last = parts.at(-1);
  if (last !== undefined && !isIdentified(parts, model)) setAt(model, last, name);
}

function isIdentified(parts: readonly string[], model: JsonObject): boolean {
  return parts.some((part) => getAtDottedPath(model, part) !== undefined);
}

/** Whether the attribute belongs to an omitted configuration. AWS has no value for it either. */
function hasUnsetParent(facts: TypeFacts, model: JsonObject, attribute: string): boolean {
  const steps = attribute.split('.');
  return steps.some((_, index) => {
    const owner = steps.slice(0, index).join('.');
    if (index === 0 || getAtDottedPath(model, owner) !== undefined) return false;
    return getAttributeSchema(facts, owner)['required'] !== undefined;
  });
}

function isDeclared({ schema }: TypeFacts, property: string): boolean {
  const { properties, additionalProperties } = schema;
  return additionalProperties === true || (isObject(properties) && property in properties);
}

function isReadOnly(facts: TypeFacts, property: string): boolean {
  return facts.readOnly.includes(property);
}

function setAt(model: JsonObject, path: string, value: JsonValue): void {
  const [first = path, ...rest] = path.split('.');
  if (rest.length === 0) {
    model[first] = value;
    return;
  }
  const child = model[first];
  // A scalar or list parent has no members to set.
  if (child !== undefined && !isObject(child)) return;
  const owner: JsonObject = child ?? {};
  model[first] = owner;
  setAt(owner, rest.join('.'), value);
}

function update(facts: TypeFacts, context: GenericContext, request: HandlerRequest): ProgressEvent {
  return withExisting(facts, context, request, (before, identifier) => {
    const { desired } = request;
    const isForward = request.isRollback === undefined;
    const definition = getResourceDefinition(facts.typeName);
    const immutable = isForward ? (definition.immutable?.(before, desired) ?? []) : [];
    const createOnly = [...facts.createOnly, ...immutable];
    const fixed = context.isAbsentOnAws
      ? listIdentifyingProperties({ ...facts, createOnly })
      : createOnly;
    if (fixed.some((pointer) => isChanged(before, desired, pointer.split('/').slice(1)))) {
      return notUpdatable(facts.typeName, identifier);
    }
    const failure =
      isForward && !context.isAbsentOnAws
        ? definition.updateRule?.(before, desired, context.store)
        : undefined;
    if (failure !== undefined) return toFailedEvent(failure);
    const rejection = checkRequest(facts, context, request, identifier);
    if (rejection !== undefined) return rejection;
    const model = buildUpdatedModel(facts, before, desired);
    // A few types change their identifier in place, such as the name and type of a DNS record.
    const current = getPrimaryIdentifier(facts, model);
    if (current !== identifier) {
      if (findResource(context.store, facts.typeName, current) !== undefined) {
        return alreadyExists(facts.typeName, current);
      }
      removeResource(context.store, facts.typeName, identifier);
    }
    putResource(context.store, facts.typeName, current, model);
    recordTags(context.store, facts, current, request);
    return { status: 'SUCCESS', model };
  });
}

/** Replaces all properties and keeps the values that the service set (CloudFormation rule R7). */
export function buildUpdatedModel(
  facts: TypeFacts,
  before: JsonObject,
  desired: JsonObject,
): JsonObject {
  const model = copyJson(desired);
  const fixed = facts.primaryIdentifier.filter((part) => !isChangeable(facts, part));
  const preserved = [...fixed, ...facts.ref, ...facts.attributes];
  for (const path of preserved) {
    const value = getAtDottedPath(before, path);
    const isSet = getAtDottedPath(model, path) !== undefined && !isReadOnly(facts, path);
    if (value !== undefined && !isSet) setAt(model, path, copyJson(value));
  }
  const { versionAttribute } = getResourceDefinition(facts.typeName);
  if (versionAttribute !== undefined && !jsonEquals(model, before)) {
    model[versionAttribute] = String(Number(before[versionAttribute]) + 1);
  }
  return model;
}

/** Whether an update may change or remove this part of the identifier. */
function isChangeable(facts: TypeFacts, part: string): boolean {
  const isCreateOnly = facts.createOnly.includes(toPointer(part.split('.')));
  return !isCreateOnly && !isReadOnly(facts, part) && !isOwnIdentifier(facts, part);
}

/** Whether the property at a path has a new value. An omitted property keeps its value. */
function isChanged(
  before: JsonValue | undefined,
  desired: JsonValue | undefined,
  [step, ...rest]: readonly string[],
): boolean {
  if (desired === undefined) return false;
  if (step === undefined) return !jsonEquals(before, desired);
  if (step !== '*') return isChanged(getAtPath(before, [step]), getAtPath(desired, [step]), rest);
  const names = desired !== null && typeof desired === 'object' ? Object.keys(desired) : [];
  return names.some((name) => {
    const old = getAtPath(before, [name]);
    return old !== undefined && isChanged(old, getAtPath(desired, [name]), rest);
  });
}

function withExisting(
  facts: TypeFacts,
  { store }: GenericContext,
  { previous, desired }: HandlerRequest,
  handle: (model: JsonObject, identifier: string) => ProgressEvent,
): ProgressEvent {
  const current = previous ?? desired;
  const { primaryIdentifier: parts } = facts;
  const identifier = isIdentified(parts, current) ? getPrimaryIdentifier(facts, current) : '';
  const model = findResource(store, facts.typeName, identifier);
  return model === undefined ? notFound(facts.typeName, identifier) : handle(model, identifier);
}

/** Applies request rules, preconditions and uniqueness, in that order. */
function checkRequest(
  { typeName }: TypeFacts,
  { storesWithin, store, env, mayStandFor }: GenericContext,
  request: HandlerRequest,
  ownId?: string,
): ProgressEvent | undefined {
  const desired = restoreUnknownValues(request.desired, request.unknownPaths ?? []);
  // A rollback restores values that the resource already had.
  const previous =
    ownId === undefined ? undefined : request.isRollback ? desired : request.previous;
  const [error] = validateResourceRequest(typeName, desired, request.placeholders, previous);
  if (error) return failValidation(error);
  const missing = describeMissingNetworkId(store, desired);
  if (missing !== undefined) return toFailedEvent({ message: missing });
  const view: ResourceView = mayStandFor ? { ...store, mayStandFor } : store;
  const failure = checkPreconditions(typeName, { ...request, desired }, view, ownId, env);
  if (failure?.isRace) return failAfterRace(request, failure);
  if (failure) return failure.retry ? failAfterRetry(request, failure) : toFailedEvent(failure);
  const conflict = findResourceConflict(typeName, request, storesWithin, ownId);
  if (conflict === undefined) return undefined;
  const { name, outgoing, isRace } = conflict;
  const { message, detail } =
    conflict.message === undefined
      ? NAME_CONFLICT.create({ type: typeName, name })
      : { ...conflict, message: conflict.message };
  const refusal = {
    message,
    ...(detail && { detail: { ...detail, ...(outgoing && { outgoing }) } }),
  };
  return isRace ? failAfterRace(request, refusal) : toFailedEvent(refusal, 'AlreadyExists');
}
