import {
  assertDefined,
  assertNever,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  withDetail,
} from '../../base/common/index.ts';
import { append, createAssumptionEvent } from '../../base/events/index.ts';
import {
  findLateReferences,
  isCustomType,
  isSynthesized,
  type ReferenceResolver,
  replaceDynamicReferences,
  resolve,
} from '../../input/language/index.ts';
import {
  checkProperties,
  describeViolations,
  formatPropertyFailure,
  formatPropertyWarning,
} from '../properties/index.ts';
import { isExtensionType } from '../schemas/index.ts';
import { type DynamicReferenceResult, type EngineContext, getTypeFacts } from './context.ts';
import { findFailingPath } from './failure-paths.ts';
import { type EngineFailure, ResolutionError, toEngineFailure } from './failures.ts';
import { createLateReferences } from './late-references.ts';
import type { Stack, StackResource } from './model.ts';
import type { ResourceWork } from './nodes.ts';
import { setResourceStatus } from './status-events.ts';

export interface ResolvedProperties {
  readonly properties: JsonObject;
  /** Properties omitted because their values are unknown. */
  readonly leftOut: readonly Path[];
  /** A resolution or validation error. The handler is not called (CloudFormation rule 0.5). */
  readonly failure?: EngineFailure;
  /** CloudFormation's warning about ignored keys (CloudFormation rule R23). */
  readonly ignored?: string;
}

/** Gives each missing attribute a placeholder, for a stack that continues past its failures. */
export function resolveWithPlaceholders(work: ResourceWork): ResolvedProperties {
  const late = createLateReferences(work.stack, work.context.registry);
  return resolveResourceProperties(work, {
    ...late,
    getAtt(logicalId, attribute) {
      try {
        return late.getAtt(logicalId, attribute);
      } catch (error) {
        if (!(error instanceof ResolutionError)) throw error;
        return `${logicalId}-${attribute.replace(/^Outputs\./, '')}`;
      }
    },
  });
}

/** Resolves references and validates the result against the resource type's schema. */
export function resolveResourceProperties(
  { context, stack, resource }: ResourceWork,
  late: ReferenceResolver = createLateReferences(stack, context.registry),
): ResolvedProperties {
  const { logicalId } = resource;
  const model = assertDefined(
    stack.model.resources[logicalId],
    'The resource must be in the model',
  );
  const facts = getTypeFacts(context.registry, model.type);
  const evaluate = (value: JsonValue, onAssumed?: AssumptionListener) =>
    replaceDynamicReferences(resolve(value, late), (reference) =>
      readDynamicReference(context.resolveReference(stack, reference), onAssumed),
    );
  try {
    const expanded = evaluate(model.properties, ({ text, kind }) =>
      append(context.record, createAssumptionEvent(context.nowMs, text, kind)),
    ) as JsonObject;
    const { properties, violations, omittedPaths } = checkProperties(facts, expanded, {
      written: model.properties,
      invented: listResourcePlaceholders(stack, resource),
      isSynthesized: isSynthesized(model),
      isOpen: (value) => isUntypedAttribute(value, stack, context),
    });
    const failure = formatPropertyFailure(logicalId, facts, violations);
    const ignored = formatPropertyWarning(logicalId, facts, violations);
    return {
      properties,
      leftOut: omittedPaths,
      ...(failure && {
        failure: { message: failure, detail: describeViolations(facts, violations, properties) },
      }),
      ...(ignored && { ignored }),
    };
  } catch (error) {
    const failure = toEngineFailure(error);
    const path = findFailingPath(model.properties, evaluate);
    return { properties: {}, leftOut: [], failure: withDetail(failure, { path }) };
  }
}

export function applyProperties(
  work: ResourceWork,
  { properties, leftOut: omittedPaths, ignored }: ResolvedProperties,
): void {
  const { resource } = work;
  resource.properties = properties;
  if (omittedPaths.length > 0) resource.leftOut = omittedPaths;
  else delete resource.leftOut;
  for (const path of omittedPaths) recordAssumedDefault(work, path.join('.'));
  emitIgnoredProperties(work, ignored);
}

/**
 * Returns the strings that mark placeholder values in a resource's properties: generated inputs,
 * the IDs of extensions, and unknown attributes of custom resources, nested stacks and others.
 */
export function listResourcePlaceholders(
  { model, resources }: Stack,
  { logicalId }: Pick<StackResource, 'logicalId'>,
): readonly string[] {
  const { dependsOn = [], properties = {} } = model.resources[logicalId] ?? {};
  const withoutData = dependsOn.filter((id) => {
    const other = resources[id];
    return other !== undefined && isCustomType(other.type) && other.model['Data'] === undefined;
  });
  const extensionIds = dependsOn.flatMap((id) => {
    const other = resources[id];
    return other !== undefined && isExtensionType(other.type) ? (other.physicalId ?? []) : [];
  });
  return [
    ...(model.invented ?? []),
    ...extensionIds,
    ...withoutData.map((id) => `${id}-`),
    ...listAttributeSuffixes(properties),
  ];
}

/** Every handler call needs the suffixes, and the properties of a model never change. */
const attributeSuffixes = new WeakMap<JsonObject, readonly string[]>();

/** An attribute's placeholder ends in the attribute name. */
function listAttributeSuffixes(properties: JsonObject): readonly string[] {
  const suffixes =
    attributeSuffixes.get(properties) ??
    findLateReferences(properties).flatMap(({ attribute }) =>
      attribute === undefined ? [] : `-${attribute.replace(/^Outputs\./, '')}`,
    );
  attributeSuffixes.set(properties, suffixes);
  return suffixes;
}

/** A custom resource, or one without a schema, can return a value of any type. */
function isUntypedAttribute(
  written: JsonValue | undefined,
  { resources }: Stack,
  { registry }: EngineContext,
): boolean {
  const attribute = isObject(written) ? (written['Fn::GetAtt'] ?? [written['Ref']]) : undefined;
  const [logicalId] = Array.isArray(attribute) ? attribute : [];
  const type = typeof logicalId === 'string' ? resources[logicalId]?.type : undefined;
  return type !== undefined && (isCustomType(type) || registry.facts(type)?.unlisted === true);
}

type AssumptionListener = (result: Extract<DynamicReferenceResult, { type: 'assumed' }>) => void;

/** @throws ResolutionError if the target does not exist (CloudFormation rules D5, D6). */
function readDynamicReference(
  result: DynamicReferenceResult,
  onAssumed?: AssumptionListener,
): string | undefined {
  switch (result.type) {
    case 'value':
      return result.value;
    case 'kept':
      return undefined;
    case 'assumed':
      onAssumed?.(result);
      return undefined;
    case 'refused': {
      const hint = 'Create the referenced parameter or secret, or correct the reference.';
      throw new ResolutionError(result, hint);
    }
    default:
      return assertNever(result);
  }
}

/** Ignored keys produce an event but do not fail the resource (CloudFormation rule R23). */
function emitIgnoredProperties(
  { context, stack, resource }: ResourceWork,
  statusReason: string | undefined,
): void {
  if (statusReason === undefined) return;
  const details = { statusReason, detailedStatus: 'VALIDATION_FAILED' } as const;
  setResourceStatus(context, stack, resource, resource.status, details);
}

function recordAssumedDefault({ context, stack, resource }: ResourceWork, property: string): void {
  const { logicalId, type, properties } = resource;
  const value = context.getProvider(stack, type).getDefault?.(property, properties);
  const assumed = value === undefined ? 'unset' : JSON.stringify(value);
  append(context.record, {
    type: 'assumption',
    atMs: context.nowMs,
    text: `${property} of ${logicalId} is unknown locally and assumed to be ${assumed}`,
  });
}
