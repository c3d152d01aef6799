import { listHandovers, listReleases } from '../../../../deploy/planning/handovers.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import {
  findEarlierCommand,
  findMentionedOrder,
  isListedBefore,
} from '../../../../input/discovery/index.ts';
import { listWithDependencies } from '../../../stacks/index.ts';
import { addDependencies, findTemplate, type GroupFiles, type Stacks } from './group-run.ts';

/** One stack is deployed before another. */
export interface Precedence {
  readonly first: string;
  readonly second: string;
  /** Set if the order is a guess on which a handover depends. A clause that says why. */
  readonly doubt?: string;
}

/**
 * Imports and the configuration come first, then the commands, and then a file that is not read.
 * If none of them decides, a stack that gives up a value precedes the one that takes it. The
 * handover that would close a cycle gets no order, so its conflict is an error.
 */
export function orderStacks(stacks: Stacks, group: GroupFiles): readonly Precedence[] {
  const changed = stacks.filter(group.isChanged);
  const handovers = changed.length > 1 ? listHandovers(changed, group.before ?? []) : [];
  // Independent stacks are simulated at the same time, so a later one could provide an attachment.
  const late = changed
    .filter(({ isAttached }) => isAttached)
    .flatMap((later) => changed.flatMap((one) => findStatedOrder(one, later, group) ?? []));
  const stated = handovers.flatMap(
    ({ giver, taker }) => findHandoverOrder(giver, taker, group) ?? [],
  );
  const open = handovers.map(({ giver, taker }) => ({
    first: giver.stackName,
    second: taker.stackName,
    doubt: 'The files leave the order open',
  }));
  const order: Precedence[] = [];
  let ordered = stacks;
  for (const next of [...late, ...stated, ...open]) {
    const pair = ordered.filter(({ stackName }) => [next.first, next.second].includes(stackName));
    if (pair.some((one) => pair.every((other) => addDependencies([one], ordered).includes(other))))
      continue;
    order.push(next);
    ordered = applyOrder(ordered, [next]);
  }
  return order;
}

/** An import that is removed with its export no longer orders the two stacks. */
export function omitReleasedLinks(stacks: Stacks, group: GroupFiles): Stacks {
  const listFormer = ({ stackName }: LinkedTarget): readonly string[] =>
    group.project.stacks.find(({ name }) => name === stackName)?.formerDependencies ?? [];
  if (!stacks.some((one) => listFormer(one)[0])) return stacks;
  const releases = listReleases(stacks.filter(group.isChanged), group.before ?? []);
  return stacks.map((stack) => {
    const released = listFormer(stack).filter((name) =>
      releases.some(({ giver, taker }) => giver === stack && taker.stackName === name),
    );
    const dependsOn = stack.dependsOn?.filter((name) => !released.includes(name)) ?? [];
    return released[0] ? { ...stack, dependsOn } : stack;
  });
}

export function applyOrder(stacks: Stacks, order: readonly Precedence[]): Stacks {
  const linked = stacks.map((stack) => {
    const added = order.flatMap(({ first, second }) => (second === stack.stackName ? first : []));
    return added[0] ? { ...stack, dependsOn: [...(stack.dependsOn ?? []), ...added] } : stack;
  });
  return order.length > 0 ? listWithDependencies(linked, []) : stacks;
}

function findHandoverOrder(
  giver: LinkedTarget,
  taker: LinkedTarget,
  group: GroupFiles,
): Precedence | undefined {
  const stated = findStatedOrder(giver, taker, group) ?? findStatedOrder(taker, giver, group);
  if (stated) return stated;
  const right = { first: giver.stackName, second: taker.stackName };
  const wrong = { first: taker.stackName, second: giver.stackName };
  if (findStatedOrder(taker, giver, group, isListedBefore)) return wrong;
  if (findStatedOrder(giver, taker, group, isListedBefore))
    return { ...right, doubt: 'The commands can run in another order than they are listed' };
  const templates = [findTemplate(group, giver), findTemplate(group, taker)] as const;
  const { file, first } = findMentionedOrder(group.files, templates) ?? {};
  if (file === undefined || templates[0] === templates[1]) return undefined;
  return first === templates[0] ? { ...right, doubt: `${file} is not read` } : wrong;
}

function findStatedOrder(
  first: LinkedTarget,
  second: LinkedTarget,
  { project, files }: GroupFiles,
  isEarlier: typeof findEarlierCommand | typeof isListedBefore = findEarlierCommand,
): Precedence | undefined {
  const [a, b] = [first, second].map(({ stackName }) =>
    project.stacks.find(({ name }) => name === stackName),
  );
  return a && b && a !== b && isEarlier(files, a, b)
    ? { first: a.name, second: b.name }
    : undefined;
}
