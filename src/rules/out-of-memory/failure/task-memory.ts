import {
  createPropertyFix,
  type FailedServiceSnapshot,
  type ServiceFailureCause,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import { addCaveat, checkInstanceMemory } from '../../../analysis/diagnosis/fixes/margins.ts';
import type { ContainerView } from '../../../base/events/index.ts';

/** Explains a container that was killed because its task's containers together ran out of memory. */
export function diagnoseTaskMemory(
  service: FailedServiceSnapshot,
  { name, image, taskMemoryUse: observed }: ContainerView,
  affected: string,
): ServiceFailureCause | undefined {
  const taskMemoryUse = observed ?? service.getBehavior(image, name)?.memory?.taskUse;
  if (taskMemoryUse === undefined) return undefined;
  const { definition } = service;
  const written = String(definition?.properties['Memory']);
  const limit = Number.parseFloat(written) * (/GB$/i.test(written) ? 1024 : 1);
  const isKnown = definition !== undefined && !Number.isNaN(limit);
  const uses = Object.entries(taskMemoryUse).map(([other, size]) => `${other} ${size} MiB`);
  return {
    code: 'OUT-OF-MEMORY',
    symptom: { exitCode: 137 },
    title: `The containers together exceed the task's memory${isKnown ? ` of ${limit} MiB` : ''}, and ${name} is killed (exit code 137, ${affected})`,
    resource: definition ?? service.service,
    path: definition === undefined ? [] : ['Memory'],
    hint: "All containers of a task share its memory, and they may need more than they had reached. Raise the task's memory, or reduce their memory use.",
    because: `Memory in use, without page cache: ${uses.join(', ')}`,
    remedies: (isKnown ? [2 * limit, 4 * limit] : []).map((size) =>
      addCaveat(
        createPropertyFix(
          definition ?? service.service,
          ['Memory'],
          String(size),
          `Raise the task's memory to ${size} MiB`,
        ),
        checkInstanceMemory(service, size) ??
          'the containers were stopped at the limit, so they may need more',
      ),
    ),
  };
}
