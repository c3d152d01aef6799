import { asNumber, type JsonObject } from '../../base/common/index.ts';

import { list } from './requests/request-values.ts';

export type WaiterState = 'success' | 'failure' | 'retry';

/** A waiter as defined by the AWS SDKs and CLI. */
export interface Waiter {
  readonly operation: 'DescribeServices' | 'DescribeTasks';
  readonly delaySeconds: number;
  readonly maxAttempts: number;
  /** The first match decides (ECS rule 8.1). */
  readonly acceptors: readonly Acceptor[];
}

export interface Acceptor {
  readonly state: 'success' | 'failure';
  readonly when: string;
  matches(response: JsonObject): boolean;
}

const ANY_MISSING: Acceptor = {
  state: 'failure',
  when: 'any failure is MISSING',
  matches: (response) => list(response['failures']).some(({ reason }) => reason === 'MISSING'),
};

/**
 * The SDK waiters (ECS rules 8.6 to 8.9). They ignore rollout states, pending counts and health,
 * and treat an empty list of services as stable (ECS rules 8.4, 8.5).
 */
export const WAITERS = {
  servicesStable: {
    operation: 'DescribeServices',
    delaySeconds: 15,
    maxAttempts: 40,
    acceptors: [
      ANY_MISSING,
      matchAnyService('failure', 'DRAINING'),
      matchAnyService('failure', 'INACTIVE'),
      {
        state: 'success',
        when: 'every service has one deployment and runs what it desires',
        matches: (response) => list(response['services']).every(isStable),
      },
    ],
  },
  servicesInactive: {
    operation: 'DescribeServices',
    delaySeconds: 15,
    maxAttempts: 40,
    acceptors: [ANY_MISSING, matchAnyService('success', 'INACTIVE')],
  },
  tasksRunning: {
    operation: 'DescribeTasks',
    delaySeconds: 6,
    maxAttempts: 100,
    acceptors: [
      {
        state: 'failure',
        when: 'any task is STOPPED',
        matches: (response) =>
          list(response['tasks']).some((task) => task['lastStatus'] === 'STOPPED'),
      },
      ANY_MISSING,
      matchEveryTask('RUNNING'),
    ],
  },
  tasksStopped: {
    operation: 'DescribeTasks',
    delaySeconds: 6,
    maxAttempts: 100,
    acceptors: [matchEveryTask('STOPPED')],
  },
} as const satisfies { readonly [name: string]: Waiter };

export function evaluateWaiter(waiter: Waiter, response: JsonObject): WaiterState {
  return waiter.acceptors.find((acceptor) => acceptor.matches(response))?.state ?? 'retry';
}

function matchAnyService(state: Acceptor['state'], status: string): Acceptor {
  return {
    state,
    when: `any service is ${status}`,
    matches: (response) =>
      list(response['services']).some((service) => service['status'] === status),
  };
}

/** Does not match an empty list. */
function matchEveryTask(status: string): Acceptor {
  return {
    state: 'success',
    when: `every task is ${status}`,
    matches(response) {
      const tasks = list(response['tasks']);
      return tasks.length > 0 && tasks.every((task) => task['lastStatus'] === status);
    },
  };
}

function isStable({ deployments, runningCount, desiredCount }: JsonObject): boolean {
  return list(deployments).length === 1 && asNumber(runningCount) === asNumber(desiredCount);
}
