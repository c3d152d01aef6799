import type { JsonObject } from '../../base/common/index.ts';

/** The message from the parent to the child process. */
export interface ChildInvocation {
  readonly module: string; // path without extension: `/tmp/a/index`
  readonly name: string; // export name: `handler`
  readonly event: JsonObject;
  readonly responseUrl: string;
  readonly context: JsonObject; // data properties of the Lambda context
  readonly timeoutSeconds: number;
}

/** The child's reply if it cannot load the handler. */
export interface HandlerLoadFailure {
  readonly unusable: string;
}
