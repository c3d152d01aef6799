import type { TaskOccupancy } from '../../../base/events/index.ts';
import type { EcsState, TaskState } from '../model.ts';
import { getTaskRequirements } from '../placement/index.ts';
import { getEffectiveDefinition } from '../tasks/task-overrides.ts';

/** Summarizes the tasks that hold capacity or host ports on a cluster's instances. */
export function listOccupants(state: EcsState, cluster: string): readonly TaskOccupancy[] {
  const groups = new Map<string, { readonly task: TaskState; count: number }>();
  for (const task of Object.values(state.tasks)) {
    if (task.cluster !== cluster || task.launchType === 'FARGATE') continue;
    const key = `${task.service} ${task.taskDefinition}`;
    const group = groups.get(key) ?? { task, count: 0 };
    group.count += 1;
    groups.set(key, group);
  }
  return [...groups.values()].map(({ task, count }) => {
    const { cpuUnits, memoryMebibytes, ports } = getTaskRequirements(
      getEffectiveDefinition(state, task),
    );
    const { service, taskDefinition } = task;
    return { service, taskDefinition, count, cpuUnits, memoryMebibytes, ports };
  });
}
