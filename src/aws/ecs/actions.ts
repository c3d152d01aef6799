import { assertNever } from '../../base/common/index.ts';
import { beginBaking } from './deployments/alarms.ts';
import type { SchedulerAction } from './deployments/reconcile.ts';
import { reachSteadyState, reportBlockedRollout } from './deployments/steady-state.ts';
import type { DeploymentState, ServiceState } from './model.ts';
import type { SchedulerContext } from './scheduler-context.ts';
import { startTasks } from './tasks/start-tasks.ts';
import { stopTasks } from './tasks/stop-tasks.ts';

export function performAction(
  context: SchedulerContext,
  service: ServiceState,
  primary: DeploymentState,
  action: SchedulerAction,
): void {
  switch (action.type) {
    case 'start-tasks':
      return startTasks(context, service, primary, action);
    case 'stop-tasks':
      return stopTasks(context, service, primary, action);
    case 'begin-baking':
      return beginBaking(context, service, primary);
    case 'reach-steady-state':
      return reachSteadyState(context, service, primary);
    case 'leave-steady-state':
      service.steady = false;
      return;
    case 'hold':
      return reportBlockedRollout(context, service);
    default:
      return assertNever(action);
  }
}
