import {
  assertDefined,
  type Environment,
  isObject,
  type JsonObject,
  type JsonValue,
  memoizeWeakly,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { Registry } from '../../cloudformation/schemas/index.ts';
import { listOutputNames } from './check-request.ts';
import { isListedDependency } from './parameter-sources.ts';
import type { StackPlan } from './plan-deploy.ts';
import {
  listResourceNames,
  listResourceReferences,
  type ResourceName,
  type ResourceReference,
  refersTo,
  toParameterReference,
} from './resource-references.ts';

/** For each stack, the indexes of the earlier stacks that it depends on. */
export type StackOrder = readonly (readonly number[])[];

export type OrderedStack = Pick<StackPlan, 'target' | 'compiled' | 'existing'>;

/** Derives dependencies from the assembly, from imports, and from references to resources. */
export function computeDeployOrder(
  planned: readonly OrderedStack[],
  registry: Registry,
): StackOrder {
  if (planned.length < 2) return planned.map(() => []);
  const facts = planned.map((plan) => collectPlannedLinks(plan, registry));
  return facts.map((links, index) =>
    facts.slice(0, index).flatMap((earlier, at) => (waitsFor(links, earlier) ? [at] : [])),
  );
}

type PlannedLinks = ReturnType<typeof collectPlannedLinks>;

function collectPlannedLinks({ target, compiled, existing }: OrderedStack, registry: Registry) {
  const { model } = compiled;
  return {
    target,
    existing,
    place: target.place,
    ...collectModelNames(registry)(model),
    exports: listOutputNames(compiled).exports,
    imports: model.imports,
    referencedStacks: listReferencedStacks(target.template.body),
  };
}

/** The predictions and variants of a deployment share their compiled models. */
const collectModelNames = memoizeWeakly((registry: Registry) =>
  memoizeWeakly(({ resources, parameters }: OrderedStack['compiled']['model']) =>
    collectNames(
      Object.values(resources),
      registry,
      Object.values(parameters)
        .filter(({ type }) => type.startsWith('AWS::SSM::Parameter'))
        .map(({ shown }) => toParameterReference(shown)),
    ),
  ),
);

function collectNames(
  resources: readonly Parameters<typeof listResourceNames>[0][],
  registry: Registry,
  others: readonly ResourceReference[] = [],
): Pick<StackLinks, 'names' | 'references'> {
  const names = resources.flatMap((resource) => listResourceNames(resource, registry));
  const references = new Map<string, ResourceReference[]>();
  for (const reference of [
    ...others,
    ...resources.flatMap((resource) => listResourceReferences(resource, registry)),
  ]) {
    if (names.some((own) => refersTo(reference, own))) continue;
    references.set(reference.name, [...(references.get(reference.name) ?? []), reference]);
  }
  return { names, references };
}

interface StackLinks {
  readonly place: Environment;
  readonly names: readonly ResourceName[];
  readonly exports: readonly string[];
  readonly imports: readonly string[];
  /** The references to resources outside the stack, by name. */
  readonly references: ReadonlyMap<string, readonly ResourceReference[]>;
}

function importsFrom(links: StackLinks, other: StackLinks): boolean {
  const isSameEnv = toEnvironmentKey(links.place) === toEnvironmentKey(other.place);
  return isSameEnv && other.exports.some((name) => links.imports.includes(name));
}

function uses(links: StackLinks, other: StackLinks): boolean {
  if (toEnvironmentKey(links.place) !== toEnvironmentKey(other.place)) return false;
  return (
    importsFrom(links, other) ||
    other.names.some((named) =>
      links.references.get(named.name)?.some((reference) => refersTo(reference, named)),
    )
  );
}

function waitsFor(links: PlannedLinks, earlier: PlannedLinks): boolean {
  const { target, referencedStacks } = links;
  if (isListedDependency(target, earlier.target)) return true;
  if (target.artifact?.dependsOn.includes(earlier.target.artifact?.id ?? '')) return true;
  if (referencedStacks.some((output) => isOutputOf(output, target.place, earlier.target)))
    return true;
  if (toEnvironmentKey(target.place) !== toEnvironmentKey(earlier.target.place)) return false;
  return (
    target.stackName === earlier.target.stackName ||
    uses(links, earlier) ||
    sharesExport(links.existing, earlier.existing) ||
    sharesExport(earlier.existing, links.existing)
  );
}

/** A stack to delete, and the stacks that must be deleted first. */
export interface DeletionStep<Target> {
  readonly target: Target;
  readonly after: readonly Target[];
}

/**
 * Orders importers before exporters (CloudFormation rule C12), and a resource's users before its
 * owner.
 *
 * @param all - Newest first, which breaks cycles
 */
export function computeDeleteOrder<Target extends { readonly stack: Stack }>(
  all: readonly Target[],
  registry: Registry,
): readonly DeletionStep<Target>[] {
  const remaining = all.map((target) => ({
    going: target,
    links: collectDeployedLinks(target.stack, registry),
  }));
  const order: (typeof remaining)[number][] = [];
  const removals: DeletionStep<Target>[] = [];
  const isFree = (links: StackLinks, needs: typeof uses) =>
    !remaining.some((other) => other.links !== links && needs(other.links, links));
  while (remaining.length > 0) {
    const free =
      remaining.find(({ links }) => isFree(links, uses)) ??
      remaining.find(({ links }) => isFree(links, importsFrom)) ??
      assertDefined(remaining[0], 'a stack remains to be ordered');
    const after = order.filter(({ links }) => uses(links, free.links)).map(({ going }) => going);
    removals.push({ target: free.going, after });
    order.push(free);
    remaining.splice(remaining.indexOf(free), 1);
  }
  return removals;
}

function collectDeployedLinks(
  { place, model, exports, resources }: Stack,
  registry: Registry,
): StackLinks {
  return {
    place,
    ...collectNames(Object.values(resources), registry),
    exports: Object.keys(exports),
    imports: model.imports,
  };
}

/** An import must be removed before its export (CloudFormation rule C12). */
function sharesExport(importing: Stack | undefined, exporting: Stack | undefined): boolean {
  const names = Object.keys(exporting?.exports ?? {});
  return names.some((name) => importing?.model.imports.includes(name));
}

/** Lists the arguments of a template's `Fn::GetStackOutput` calls. */
export function listReferencedStacks(value: JsonValue): readonly JsonObject[] {
  if (Array.isArray(value)) return value.flatMap(listReferencedStacks);
  if (!isObject(value)) return [];
  const { 'Fn::GetStackOutput': output } = value;
  return [
    ...(isObject(output) ? [output] : []),
    ...Object.values(value).flatMap(listReferencedStacks),
  ];
}

/** A Region that is computed, and the account of a role, can be any. */
export function isOutputOf(
  { StackName: name, Region: region, RoleArn: role }: JsonObject,
  reader: Environment,
  { stackName, place }: StackPlan['target'],
): boolean {
  return (
    name === stackName &&
    (isObject(region) || (region ?? reader.region) === place.region) &&
    (role !== undefined || reader.accountId === place.accountId)
  );
}
