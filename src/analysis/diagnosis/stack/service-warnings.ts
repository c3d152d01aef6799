import type { PreconditionFailure, ResourceEvent } from '../../../base/events/index.ts';
import type { RawFinding } from '../../../base/findings/index.ts';
import type { DiagnosisContext, FailureEvent } from '../context.ts';
import { diagnosePreconditions, type ServiceAtTime } from '../ecs/preconditions.ts';
import { diagnoseFailure } from './diagnose.ts';

/** Warns that an update removed something that a running service needs to start its next task. */
export function diagnoseNextTask(
  context: DiagnosisContext,
  at: ServiceAtTime,
  failures: readonly PreconditionFailure[],
): readonly RawFinding[] {
  return diagnosePreconditions(context, at, failures).map((finding) =>
    toWarning(finding, `${at.logicalId} may fail to start its next task`),
  );
}

/**
 * Warns that a service stabilized only because its subnets were assumed to have an outbound route.
 *
 * @param failures - The precondition failures that occur without that route.
 */
export function diagnoseAssumedRoute(
  context: DiagnosisContext,
  at: ServiceAtTime,
  failures: readonly PreconditionFailure[],
): readonly RawFinding[] {
  return diagnosePreconditions(context, at, failures).map((finding) => ({
    ...toWarning(finding, `${at.logicalId} may not start on AWS`),
    evidence: finding.evidence.filter(({ source }) => source !== 'task'), // No task actually failed.
    hint: `The CDK's VPC lookup found no suitable route from these subnets. ${finding.hint} If a route exists, set each subnet to nat under world.subnets in a scenario.`,
  }));
}

/**
 * Warns that a service fails after a successful update because resources around it changed.
 *
 * @param event - The failure that CloudFormation would report if it waited for the service.
 */
export function diagnosePostUpdateFailure(
  context: DiagnosisContext,
  event: ResourceEvent & FailureEvent,
): readonly RawFinding[] {
  return diagnoseFailure(context, event).map((finding) =>
    toWarning(finding, `${event.logicalId} fails after this update`),
  );
}

function toWarning({ remedies, cause, ...finding }: RawFinding, prefix: string): RawFinding {
  return { ...finding, severity: 'warning', title: `${prefix}: ${finding.title}` };
}
