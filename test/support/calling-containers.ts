import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { DEFAULT_ACCOUNT, type EpochMs, virtualClock } from '../../src/base/common/index.ts';
import type { DeployRequest } from '../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import type { Backend } from '../../src/runtime/backends/backend.ts';
import {
  createDriverContext,
  resumeWorld,
} from '../../src/runtime/backends/containers/connection.ts';
import { createContainerTraits } from '../../src/runtime/backends/containers/traits.ts';
import { simulationBackend } from '../../src/runtime/backends/simulation/backend.ts';
import type { ObservedRequest } from '../../src/runtime/backing/aws/observer.ts';
import { listEmulatedResources } from '../../src/runtime/backing/aws/resources.ts';
import { assignCalls } from '../../src/runtime/backing/aws/task-calls.ts';
import type { BackingContext } from '../../src/runtime/backing/context.ts';
import type { ContainerDriver, ContainerTaskEvent } from '../../src/runtime/containers/index.ts';
import { createTempDir } from './command.ts';

/** A request in which `name` may be `@<kind>`, for the deployment's resource of that kind. */
export type ScriptedRequest = Omit<ObservedRequest, 'ageMs' | 'region' | 'task'>;

/** App Runner's default port. */
const BINDING = { bindIP: '127.0.0.1', containerPort: 8080, hostPort: 49_152, protocol: 'tcp' };

/** Deploys, in virtual time, containers that all keep running and make the same AWS requests. */
export async function deployCallers(
  t: TestContext,
  source: string | Pick<DeployRequest, 'target'>,
  requests: readonly ScriptedRequest[],
) {
  let nowMs = Date.UTC(2026, 0, 1) as EpochMs;
  const pending: (() => void)[] = [];
  const open: Backend['open'] = (options) => {
    const { world } = options;
    const { emit, values } = createDriverContext(options);
    const perform: ContainerDriver['perform'] = (env, effect) => {
      const event = { task: effect.task, ...respond(effect) } as ContainerTaskEvent;
      pending.push(() => emit(env, event));
    };
    const observe = () => {
      const resources = listEmulatedResources([world], DEFAULT_ACCOUNT);
      const tasks = Object.values(world.docker).flatMap((state) => Object.keys(state.tasks));
      const observed = requests.flatMap(({ name, ...request }) => {
        const known = resources.find(({ kind }) => `@${kind}` === name)?.name ?? name ?? '';
        return tasks.map((task) => ({
          ...request,
          name: known,
          task,
          region: 'us-east-1',
          ageMs: 0,
        }));
      });
      const context = { world, worlds: [world], values } as BackingContext;
      // The emulator has every value that is requested.
      const createClient = () => ({ callJson: async () => ({ Parameter: {}, Parameters: [{}] }) });
      return assignCalls(
        context,
        { accountId: DEFAULT_ACCOUNT, resources, createClient },
        observed,
      );
    };
    const done = async () => undefined;
    const backing = {
      sync: (final?: object) => (final ? observe() : done()),
      removeUnneeded: async () => [],
    };
    const driver = { backing, perform, adopt: done, removeUnknown: done, close: done };
    return resumeWorld(options, { ...driver, isBusy: () => false }, () => undefined);
  };
  const workspace = createWorkspace({
    backends: [simulationBackend, { ...createContainerTraits('docker'), open }],
    clock: {
      now: () => nowMs,
      simulated: virtualClock,
      realTime: {
        async advance({ dueMs = nowMs }) {
          if (pending.length === 0) nowMs = Math.max(nowMs, dueMs) as EpochMs;
          for (const send of pending.splice(0)) send();
          return nowMs;
        },
      },
    },
  });
  const target = join(createTempDir(t), 'web.yml');
  if (typeof source === 'string') writeFileSync(target, source);
  const request = typeof source === 'string' ? { target } : source;
  return (await runDeploy(workspace, { ...request, runtime: 'docker', predict: true })).result;
}

function respond(effect: Parameters<ContainerDriver['perform']>[1]): object {
  switch (effect.type) {
    case 'prepare':
      return { type: 'prepared', assumed: [] };
    case 'start-container':
      return { type: 'container-started', container: effect.container, bindings: [BINDING] };
    case 'end':
      return { type: 'task-gone', stopped: {} };
    case 'look':
      return { type: 'liveness-checked' };
    case 'check-target': {
      const { check, askedAtMs } = effect;
      return {
        type: 'target-answered',
        targetGroup: check.targetGroup,
        answer: { type: 'answers' },
        askedAtMs,
      };
    }
  }
}
