import type { FailureDetail } from '../../base/common/index.ts';
import {
  type AppRunnerEvent,
  type AssumptionKind,
  append,
  createAssumptionEvent,
} from '../../base/events/index.ts';
import type { EcsContext } from '../ecs/index.ts';
import type { AppRunnerService, AppRunnerState } from './model.ts';

/** The state and dependencies shared by API operations and the controller. */
export interface AppRunnerContext extends Omit<EcsContext, 'state'> {
  readonly state: AppRunnerState;
}

/** An account has App Runner state only after its first use. */
export interface AppRunnerAccount {
  apprunner?: AppRunnerState;
}

/** @param shared - supplies the clock, the record and the other services of the account */
export function createAppRunnerContext(
  holder: AppRunnerAccount,
  shared: Omit<EcsContext, 'state'>,
): AppRunnerContext {
  return {
    env: shared.env,
    account: shared.account,
    timing: shared.timing,
    get state() {
      holder.apprunner ??= {
        services: {},
        owners: {},
        observations: [],
        probeResults: [],
        tags: {},
      };
      return holder.apprunner;
    },
    get nowMs() {
      return shared.nowMs;
    },
    get random() {
      return shared.random;
    },
    get record() {
      return shared.record;
    },
  };
}

export function recordServiceEvent(
  { record, nowMs }: AppRunnerContext,
  { arn, progress, operations }: AppRunnerService,
  kind: AppRunnerEvent['kind'],
  { message, detail }: { readonly message: string; readonly detail?: FailureDetail },
): void {
  const operation = progress === null ? null : (operations[0]?.id ?? null);
  const event = { atMs: nowMs, service: arn, kind, operation, message };
  append(record, { type: 'apprunner-service', ...event, ...(detail && { detail }) });
}

export function recordAssumption(
  { record, nowMs }: AppRunnerContext,
  text: string,
  kind: AssumptionKind,
): void {
  append(record, createAssumptionEvent(nowMs, text, kind));
}
