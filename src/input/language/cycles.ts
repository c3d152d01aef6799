import { getAtPath, isObject, type JsonValue, type LogicalId } from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import { toTemplateError } from './errors.ts';
import { sortByJavaHash } from './hash-order.ts';
import { descend, flattenPath, type LinkedPath } from './linked-path.ts';

/** Reports all resources in cycles and traces one cycle in the hint (CloudFormation rule T31). */
export function validateNoCycles(
  template: Template,
  resources: readonly ResourceDependencies[],
): void {
  const byName = new Map(resources.map((resource) => [resource.logicalId, resource]));
  const cyclic = findCyclicResources(byName);
  const first = resources.find(({ logicalId }) => cyclic.has(logicalId));
  if (first === undefined) return;
  const names = resources.map(({ logicalId }) => logicalId).filter((name) => cyclic.has(name));
  const cycle = findShortestCycle(first, byName);
  const message = `Circular dependency between resources: [${sortByJavaHash(names).join(', ')}]`;
  const steps = cycle.map(({ from, to, at }) => {
    const { line } = template.locate(flattenPath(at));
    return `${from} depends on ${to} (${formatPropertyPath(template, at)}, line ${line})`;
  });
  const at = descend(undefined, 'Resources', first.logicalId);
  throw toTemplateError(
    template,
    message,
    at,
    `${steps.join('; ')}. Remove one of these references.`,
  );
}

/** A resource's dependencies, with the path of each reference. */
export interface ResourceDependencies {
  readonly logicalId: LogicalId;
  readonly dependencies: ReadonlyMap<LogicalId, LinkedPath>;
  readonly selfReference?: LinkedPath;
}

type Resources = ReadonlyMap<string, ResourceDependencies>;

function getEdges(resource: ResourceDependencies): ReadonlyMap<string, LinkedPath> {
  const { selfReference, dependencies, logicalId } = resource;
  if (selfReference === undefined) return dependencies;
  return new Map([...dependencies, [logicalId, selfReference]]);
}

/** Finds cycles as the strongly connected components of the dependency graph. */
function findCyclicResources(resources: Resources): ReadonlySet<string> {
  const state: TarjanState = { index: new Map(), low: new Map(), stack: [], found: new Set() };
  for (const name of resources.keys()) {
    if (!state.index.has(name)) findComponents(name, resources, state);
  }
  return state.found;
}

/** Tarjan's algorithm runs iteratively because dependency chains can be long. */
interface TarjanState {
  readonly index: Map<string, number>;
  readonly low: Map<string, number>;
  readonly stack: string[];
  readonly found: Set<string>;
}

function findComponents(root: string, resources: Resources, state: TarjanState): void {
  const onStack = new Set<string>();
  const frames = [enterNode(root, resources, state, onStack)];
  for (let frame = frames.at(-1); frame !== undefined; frame = frames.at(-1)) {
    const next = frame.targets.next();
    if (next.done === true) {
      frames.pop();
      leaveNode(frame.name, resources, state, onStack);
      const parent = frames.at(-1);
      if (parent !== undefined) updateLowLink(state, parent.name, state.low.get(frame.name));
    } else if (!state.index.has(next.value)) {
      frames.push(enterNode(next.value, resources, state, onStack));
    } else if (onStack.has(next.value)) {
      updateLowLink(state, frame.name, state.index.get(next.value));
    }
  }
}

interface Frame {
  readonly name: string;
  readonly targets: Iterator<string, undefined>;
}

function enterNode(
  name: string,
  resources: Resources,
  state: TarjanState,
  onStack: Set<string>,
): Frame {
  state.low.set(name, state.index.size);
  state.index.set(name, state.index.size);
  state.stack.push(name);
  onStack.add(name);
  const resource = resources.get(name);
  return { name, targets: (resource === undefined ? [] : [...getEdges(resource).keys()]).values() };
}

function updateLowLink(state: TarjanState, name: string, to: number | undefined): void {
  const low = state.low.get(name);
  if (to !== undefined && low !== undefined && to < low) state.low.set(name, to);
}

function leaveNode(
  name: string,
  resources: Resources,
  state: TarjanState,
  onStack: Set<string>,
): void {
  if (state.low.get(name) !== state.index.get(name)) return;
  const component = state.stack.splice(state.stack.lastIndexOf(name));
  for (const member of component) onStack.delete(member);
  const hasSelfReference = resources.get(name)?.selfReference !== undefined;
  if (component.length > 1 || hasSelfReference)
    for (const member of component) state.found.add(member);
}

interface Edge {
  readonly from: string;
  readonly to: string;
  readonly at: LinkedPath;
}

/** Uses breadth-first search. */
function findShortestCycle(start: ResourceDependencies, resources: Resources): readonly Edge[] {
  const goal = start.logicalId;
  const paths = new Map<string, readonly Edge[]>([[goal, []]]);
  const queue = [start];
  for (const resource of queue) {
    const from = resource.logicalId;
    const path = paths.get(from) ?? [];
    for (const [to, at] of getEdges(resource)) {
      if (to === goal) return [...path, { from, to, at }];
      const next = resources.get(to);
      if (next === undefined || paths.has(to)) continue;
      paths.set(to, [...path, { from, to, at }]);
      queue.push(next);
    }
  }
  return [];
}

/** Includes the names of list items, as in `ContainerDefinitions[0 web].Image`. */
function formatPropertyPath({ body }: Template, at: LinkedPath): string {
  const path = flattenPath(at).filter((step) => step !== 'Ref' && !String(step).startsWith('Fn::'));
  let value: JsonValue | undefined = body;
  let text = '';
  path.forEach((step, index) => {
    value = getAtPath(value, [step]);
    if (index < 2 || (index === 2 && step === 'Properties')) return;
    if (typeof step === 'string') text += `${text === '' ? '' : '.'}${step}`;
    else text += `[${step}${formatItemName(value)}]`;
  });
  return text;
}

function formatItemName(value: JsonValue | undefined): string {
  const name = isObject(value) ? (value['Name'] ?? value['Key']) : undefined;
  return typeof name === 'string' ? ` ${name}` : '';
}
