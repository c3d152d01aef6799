import type { CustomResourceRequest } from '../../aws/lambda/index.ts';
import type { JsonObject } from '../../base/common/index.ts';
import type {
  HandlerEffect,
  HandlerEffectsEvent,
  StackUpdateEffect,
} from '../../base/events/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';

/** Reproduces the effects of a well-known custom resource function without running its code. */
export interface ModeledHandler {
  readonly name: HandlerEffectsEvent['handler'];
  /** The reason that the function reports when it reaches its own time limit. */
  readonly timeoutReason: string;
  matches(request: CustomResourceRequest): boolean;
  getPhysicalId(request: CustomResourceRequest): string;
  /** Returns the instruction for a failure. */
  getHint(request: CustomResourceRequest): string;
  /** Called until it no longer returns `waiting`. */
  step(call: HandlerCall): HandlerStep;
}

export interface HandlerCall {
  readonly world: World;
  readonly stack: Stack;
  readonly request: CustomResourceRequest;
  /** What the previous step returned. Empty at first. */
  readonly state: JsonObject;
  readonly stacks: OtherStacks;
  record(effects: readonly HandlerEffect[]): void;
}

export type HandlerStep =
  | { readonly type: 'succeeded'; readonly data: JsonObject }
  | { readonly type: 'failed'; readonly reason: string }
  | { readonly type: 'waiting'; readonly seconds: number; readonly state: JsonObject }
  /** What the handler acts on is not deployed locally. */
  | { readonly type: 'unknown'; readonly because: string };

/** The CloudFormation operations that handlers call, in the environment of their stack. */
export interface OtherStacks {
  find(stackName: string): Stack | undefined;
  /**
   * Starts an update with the previous template and the previous values of other parameters.
   *
   * @throws UserError if CloudFormation rejects the request
   */
  update(stack: Stack, parameters: StackUpdateEffect['parameters']): StackUpdateEffect;
  /** Describes the first failure of the stack's latest operation. */
  describeFailure(stack: Stack): string;
}
