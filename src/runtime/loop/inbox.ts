import type { EnvironmentKey, EpochMs, WakeSource } from '../../base/common/index.ts';
import type { FunctionResult } from '../functions/index.ts';

/** An event from outside the world. `news` is opaque to all but the backend that sent it. */
export type ExternalEvent =
  | { readonly type: 'signal'; readonly signal: 'SIGINT' }
  | { readonly type: 'task'; readonly place: EnvironmentKey; readonly news: unknown }
  | { readonly type: 'function'; readonly requestId: string; readonly end: FunctionResult }
  | { readonly type: 'engine-lost'; readonly why: string }
  | { readonly type: 'defect'; readonly error: unknown };

/** The only way for external events to enter the loop. Writing wakes a waiting clock. */
export interface Inbox extends WakeSource {
  write(event: ExternalEvent): void;
  take(): readonly ExternalEvent[];
  readonly isEmpty: boolean;
}

export function createInbox(): Inbox {
  let events: ExternalEvent[] = [];
  let wake: (() => void) | undefined;
  return {
    write(event) {
      events.push(event);
      wake?.();
    },
    take() {
      const taken = events;
      events = [];
      return taken;
    },
    get isEmpty() {
      return events.length === 0;
    },
    written(untilMs?: EpochMs) {
      if (events.length > 0) return Promise.resolve();
      return new Promise((resolve) => {
        const timer =
          untilMs === undefined
            ? undefined
            : setTimeout(resolve, Math.max(0, untilMs - Date.now()));
        wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    },
  };
}
