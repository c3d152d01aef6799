import { findInstanceTasks } from '../../../aws/apprunner/index.ts';
import {
  type AccountReader,
  describeServiceTasks,
  describeTaskView,
  findTaskViews,
} from '../../../aws/ecs/index.ts';
import { extractName, type JsonObject, parseEnvironmentKey } from '../../../base/common/index.ts';
import type { TaskView } from '../../../base/events/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { listLiveStacks, type StateReader } from '../../../deploy/workspace/reader.ts';
import { listAllStacks, type World } from '../../../runtime/world/index.ts';
import { listSavedServices } from './saved-services.ts';
import { nameResource } from './stack-names.ts';
import type { ListedTask, Names, ServiceSubject } from './subject.ts';

/** A service without the names that its stack gives it. */
type Service = Pick<ServiceSubject, 'arn' | 'world' | 'listTasks' | 'describeTasks'> & {
  /** The service's own name first. */
  readonly names: readonly string[];
  readonly taskDefinitions: readonly string[];
};

const NO_NAMES: Names = { names: [], paths: [] };

/** Lists the services that exist, then those that the last rollback of a stack deleted. */
export function listServiceSubjects(reader: StateReader): readonly ServiceSubject[] {
  const stacks = listLiveStacks(reader);
  const owners = new Map(
    stacks.flatMap((stack) =>
      Object.values(stack.resources).map(
        ({ physicalId, logicalId }) => [physicalId, { stack, logicalId }] as const,
      ),
    ),
  );
  const nameOwned = (physicalId: string) => {
    const owner = owners.get(physicalId);
    return owner && nameResource(stacks, owner.stack, owner.logicalId);
  };
  const existing = listExisting(reader).map(({ taskDefinitions, ...service }): ServiceSubject => {
    const { stack } = owners.get(service.arn) ?? {};
    const [name = service.arn] = service.names;
    const own = nameOwned(service.arn) ?? { ...NO_NAMES, label: name, fullName: service.arn };
    const definitions = taskDefinitions.map((arn) => {
      const { names, paths } = nameOwned(arn) ?? NO_NAMES;
      const revision = extractName(arn);
      return { names: [arn, revision, revision.replace(/:\d+$/, ''), ...names], paths };
    });
    return {
      ...service,
      ...own,
      kind: 'service',
      serviceName: name,
      names: [...own.names, ...service.names, service.arn],
      related: {
        names: definitions.flatMap(({ names }) => names),
        paths: definitions.flatMap(({ paths }) => paths),
      },
      stackId: stack?.stackId,
      rootId: stack?.rootId ?? stack?.stackId,
    };
  });
  const deleted = stacks
    .filter(({ parentId }) => parentId === undefined)
    .flatMap((root) => listRolledBack(reader, root))
    .filter(({ arn }) => !existing.some((one) => one.arn === arn));
  // A replacement that was rolled back has the names of the service that it was to replace.
  const merged = existing.map((service) =>
    deleted.filter((one) => one.fullName === service.fullName).reduce(addTasks, service),
  );
  return [
    ...merged,
    ...deleted.filter((one) => !existing.some((other) => other.fullName === one.fullName)),
  ];
}

function addTasks(service: ServiceSubject, other: ServiceSubject): ServiceSubject {
  return {
    ...service,
    names: [...service.names, ...other.names],
    listTasks: () => [...service.listTasks(), ...other.listTasks()],
    describeTasks: () => [...other.describeTasks(), ...service.describeTasks()],
  };
}

function listAccounts({ worlds, environments }: StateReader) {
  return environments.flatMap((key) =>
    worlds.flatMap((world) => {
      const account = world.accounts[key];
      if (account === undefined) return [];
      const ecs: AccountReader = { state: account.ecs, place: parseEnvironmentKey(key) };
      return [{ world, ecs, apprunner: account.apprunner }];
    }),
  );
}

function listExisting(reader: StateReader): readonly Service[] {
  const accounts = listAccounts(reader);
  const ecsServices = accounts.flatMap(({ world, ecs }) =>
    Object.values(ecs.state.services)
      .filter(({ status }) => status !== 'INACTIVE')
      .map(({ arn, name, cluster, deployments, lastFailed }) => ({
        arn,
        world,
        names: [name, `${cluster}/${name}`],
        taskDefinitions: [...deployments, ...(lastFailed ? [lastFailed] : [])].map(
          ({ revision }) => revision.taskDefinition,
        ),
        listTasks: () => findTaskViews(ecs, arn)?.tasks ?? [],
        describeTasks: () => describeServiceTasks(ecs, arn) ?? [],
      })),
  );
  const appRunnerServices = accounts.flatMap(({ world, apprunner }) =>
    Object.values(apprunner?.services ?? {})
      .filter(({ status }) => status !== 'DELETED')
      .map(({ arn, name, url }) => {
        const listTasks = () => findInstanceTasks(apprunner, arn)?.tasks ?? [];
        const describeTasks = () => listTasks().map(describeListedTask);
        return { arn, world, names: [name, url], taskDefinitions: [], listTasks, describeTasks };
      }),
  );
  return [...ecsServices, ...appRunnerServices];
}

function listRolledBack(reader: StateReader, root: Stack): readonly ServiceSubject[] {
  const stacks = listAllStacks(reader.worlds);
  const world = reader.worlds.find(({ engine }) => root.stackId in engine.stacks);
  if (world === undefined) return [];
  return listSavedServices(reader, root).map(({ arn, name, event, constructPath, tasks }) => {
    const stack = stacks.find(({ stackId }) => stackId === event.stackId) ?? root;
    const own = nameResource(stacks, stack, event.logicalId, constructPath);
    return {
      ...toUnownedService(world, arn, tasks),
      ...own,
      names: [...own.names, name, arn],
      stackId: event.stackId,
      rootId: root.stackId,
    };
  });
}

/** Finds what no subject lists: a task that RunTask started, or a deleted App Runner service. */
export function findUnlisted(reader: StateReader, name: string) {
  for (const { world, ecs, apprunner } of listAccounts(reader)) {
    const found = findTaskViews(ecs, name) ?? findInstanceTasks(apprunner, name);
    if (found !== undefined)
      return { isService: found.isService, subject: toUnownedService(world, name, found.tasks) };
  }
  return undefined;
}

function toUnownedService(world: World, arn: string, tasks: readonly ListedTask[]): ServiceSubject {
  return {
    ...NO_NAMES,
    kind: 'service',
    arn,
    label: arn,
    fullName: arn,
    world,
    stackId: undefined,
    rootId: undefined,
    related: NO_NAMES,
    listTasks: () => tasks,
    describeTasks: () => tasks.toReversed().map(describeListedTask),
  };
}

function isEcsTask(task: ListedTask): task is TaskView {
  return task.createdAtMs !== undefined;
}

function describeListedTask(task: ListedTask): JsonObject {
  if (isEcsTask(task)) return describeTaskView(task);
  const { taskArn, lastStatus, containers } = task;
  return {
    taskArn,
    lastStatus,
    containers: containers.map(
      ({
        logTail,
        portsWithoutLoopback,
        openPorts,
        silentPort,
        protocolMismatch,
        networkBindings = [],
        ...container
      }) => ({
        ...container,
        networkBindings: networkBindings.map((binding) => ({ ...binding })),
      }),
    ),
  };
}
