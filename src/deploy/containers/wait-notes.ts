import { setImmediate as macrotask } from 'node:timers/promises';
import { listGroupLoadBalancers } from '../../aws/elbv2/index.ts';
import type { TaskId } from '../../base/common/index.ts';
import {
  type EpochMs,
  findErrorLines,
  REMINDER_MS,
  SECOND_MS,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { buildListenerResults } from '../../output/result/index.ts';
import { getsRequests } from '../../runtime/containers/state.ts';
import {
  createLineWriter,
  findStackResource,
  getAccount,
  type World,
} from '../../runtime/world/index.ts';
import { listLocalSites, toSiteUrl } from '../outcomes/local-listeners.ts';
import { listStackServices, nameService } from '../outcomes/stack-services.ts';
import { createSlowStepNotes } from './slow-steps.ts';
import type { StackWaiter } from './stack-waiter.ts';
import { describeUnhealthy, getAllowedMs, readStartSigns } from './start-signs.ts';

/** Most servers refuse connections for a moment, until they listen. */
const SILENCE_MS = 5 * SECOND_MS;

export interface WaitNotes {
  /** Call this between the rounds of the event loop. */
  update(): void;
  /** Resolves when all notes so far have been printed. */
  finish(): Promise<void>;
}

/** Prints the local URLs that answer, and what is wrong with a task as soon as it shows. */
export function createWaitNotes({ world, stack, note, flush, isCutOff }: StackWaiter): WaitNotes {
  const printed = new Set<string>();
  const failing = new Set<string>();
  const pending: Promise<void>[] = [];
  const sinceMs = world.nowMs;
  const slowSteps = createSlowStepNotes({ world, stack, ...(note && { note }) });
  const selectNew = (texts: readonly string[]) =>
    texts.filter((text) => !printed.has(text) && printed.add(text));
  const printUrls = async (texts: readonly string[], ids: ReadonlySet<string>) => {
    await macrotask(); // The current instant is saved first.
    await flush(); // A proxy learns about a healthy target in the background.
    // A task of an earlier command can turn out to have stopped.
    const current = isCutOff() ? [] : describeUrls(world, stack, ids);
    for (const text of texts) {
      // The result has the other URLs.
      if (current.includes(text)) note?.(text, text === current[0] ? 'setting' : 'detail');
      else printed.delete(text);
    }
  };
  return {
    update() {
      const resources = listStackTree(world.engine, stack).flatMap((member) =>
        Object.values(member.resources),
      );
      const ids = new Set(resources.flatMap(({ physicalId }) => physicalId ?? []));
      const problems = [
        ...selectNew(describeUnhealthyTasks(world, stack, ids)),
        ...listProblems(world, stack, sinceMs, failing).flatMap(([key, text]) =>
          selectNew([key]).length > 0 ? text : [],
        ),
      ];
      for (const text of problems) note?.(text);
      slowSteps.update();
      if (problems.length > 0) slowSteps.postpone();
      const urls = isCutOff() ? [] : selectNew(describeUrls(world, stack, ids));
      if (urls.length === 0) return;
      const printing = printUrls(urls, ids);
      printing.catch(() => undefined); // `finish` reports the error.
      pending.push(printing);
    },
    finish: async () => void (await Promise.all(pending)),
  };
}

function describeUrls(world: World, stack: Stack, ids: ReadonlySet<string>): readonly string[] {
  const key = toEnvironmentKey(stack.place);
  const { loadBalancers = [], tasks = {} } = world.docker[key] ?? {};
  if (loadBalancers.length === 0 || !/^(CREATE|UPDATE)_(IN_PROGRESS|COMPLETE)/.test(stack.status))
    return [];
  const { balancing, other, ecs, apprunner } = getAccount(world, key);
  const isUp = ({ id }: { readonly id: TaskId }): boolean => tasks[id]?.phase === 'up';
  const own = Object.values(ecs.tasks).filter((task) => ids.has(task.service ?? '') && isUp(task));
  const groups = own.flatMap(({ id, health }) =>
    Object.keys(health?.targets ?? {}).filter((group) =>
      getsRequests(tasks[id], group, balancing.targets[group]?.[id]),
    ),
  );
  const serving = new Set([
    ...[...new Set(groups)].flatMap((group) => listGroupLoadBalancers(other, group)),
    ...own.flatMap(({ service, phase }) => (phase === 'counting' && service) || []),
    ...[...ids].filter((id) => {
      const { status, instances = [] } = apprunner?.services[id] ?? {};
      return status === 'RUNNING' && instances.some((one) => one.status === 'healthy' && isUp(one));
    }),
  ]);
  // A load balancer without targets in this stack answers once all services of the stack do.
  const services = listStackServices(world, stack);
  const isComplete =
    stack.operation === null &&
    services.length > 0 &&
    services.every(({ arn }) => serving.has(arn) || ecs.services[arn]?.desiredCount === 0);
  const answering = loadBalancers.filter(({ resources }) =>
    resources.some((id) => serving.has(id) || (isComplete && ids.has(id))),
  );
  const sites = listStackTree(world.engine, stack)
    .flatMap((member) => listLocalSites(world, member))
    .filter(({ proxies, error }) => !error && answering.some((one) => proxies.includes(one.key)));
  return [
    ...sites.map((site) => `${new URL(site.origin).host} answers at ${toSiteUrl(world, site).url}`),
    ...answering.flatMap((loadBalancer) =>
      (buildListenerResults([loadBalancer], {}).listeners ?? []).map(
        ({ port, url }) =>
          `${loadBalancer.noun ?? 'Load balancer'} ${nameResource(world, loadBalancer.resources[0]) ?? loadBalancer.name} answers at ${url} (port ${port} on AWS)`,
      ),
    ),
  ];
}

function describeUnhealthyTasks(
  world: World,
  stack: Stack,
  ids: ReadonlySet<string>,
): readonly string[] {
  const { tasks, services } = getAccount(world, toEnvironmentKey(stack.place)).ecs;
  return Object.values(tasks).flatMap((task) => {
    const { lateStart, phase, startedAtMs } = task;
    const service = task.service !== null && ids.has(task.service) && services[task.service];
    if (!service || phase !== 'running' || startedAtMs === null) return [];
    if (lateStart === undefined) return [];
    const seconds = Math.round(lateStart.allowedMs / SECOND_MS);
    return `A task of service ${nameResource(world, task.service) ?? service.name} is not healthy after ${seconds} s, when ECS would stop it. It keeps running for a while, to measure how long it needs`;
  });
}

/**
 * Returns each note with a key, which changes when the note is worth printing again. The result gets
 * those about checks too.
 *
 * @param failing - The tasks whose checks have had a note
 */
function listProblems(
  world: World,
  stack: Stack,
  sinceMs: EpochMs,
  failing: Set<string>,
): readonly (readonly [key: string, text: string])[] {
  const { tasks = {} } = world.docker[toEnvironmentKey(stack.place)] ?? {};
  const { ecs } = getAccount(world, toEnvironmentKey(stack.place));
  const reminder = Math.floor((world.nowMs - sinceMs) / REMINDER_MS);
  return listStackServices(world, stack).flatMap((service) =>
    Object.values(tasks).flatMap((task) => {
      const { spec, because, containers } = task;
      if (spec.owner !== service.arn || task.wasFoundStopped) return [];
      const name = nameService(service);
      if (because?.kind === 'essential-exited') {
        const { logTail: lines = [], isPreStart } = containers[because.container] ?? {};
        const exit = `${name}: ${isPreStart ? 'the preStart of ' : ''}container ${because.container} exited with code ${because.exitCode}`;
        const error = lines[findErrorLines(lines)[0] ?? lines.length - 1];
        return [[exit, error ? `${exit}: ${error.trim()}` : exit] as const];
      }
      // The latest probe can be older than the check that made the task healthy.
      const isStarting = because === null && ecs.tasks[spec.task]?.phase !== 'counting';
      const hasPassed = Object.values(task.probes ?? {}).every((probe) => probe.hasPassed);
      const isCurrent = isStarting || (because === null && hasPassed);
      const signs = isCurrent ? readStartSigns(task, world.nowMs) : undefined;
      // A task of the previous version says nothing about the one that has failed.
      if (!signs?.failing && because === null && failing.delete(spec.task))
        createLineWriter(world, spec, 'check')(undefined);
      if (!signs?.failing || (!signs.failing.cause && signs.ageMs < SILENCE_MS)) return [];
      const { summary, cause } = signs.failing;
      failing.add(spec.task);
      const line = cause ? `${summary} (likely cause: ${cause})` : summary;
      createLineWriter(
        world,
        spec,
        'check',
      )({ text: line, quote: cause ?? summary, isFailure: true });
      const text = `${name}: ${describeUnhealthy(signs, getAllowedMs(world, service, task))}`;
      return [[`${service.arn} ${signs.failing.summary} ${reminder}`, text] as const];
    }),
  );
}

function nameResource(world: World, id: string | null | undefined): string | undefined {
  const found = findStackResource(world, ({ physicalId }) => physicalId === id);
  return found && nameService({ stack: found.stack, logicalId: found.resource.logicalId });
}
