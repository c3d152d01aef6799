import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import {
  assertDefined,
  type EnvironmentKey,
  getNextWakeMs,
  type NoteKind,
  reportWait,
  type ServiceArn,
  type TaskId,
  UserError,
} from '../../../base/common/index.ts';
import { describeInputs } from '../../backing/index.ts';
import {
  type ContainerDriver,
  type ContainerRuntimeState,
  type ContainerStepContext,
  type ContainerTask,
  type ContainerTaskEvent,
  createContainerProbe,
  createContainerRuntime,
  type DriverContext,
  resumeTasks,
  type StateIdentity,
  stepContainerRuntime,
  type TaskConfigurer,
} from '../../containers/index.ts';
import type { ExternalEvent } from '../../loop/inbox.ts';
import type { Controller } from '../../loop/loop.ts';
import { digestPreStartTasks } from '../../loop/pre-start-tasks.ts';
import { selectTaskImages } from '../../loop/task-images.ts';
import { bindToWorld, createLoadBalancerContext, type World } from '../../world/index.ts';
import type { ConnectOptions, RuntimeConnection } from '../backend.ts';
import { noteContainerSecrets } from './saved-output.ts';
import { supplyInputs } from './supply-inputs.ts';
import { createTaskObserver } from './task-observer.ts';
import { digestGivenSecrets, digestStackSecrets } from './task-secrets.ts';
import { createValueSource } from './values.ts';

type Effect = Parameters<ContainerStepContext['request']>[0];
type QueuedEffect = { readonly key: EnvironmentKey; readonly effect: Effect };

/** Returns the message of an error that an unavailable engine causes, or undefined for a defect. */
type OutageParser = (error: unknown) => string | undefined;

export function createDriverContext({
  world,
  worlds,
  stateDir,
  inbox,
  known,
  progress,
  selectStdout,
}: ConnectOptions): DriverContext {
  noteContainerSecrets(world, known);
  return {
    home: toStateIdentity(world, stateDir),
    values: createValueSource([world, ...worlds], known),
    emit: (key, news) => inbox.write({ type: 'task', place: key, news }),
    onLost: (why) => inbox.write({ type: 'engine-lost', why }),
    onDefect: (error) => inbox.write({ type: 'defect', error }),
    ...(progress.output === undefined ? {} : { onOutput: progress.output }),
    ...(selectStdout && { selectStdout }),
  };
}

/**
 * Adopts the tasks of earlier commands, and removes containers that no task owns, such as those of a
 * killed command. Closes the driver if that fails.
 */
export async function resumeWorld(
  options: ConnectOptions,
  driver: ContainerDriver,
  parseOutage: OutageParser,
  journaled: readonly string[] = [],
): Promise<RuntimeConnection> {
  const { world } = options;
  try {
    await driver.removeUnknown(listContainerTasks(world), journaled);
    const queued: QueuedEffect[] = [];
    for (const key of Object.keys(world.docker) as EnvironmentKey[]) {
      const context = createStepContext(world, key, (effect) => queued.push({ key, effect }));
      resumeTasks(context);
      await driver.adopt(
        key,
        Object.values(context.state.tasks).filter(({ phase }) => phase === 'up'),
      );
    }
    world.isCleanupPending = true;
    options.save(); // Also clears the journal.
    return createContainerConnection(
      driver,
      queued,
      () => removeUnneededBacking(options, () => driver.backing, parseOutage),
      createTaskConfigurer(options),
      (task) => {
        const preStartDigest = digestPreStartTasks(world, task, options.known.local);
        return {
          secretsDigest: digestGivenSecrets(world, options.known, task),
          stackSecretsDigest: digestStackSecrets(world, task.spec),
          ...(preStartDigest && { preStartDigest }),
        };
      },
    );
  } catch (error) {
    driver.close(); // Its open streams would keep the process alive.
    throw error;
  }
}

function createTaskConfigurer({ world, worlds, known, progress }: ConnectOptions): TaskConfigurer {
  const noted = new Set<string>();
  const note = (text: string, kind: NoteKind = 'setting'): void => {
    if (!noted.has(text)) progress.note?.(text, kind);
    noted.add(text);
  };
  return (spec, owner) => {
    const task = supplyInputs({ world, worlds, known, note }, spec, owner);
    const invented = known.invented && new Map(known.invented);
    const values = createValueSource([world, ...worlds], {
      ...known,
      ...(invented && { invented }),
    });
    for (const line of progress.note ? describeInputs({ world, values }, task) : [])
      note(line, 'detail');
    // The result names only the variables of services.
    for (const [name, { withheld }] of spec.owner === null ? Object.entries(task.local ?? {}) : [])
      if (withheld)
        progress.note?.(
          `Container ${name} does not get ${withheld.join(', ')}, which could reach a live system. To pass a value, use --secrets-file with a key of that name`,
        );
    return task;
  };
}

export async function removeUnneededBacking(
  { world, progress, save }: ConnectOptions,
  connect: () => ContainerDriver['backing'] | Promise<ContainerDriver['backing']>,
  parseOutage: OutageParser,
): Promise<void> {
  try {
    const remove = async () => (await connect()).removeUnneeded(listContainerTasks(world).size > 0);
    const problems = await reportWait(progress, 'the removal of unused containers', remove());
    for (const problem of problems)
      progress.note?.(`${problem}. The next deploy or delete tries again`);
    if (problems.length === 0) delete world.isCleanupPending;
    save();
  } catch (error) {
    const message = error instanceof UserError ? error.message : parseOutage(error);
    if (message === undefined) throw error;
    progress.note?.(
      `Unused containers and volumes remain until the next deploy or delete: ${message}`,
    );
  }
}

/** Returns the identity with which the world's containers are labeled. */
export function toStateIdentity({ home }: World, stateDir: string): StateIdentity {
  return { id: assertDefined(home, 'a container world has an ID'), folder: resolve(stateDir) };
}

export function createContainerConnection(
  driver: ContainerDriver,
  initial: readonly QueuedEffect[] = [],
  cleanUp?: () => Promise<void>,
  configure?: TaskConfigurer,
  digestInputs?: (
    task: ContainerTask,
  ) => Pick<ContainerTask, 'secretsDigest' | 'stackSecretsDigest' | 'preStartDigest'>,
): RuntimeConnection {
  let queued = [...initial];
  let lost: string | undefined;
  const { addFailure, ...tasks } = createTaskObserver(driver, createStepContext);
  const flush = (key: EnvironmentKey, { tasks }: ContainerRuntimeState) => {
    const due = queued.filter((entry) => entry.key === key);
    queued = queued.filter((entry) => entry.key !== key);
    for (const { effect } of due) {
      // The task may have stopped in the same instant in which it was queried.
      const isQuery = effect.type === 'check-target' || effect.type === 'look';
      if (isQuery && tasks[effect.task] === undefined) continue;
      const task = assertDefined(tasks[effect.task], 'an effect targets an active task');
      // A task that an earlier command left unfinished gets the values of this one.
      if (effect.type === 'prepare') Object.assign(task, digestInputs?.(task));
      driver.perform(key, effect, task);
    }
  };
  const monitor: Controller = {
    step(events) {
      for (const event of events) {
        if (event.type === 'defect') throw event.error;
        if (event.type === 'engine-lost') lost = event.why;
      }
    },
    nextDueMs: () => undefined,
    act: () => void driver.backing.sync(),
    hasExternalWork: () => true, // The engine can disappear at any time.
  };
  return {
    get lost() {
      return lost;
    },
    controllers: [monitor],
    tasks,
    attach(world, key) {
      const queue = (effect: Effect) => queued.push({ key, effect });
      const context = createStepContext(world, key, queue, addFailure);
      return {
        runtime: createContainerRuntime(context, configure),
        // This machine acts as the load balancer, so security groups do not apply.
        balancing: createLoadBalancerContext(world, key, { probe: createContainerProbe(context) }),
        controller: {
          step: (events) => stepContainerRuntime(context, selectTaskEvents(events, key)),
          nextDueMs: () => getNextWakeMs(context.state, world.nowMs),
          act: () => flush(key, context.state),
          // A running container can exit at any time.
          hasExternalWork: () => driver.isBusy() || Object.keys(context.state.tasks).length > 0,
        },
      };
    },
    hasQueuedWork: () => queued.length > 0,
    isBusy: () => driver.isBusy(),
    flush: () => driver.backing.sync({ observe: true }),
    async close() {
      await closeDriver(driver);
      if (lost === undefined) await cleanUp?.();
    },
  };
}

export function listContainerTasks({ docker }: World): ReadonlySet<TaskId> {
  return new Set(Object.values(docker).flatMap(({ tasks }) => Object.keys(tasks) as TaskId[]));
}

function selectTaskEvents(
  events: readonly ExternalEvent[],
  key: EnvironmentKey,
): ContainerTaskEvent[] {
  return events.flatMap((event) =>
    event.type === 'task' && event.place === key ? [event.news as ContainerTaskEvent] : [],
  );
}

export function createStepContext(
  world: World,
  key: EnvironmentKey,
  request: (effect: Effect) => void,
  onFailure?: ContainerStepContext['onFailure'],
): ContainerStepContext {
  const state = assertDefined(world.docker[key], 'the environment has runtime state');
  return bindToWorld(world, {
    state,
    request,
    ...(world.cluster && { runtimeName: 'Kubernetes' }),
    getStackOptions: (_: ServiceArn | null, spec: WorkloadSpec) =>
      selectTaskImages(world, state, spec),
    ...(onFailure && { onFailure }),
  });
}

const CLOSE_TIMEOUT_MS = 3_000;

const CLOSE_POLL_MS = 20;

/**
 * Waits for pending work so that the next command sees its result, but only briefly, because the
 * engine may not respond.
 */
export async function closeDriver(
  driver: Pick<ContainerDriver, 'close' | 'isBusy'>,
  limitMs = CLOSE_TIMEOUT_MS,
): Promise<void> {
  driver.close();
  const untilMs = performance.now() + limitMs;
  while (driver.isBusy() && performance.now() < untilMs) await sleep(CLOSE_POLL_MS);
}
