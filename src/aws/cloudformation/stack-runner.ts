import type { StackId } from '../../base/common/index.ts';
import type { StackStatus } from '../../base/events/index.ts';

export interface NestedStackRequest {
  /** The resource that declares the stack. */
  readonly logicalId: string;
  readonly templateUrl: string;
  readonly parameters: { readonly [name: string]: string };
  /** Parameter values that are placeholders. */
  readonly invented?: readonly string[];
  readonly tags: { readonly [key: string]: string };
  readonly timeoutInMinutes?: number;
}

export interface NestedStack {
  readonly status: StackStatus;
  readonly statusReason: string | null;
  readonly outputs: { readonly [name: string]: string };
}

/** Runs a stack's nested stacks. Calls return immediately; poll `describe` for the outcome. */
export interface StackRunner {
  /** Called for the update of a stack that was created without its template. */
  noteSkippedUpdate?(request: NestedStackRequest): void;
  /**
   * @returns undefined if the template is unavailable
   * @throws UserError if CloudFormation rejects the request
   */
  create(stackName: string, request: NestedStackRequest): StackId | undefined;
  /**
   * Updates the stack, or rolls it back if its parent is rolling back.
   * @returns the direction, or `nothing` if there are no changes
   * @throws UserError if CloudFormation rejects the request
   */
  update(stackId: StackId, request: NestedStackRequest): 'forward' | 'back' | 'nothing';
  /**
   * @returns false while another operation is in progress
   * @throws UserError if other stacks import its exports
   */
  delete(stackId: StackId): boolean;
  /** Returns undefined if the stack does not exist or was never run. */
  describe(stackId: StackId): NestedStack | undefined;
}
