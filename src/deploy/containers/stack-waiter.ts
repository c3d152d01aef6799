// What the work on containers needs of the command that runs their world.

import { SECOND_MS } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { StabilizationOptions } from '../../cloudformation/resources/providers.ts';
import type { TaskObserver } from '../../runtime/backends/backend.ts';
import { getTraits } from '../../runtime/backends/backends.ts';
import type { World } from '../../runtime/world/index.ts';
import type { Progress } from '../requests/index.ts';
import type { Session } from '../workspace/transaction.ts';

export interface ContainerRunner {
  readonly interrupted: boolean;
  /** The reason a runtime connection was lost, if one was. */
  readonly lost: string | undefined;
  /** Runs work outside a stack operation. Ctrl-C aborts its signal. */
  runCancelable<T>(effect: string, work: (signal: AbortSignal) => Promise<T>): Promise<T>;
  /** Runs a world outside a stack operation. */
  createWaiter(session: Session, stack: Stack): Promise<StackWaiter>;
}

/** Runs the world of a stack while the caller waits. Several callers can wait at once. */
export interface StackWaiter extends Pick<Progress, 'note'> {
  readonly world: World;
  readonly stack: Stack;
  readonly stabilizing: Omit<StabilizationOptions, 'reportsServiceReason'>;
  /** Undefined in a simulation. */
  readonly tasks: TaskObserver | undefined;
  /** Whether the command was interrupted, or has lost its runtime. That ends every wait. */
  isCutOff(): boolean;
  /** Reports the services whose tasks the cluster keeps interrupting. */
  listBlocks(): readonly Finding[];
  /** Whether the world has all that the runtime has reported. */
  isCurrent(): boolean;
  /** @param pollMs - How often the condition can change without an event */
  until(isOver: () => boolean, pollMs?: number): Promise<void>;
  /** Updates the proxies, and saves what the runtime has seen of the tasks. */
  flush(): Promise<void>;
}

/** How long to wait after an operation for containers that are starting or stopping. */
export const SETTLE_TIMEOUT_MS = 10 * SECOND_MS;

/** Whether no task of the stack or its nested stacks is starting or stopping. */
export function isAtRest(world: World, stack: Stack): boolean {
  const names = new Set(listStackTree(world.engine, stack).map(({ stackName }) => stackName));
  return !getTraits(world).hasTasksInTransition?.(world, names);
}
