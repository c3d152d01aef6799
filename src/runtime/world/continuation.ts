import type { TaskStartFailure } from '../../aws/ecs/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { EngineState, Stack } from '../../cloudformation/engine/index.ts';

export interface RejectedPart extends Finding {
  /** The error was removed without the loss of anything that the template deploys. */
  readonly isRepaired?: boolean;
}

/** Lets operations continue past their failures. It exists only in forks and is never saved. */
export interface Continuation {
  /** The root stacks that continue. If it is absent, all do, and their failures are diagnosed. */
  readonly stackNames?: readonly string[];
  /** The kinds of faults despite which tasks start, so that they show their next fault. */
  readonly waivedKinds?: readonly TaskStartFailure['kind'][];
  /** The errors for which parts of a template were omitted, by stack name. */
  readonly rejections: Map<string, readonly RejectedPart[]>;
}

/** Whether the stack's failed resources are taken as created. */
export function isContinued(
  { continuation, engine }: { readonly continuation?: Continuation; readonly engine: EngineState },
  stack: Pick<Stack, 'stackName' | 'rootId'>,
): boolean {
  if (continuation === undefined) return false;
  const { stackName } = (stack.rootId && engine.stacks[stack.rootId]) ?? stack;
  return continuation.stackNames?.includes(stackName) ?? true;
}
