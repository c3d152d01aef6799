// Says what a command waits for while its containers make no progress.

import {
  extractName,
  REMINDER_MS,
  SILENT_WAIT_MS,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { listStackTree } from '../../cloudformation/engine/index.ts';
import type { ContainerTask } from '../../runtime/containers/index.ts';
import { listStackServices, nameService, type StackService } from '../outcomes/stack-services.ts';
import type { StackWaiter } from './stack-waiter.ts';

type Subject = Pick<StackWaiter, 'world' | 'stack' | 'note'>;

export interface SlowStepNotes {
  /** Call this between the rounds of the event loop. */
  update(): void;
  /** Another note has just said what the command waits for. */
  postpone(): void;
}

export function createSlowStepNotes(subject: Subject): SlowStepNotes {
  const { world, note } = subject;
  let latest: string | undefined;
  let dueMs = 0;
  return {
    update() {
      const text = describeStep(subject);
      if (text !== latest) [latest, dueMs] = [text, world.nowMs + SILENT_WAIT_MS];
      if (text === undefined || world.nowMs < dueMs) return;
      note?.(`Waiting for ${text}`, 'wait');
      dueMs = world.nowMs + REMINDER_MS;
    },
    postpone() {
      dueMs = Math.max(dueMs, world.nowMs + REMINDER_MS);
    },
  };
}

function describeStep({ world, stack }: Subject): string | undefined {
  const members = listStackTree(world.engine, stack);
  const steps = Object.values(world.docker[toEnvironmentKey(stack.place)]?.tasks ?? {})
    .filter(({ owner }) => members.some(({ stackName }) => stackName === owner.stackName))
    .flatMap((task) => describeTask(task, listStackServices(world, stack)) ?? []);
  if (steps.length > 0) return [...new Set(steps)].sort().join(', and for ');
  const pending = members
    .flatMap(({ operation, resources }) => (operation ? Object.values(resources) : []))
    .filter(({ status }) => status.endsWith('_IN_PROGRESS'))
    .map(({ logicalId }) => nameService({ stack, logicalId }));
  return pending.length > 0 ? `${pending.join(', ')} of stack ${stack.stackName}` : undefined;
}

function describeTask(task: ContainerTask, services: readonly StackService[]): string | undefined {
  const { spec, phase, containers, cpuWait, isQueued } = task;
  const service = services.find(({ arn }) => arn === spec.owner);
  // The ARN of an App Runner service ends with an ID.
  const name = service
    ? nameService(service)
    : extractName((spec.owner ?? spec.taskDefinition).replace(/\/[\da-f]{32}$/, ''));
  const select = (isWanted: (one: (typeof spec.containers)[number]) => unknown): string =>
    spec.containers.flatMap((one) => (isWanted(one) ? one.name : [])).join(', ');
  if (phase === 'ending') return `a task of ${name} to stop`;
  if (phase === 'preparing')
    return isQueued ? undefined : `the images and servers that ${name} needs`;
  if (cpuWait?.isWaiting) return `${name}, which gets less CPU time on this machine than on AWS`;
  const unstarted = select((one) =>
    /^(waiting|starting)$/.test(containers[one.name]?.status ?? ''),
  );
  if (unstarted) return `container ${unstarted} of ${name} to start`;
  const unchecked = select(
    (one) => spec.owner && one.healthCheck && containers[one.name]?.healthStatus === 'UNKNOWN',
  );
  return unchecked ? `container ${unchecked} of ${name} to pass its health check` : undefined;
}
