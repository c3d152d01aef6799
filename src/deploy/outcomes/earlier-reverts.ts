import { diagnoseRevertedUpdates } from '../../analysis/diagnosis/index.ts';
import {
  type AppRunnerService,
  checkInstanceStart,
  createAppRunnerContext,
  findBlockedConnections,
  toServiceView,
} from '../../aws/apprunner/index.ts';
import { toEnvironmentKey } from '../../base/common/index.ts';
import { type AppRunnerEndedEvent, createRecord } from '../../base/events/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { createEcsContext, getAccount, type World } from '../../runtime/world/index.ts';
import { listRevertedServices } from './apprunner-services.ts';
import { createDiagnosisContext } from './diagnosis-context.ts';
import { diagnoseLocalProblems, toStackFinding } from './findings.ts';

const REDEPLOY_HINT =
  'CloudFormation already has these properties, so it deploys the service again only when one of them changes.';

/**
 * Explains App Runner services that still differ from the template after an earlier rollback.
 *
 * @param sinceMs - when the current operation started. Later rollbacks are in its record.
 */
export function diagnoseEarlierReverts(
  world: World,
  stack: Stack,
  sinceMs = Number.POSITIVE_INFINITY,
): readonly Finding[] {
  const entries = listRevertedServices(world, stack)
    .filter(({ service }) => (service.operations[0]?.startedAtMs ?? 0) < sinceMs)
    .map(({ service }) => toEndedEvent(world, stack, service));
  if (entries.length === 0) return [];
  const problems = entries.flatMap(({ service, view, atMs }) => {
    const { localProblem, message = '' } = view.failures.findLast((one) => one.localProblem) ?? {};
    return localProblem
      ? [{ type: 'only-here', atMs, service, reason: message, ...localProblem } as const]
      : [];
  });
  const earlier = { ...world, record: { ...createRecord(), entries: [...problems, ...entries] } };
  return [
    ...diagnoseLocalProblems(earlier, stack),
    ...diagnoseRevertedUpdates(createDiagnosisContext(stack, earlier, [])).map((finding) =>
      toStackFinding(stack, finding),
    ),
  ].map((finding) => ({
    ...finding,
    evidence: finding.evidence.map((entry) => ({ ...entry, atMs: null })),
    hint: `${finding.hint ?? ''} ${REDEPLOY_HINT}`.trim(),
  }));
}

/** Describes a service whose latest operation failed while no handler was waiting for it. */
export function toEndedEvent(
  world: World,
  { place }: Stack,
  service: AppRunnerService,
): AppRunnerEndedEvent {
  const key = toEnvironmentKey(place);
  const ecs = createEcsContext(world, key);
  const context = createAppRunnerContext(getAccount(world, key), ecs);
  return {
    type: 'apprunner-service-ended',
    atMs: world.nowMs,
    service: service.arn,
    view: toServiceView(service, world.nowMs),
    obstacles: checkInstanceStart(context, service.arn, service.latest.settings),
    connections: findBlockedConnections(ecs, service),
  };
}
