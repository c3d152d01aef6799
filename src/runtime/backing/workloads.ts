/** Answers questions about a Docker task, which is an ECS task or an App Runner instance. */

import { findInstanceConnections, findInstanceRole } from '../../aws/apprunner/index.ts';
import {
  type EcsContext,
  findContainerConnections,
  findTaskConnections,
  indexEndpoints,
  listReferencedNames,
  listTaskNames,
  type TaskConnection,
  type TaskName,
} from '../../aws/ecs/index.ts';
import type {
  ContainerDefinition,
  WorkloadOwner,
  WorkloadSpec,
} from '../../aws/task-runtime/index.ts';
import {
  type EnvironmentKey,
  formatArn,
  parseEnvironmentKey,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { SecretResolver, UnresolvedSecret } from '../containers/index.ts';
import type { World } from '../world/index.ts';

/** Such a workload has no ECS task metadata. */
export function isAppRunnerInstance({ owner }: WorkloadSpec): boolean {
  return owner?.split(':')[2] === 'apprunner';
}

function getAppRunnerState({ accounts }: World, { env }: EcsContext) {
  return accounts[toEnvironmentKey(env)]?.apprunner;
}

export function findAppRunnerRole(
  world: World,
  ecs: EcsContext,
  { task }: WorkloadSpec,
): string | undefined {
  return findInstanceRole(getAppRunnerState(world, ecs), task);
}

/** @param values - Adds the databases and caches in the values that only this machine gives the task */
export function listConnections(
  world: World,
  ecs: EcsContext,
  spec: WorkloadSpec,
  values?: SecretResolver,
): readonly TaskConnection[] {
  const stated =
    findInstanceConnections(getAppRunnerState(world, ecs), ecs, spec.task) ??
    findTaskConnections(ecs, spec.task);
  const local = values ? listLocalConnections(world, ecs, spec, values) : [];
  const toKey = ({ container, endpoint }: TaskConnection): string =>
    `${container} ${endpoint.host}`;
  const seen = new Set(stated.map(toKey));
  return [...stated, ...local.filter((one) => !seen.has(toKey(one)) && seen.add(toKey(one)))];
}

function listLocalConnections(
  world: World,
  ecs: EcsContext,
  spec: WorkloadSpec,
  values: SecretResolver,
): readonly TaskConnection[] {
  const reveal = createRevealer(values, spec);
  // An application can read a given value through an SDK.
  const readable = (spec.hasCredentials ? (values.givenKeys ?? []) : []).map((name) => ({
    name,
    value: asText(values.secret(getHolder(spec), name)) ?? '',
  }));
  return spec.containers
    .map((definition) => ({
      ...definition,
      environment: [...revealVariables(values, spec, definition), ...readable],
      secrets: [],
      command: definition.command.map((word) => reveal(word) ?? ''),
    }))
    .flatMap(
      (container) =>
        findInstanceConnections(getAppRunnerState(world, ecs), ecs, spec.task, container) ??
        findContainerConnections(ecs, spec.task, container),
    )
    .filter(({ endpoint }) => endpoint.kind === 'database' || endpoint.kind === 'cache');
}

export function listNames(
  world: World,
  ecs: EcsContext,
  spec: WorkloadSpec,
  values: SecretResolver,
  index = indexEndpoints(ecs),
): readonly TaskName[] {
  if (isAppRunnerInstance(spec))
    return listReferencedNames(listConnections(world, ecs, spec, values));
  const stated = listTaskNames(ecs, index, spec.task);
  const local = listReferencedNames(listLocalConnections(world, ecs, spec, values));
  return [...stated, ...local.filter(({ host }) => stated.every((one) => one.host !== host))];
}

/** Returns the variables and secrets of a container whose values are known. They must never be reported. */
export function revealVariables(
  values: SecretResolver,
  spec: WorkloadSpec,
  { environment, secrets }: ContainerDefinition,
): readonly { readonly name: string; readonly value: string }[] {
  const holder = getHolder(spec);
  return [
    ...environment.map(({ name, value }) => ({ name, value: values.reveal(holder, value) })),
    ...secrets.map(({ name, valueFrom }) => ({ name, value: values.secret(holder, valueFrom) })),
  ].flatMap(({ name, value }) => (typeof value === 'string' ? { name, value } : []));
}

/** Its result is undefined if a value is unknown, such as a NoEcho parameter of an earlier command. */
export function createRevealer(
  values: SecretResolver,
  spec: WorkloadSpec,
): (text: string) => string | undefined {
  return (text) => asText(values.reveal(getHolder(spec), text));
}

/** Like `createRevealer`, for a value that no task has. */
export function createAccountRevealer(
  values: SecretResolver,
  env: EnvironmentKey,
): (text: string) => string | undefined {
  const holder = formatArn('ecs', parseEnvironmentKey(env), 'service/') as WorkloadOwner;
  return (text) => asText(values.reveal(holder, text));
}

/** The owner only selects the account, which a task definition's ARN does as well. */
function getHolder({ owner, taskDefinition }: WorkloadSpec): WorkloadOwner {
  return owner ?? (taskDefinition as string as WorkloadOwner);
}

function asText(value: string | UnresolvedSecret): string | undefined {
  return typeof value === 'string' ? value : undefined;
}
