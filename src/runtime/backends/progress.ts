import type { NoteKind } from '../../base/common/index.ts';
import type { RecordedEvent, ServiceView } from '../../base/events/index.ts';

/** Callbacks that report on a running command. */
export interface Progress {
  /** Receives messages that are not part of the result, such as a wait for the lock. */
  note?(text: string, /** @internal */ kind?: NoteKind): void;
  /** @internal Replaces `note` for the messages that have a kind. */
  step?(text: string, kind: NoteKind): void;
  /** Receives new events in order. `isOfMany` is true if the command has several stacks. */
  recorded?(events: readonly RecordedEvent[], isOfMany: boolean, hasContainers?: boolean): void;
  /** Called after new events, with a function that returns the current status. */
  view?(snapshot: () => ProgressView): void;
  /** Receives each line of container output if `follow` is set. */
  output?(line: { readonly task: string; readonly container: string; readonly text: string }): void;
  /** Receives a function that acts like Ctrl-C, and its effect. Each call replaces the last. */
  interruptible?(interrupt: () => void, what: string): void;
}

/** A snapshot of the running operations. */
export interface ProgressView {
  /** Time since the first operation started, on the stack's clock. */
  readonly elapsedMs: number;
  /** Includes nested stacks. */
  readonly stacks: readonly StackProgress[];
}

/** The current status of a stack and its resources. */
export interface StackProgress {
  readonly stackName: string;
  readonly status: string;
  readonly resources: readonly {
    readonly logicalId: string;
    readonly type: string;
    readonly status: string;
    readonly statusReason: string | null;
    /** Set if a CDK app synthesized the template. */
    readonly constructPath?: string;
    /** Why the resource failed in this operation. It remains during the rollback. */
    readonly failure?: string;
    /** Time spent in this status. */
    readonly sinceMs: number;
    /** Deployments and tasks, for an ECS service. */
    readonly service?: ServiceView;
  }[];
}
