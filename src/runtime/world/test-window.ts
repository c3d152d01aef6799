// What happens in a world during the smoke test of this command. It is not saved.

import type { LocalProblem } from '../../aws/task-runtime/index.ts';
import type { TaskFailure } from '../containers/index.ts';
import type { World } from './world.ts';

export type TestedExit = Extract<TaskFailure, { kind: 'exit' }> & {
  /** Set if this machine or a deliberate stop is the cause. */
  readonly excuse?: Pick<LocalProblem, 'text' | 'hint'>;
};

export interface TestWindow {
  /** The AWS calls from this time on count as those of the test. */
  readonly startedAtMs: number;
  /** The exits of the new version during the test. Empty until it has ended. */
  readonly exits: readonly TestedExit[];
}

const windows = new WeakMap<World, TestWindow>();

export function setTestWindow(world: World, window: TestWindow): void {
  windows.set(world, window);
}

export function getTestWindow(world: World): TestWindow | undefined {
  return windows.get(world);
}
