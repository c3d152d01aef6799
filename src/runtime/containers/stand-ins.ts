// Lists what a task gets here in place of what it gets on AWS.

import type { ContainerDefinition } from '../../aws/task-runtime/index.ts';
import { listEmptyDatabases } from './empty-databases.ts';
import type {
  ContainerRuntimeState,
  ContainerTask,
  TaskStandIn,
  UnavailableDependency,
} from './state.ts';

/** Lists the stand-ins of the latest task with the latest images of a service, even if it has stopped. */
export function listStandIns(
  state: ContainerRuntimeState,
  service: string,
): readonly TaskStandIn[] {
  return state.standIns?.[service] ?? [];
}

export function recordStandIns(state: ContainerRuntimeState, task: ContainerTask): void {
  const { spec, dependencies, local } = task;
  // A task that returns to the previous images must not hide what the failed ones lacked.
  if (spec.owner === null || dependencies === undefined || task.owner.kept) return;
  const databases = listEmptyDatabases(task);
  const all = spec.containers.flatMap((definition) => {
    const { name: container } = definition;
    return [
      ...toStandIns(dependencies.unavailable, definition),
      ...databases.map((name) => ({ kind: 'database', name, container }) as const),
    ];
  });
  state.standIns = { ...state.standIns, [spec.owner]: all };
  const omitted = Object.entries(local ?? {}).flatMap(
    ([container, { key, omittedVariables = [], withheld = [] }]) => {
      const names = [...withheld, ...omittedVariables];
      return names[0] ? { container, key, names } : [];
    },
  );
  if (omitted.length > 0 || state.omittedVariables?.[spec.owner])
    state.omittedVariables = { ...state.omittedVariables, [spec.owner]: omitted };
}

/** Returns those that concern a container, one for each variable that leads to them. */
export function toStandIns(
  dependencies: readonly UnavailableDependency[],
  { name: container, environment, secrets }: ContainerDefinition,
): readonly TaskStandIn[] {
  const own = dependencies.filter((one) => (one.container ?? container) === container);
  return own.flatMap((dependency): readonly TaskStandIn[] => {
    const { name, placeholder, setsVariables, emptyVariables } = dependency;
    const common = { name, container, dependency };
    if (emptyVariables) return [{ ...common, kind: 'value' }];
    if (placeholder !== undefined) return [{ ...common, ...placeholder }];
    const kind = setsVariables ? 'value' : 'service';
    const variables = [
      ...environment.filter(({ value }) => String(value).includes(name)),
      ...[...environment, ...secrets].filter((one) => name.split(' ').includes(one.name)),
    ];
    if (variables.length === 0) return [{ ...common, kind }];
    return variables.map((one) => ({ ...common, kind, variable: one.name }));
  });
}
