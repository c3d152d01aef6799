import type { Environment, StackId } from '../../base/common/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import type { EngineContext } from './context.ts';
import type { Stack } from './model.ts';

export interface NewStackProps {
  readonly stackId: StackId;
  readonly stackName: string;
  readonly place: Environment;
  readonly tags: { readonly [key: string]: string };
  readonly model: StackModel;
  /** Set for a nested stack. */
  readonly parent?: Pick<Stack, 'stackId' | 'rootId'>;
}

/** Emits no event. The operation that follows does. */
export function addEmptyStack({ state, nowMs }: EngineContext, request: NewStackProps): Stack {
  const { stackId, stackName, place, tags, model, parent } = request;
  const stack: Stack = {
    stackId,
    stackName,
    place,
    ...(parent && { parentId: parent.stackId, rootId: parent.rootId ?? parent.stackId }),
    status: 'REVIEW_IN_PROGRESS',
    statusReason: null,
    createdAtMs: nowMs,
    deletedAtMs: null,
    enableTerminationProtection: false,
    policy: null,
    tags,
    model,
    resources: {},
    outputs: {},
    exports: {},
    update: null,
    operation: null,
    operations: [],
  };
  state.stacks[stackId] = stack;
  return stack;
}
