import { setTimeout as sleep } from 'node:timers/promises';
import { listDiscoveryNames, type TaskName } from '../../../aws/ecs/index.ts';
import type { EnvironmentKey } from '../../../base/common/index.ts';
import { isEcsServiceType } from '../../../base/common/index.ts';
import {
  BackingError,
  type BackingService,
  type ContainerTask,
  HAPROXY_IMAGE,
  mergeTaskAdditions,
  type NameRelay,
  type TaskAdditions,
} from '../../containers/index.ts';
import { createEcsContext, type World } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { listNames } from '../workloads.ts';
import { createRelayUpdater, type RelayUse, toRelayKey } from './relays.ts';

/** The time for a stack to create the services and rules that do not wait for a task's service. */
const CONCURRENT_RESOURCES_MS = 400;

/**
 * Resolves Cloud Map names with network aliases and Service Connect names with relays. A name that
 * a task is not allowed to reach points to a relay that refuses it.
 */
export function createNameService(backing: BackingContext): BackingService {
  const { world, progress } = backing;
  const updateRelay = createRelayUpdater(backing);
  const listRelayedNames = ({ spec }: ContainerTask, env: EnvironmentKey) => {
    return listNames(world, createEcsContext(world, env), spec, backing.values).filter(
      ({ namespace, isBlocked }) => namespace !== undefined || isBlocked,
    );
  };
  const addRelay = async (task: ContainerTask, env: EnvironmentKey, name: TaskName) => {
    const { host, namespace, isBlocked: isGuarded } = name;
    const relay: NameRelay = { host, isGuarded, ...(namespace && { namespace }) };
    const { clients = [] } = listRelayUses(world).get(toRelayKey(env, relay)) ?? {};
    try {
      const address = await updateRelay({ env, relay, clients: [...clients, task] });
      return describeRelay(name, relay, address);
    } catch (error) {
      if (!(error instanceof BackingError)) throw error;
      return describeMissingRelay(name, error.message);
    }
  };
  const reported = new Set<string>();
  return {
    async prepareTask(task, env, signal) {
      const context = createEcsContext(world, env);
      const { task: id, owner, networkMode } = task.spec;
      if (networkMode === 'none' || networkMode === 'host') return {};
      const aliases = listDiscoveryNames(context, id);
      const usesConnect =
        owner && context.state.services[owner]?.request['serviceConnectConfiguration'];
      if ((usesConnect || listRelayedNames(task, env).length > 0) && mayCreateMore(world))
        await sleep(CONCURRENT_RESOURCES_MS, undefined, { signal });
      const relays = listRelayedNames(task, env).map((name) => addRelay(task, env, name));
      return mergeTaskAdditions([{ aliases }, ...(await Promise.all(relays))]);
    },
    async sync() {
      const updates = [...listRelayUses(world)].map(([key, use]) =>
        updateRelay(use).catch((error) => {
          if (!(error instanceof BackingError)) throw error;
          if (!reported.has(key))
            progress.note?.(`The proxy for ${use.relay.host} was not updated: ${error.message}`);
          reported.add(key);
        }),
      );
      await Promise.all(updates);
    },
    listNeeded: () => [...listRelayUses(world).keys()],
  };
}

/** Returns false once every operation only waits for services, which take longer than that. */
function mayCreateMore({ engine }: World): boolean {
  return Object.values(engine.stacks).some(({ operation, resources }) => {
    const isWaiting = (id: string): boolean =>
      isEcsServiceType(resources[id]?.type ?? '') &&
      resources[id]?.status === 'CREATE_IN_PROGRESS' &&
      !!resources[id].physicalId;
    return (
      operation && (operation.ready.length > 0 || !Object.keys(operation.inFlight).every(isWaiting))
    );
  });
}

function listRelayUses({ docker }: World): ReadonlyMap<string, RelayUse> {
  const uses = new Map<string, RelayUse>();
  for (const env of Object.keys(docker) as EnvironmentKey[]) {
    for (const task of Object.values(docker[env]?.tasks ?? {})) {
      for (const relay of task.dependencies?.relays ?? []) {
        const key = toRelayKey(env, relay);
        uses.set(key, { env, relay, clients: [...(uses.get(key)?.clients ?? []), task] });
      }
    }
  }
  return uses;
}

function describeRelay(name: TaskName, relay: NameRelay, address: string): TaskAdditions {
  const { host, isBlocked, isReferenced } = name;
  const assumption = `Services that the template's network rules keep from ${host} do not need it`;
  return {
    hosts: [{ hostname: host, address }],
    relays: [relay],
    provided: [host],
    assumed: isBlocked && !isReferenced ? [assumption] : [],
  };
}

/** An image can use a Service Connect name that the task definition does not mention. */
function describeMissingRelay(name: TaskName, reason: string): TaskAdditions {
  const { host, namespace, isBlocked, isOwn } = name;
  if (namespace === undefined)
    return { assumed: [`Connections to ${host} are not blocked locally: ${reason}`] };
  if (isBlocked) return {};
  const hint = `Pull ${HAPROXY_IMAGE}, or replace it with --image ${HAPROXY_IMAGE}=<image>.`;
  return {
    assumed: [`Service Connect name ${host} does not resolve locally: ${reason}`],
    unavailable: isOwn ? [] : [{ name: `Service Connect name ${host}`, reason, hint }],
  };
}
