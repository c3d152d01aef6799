// Starts one task of each service that a creation in containers left without one of its real version.

import { findBuiltImage } from '../../aws/task-runtime/index.ts';
import { type Finding, isErrorFinding } from '../../base/findings/index.ts';
import { runsPipelineDefinition } from '../../deploy/checks/next-tasks/pipeline-deployment.ts';
import { suggestStartRemedy } from '../../deploy/documents/checklist.ts';
import { observeServices, type RequestedStart } from '../../deploy/execution/observe-services.ts';
import { applyPipelineDefinitions } from '../../deploy/execution/pipeline-starts.ts';
import type { OperationRunner } from '../../deploy/execution/run-operation.ts';
import { prepareTaskStart } from '../../deploy/execution/task-start.ts';
import { isDeployed, type StackOutcome } from '../../deploy/outcomes/stack-outcome.ts';
import { findActiveService, type StackService } from '../../deploy/outcomes/stack-services.ts';
import { addCoverage } from '../../deploy/pipeline/coverage.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import { formatServiceId, type ServiceStart } from '../../deploy/requests/index.ts';
import { findPipelineDefinition } from '../../deploy/targets/pipeline-definition.ts';
import { markFailedStart, markUnchecked } from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { selectBuiltImages } from '../../runtime/loop/built-images.ts';
import type { World } from '../../runtime/world/index.ts';
import { listRequestedStarts } from './requested-starts.ts';

/** The image or the secret that a service waits for is the usual reason for a count of 0. */
const AWAITED = /^(CannotPullContainerError|ResourceInitializationError)/;

/** The account must be a throwaway one. The statuses and events of the stacks do not change. */
export async function addIdleStarts(
  context: DeployContext,
  done: readonly StackOutcome[],
  runner: OperationRunner,
): Promise<readonly StackOutcome[]> {
  const deployed = done.filter(({ world, result }) => isRealTime(world) && isDeployed(result));
  const world = deployed[0]?.world;
  if (world === undefined) return done;
  applyPipelineDefinitions(deployed);
  const requested = listRequestedStarts(
    deployed,
    (service) => runsPipelineDefinition(service) || isIdle(world, service),
    () => true,
  );
  if (requested.length === 0) return done;
  const { starts, assumptions } = await observeServices(context, done, requested, [], runner);
  const added = done.map((outcome) =>
    requested
      .filter((one) => one.outcome === outcome)
      .reduce((current, one) => {
        const id = formatServiceId(one.id);
        const start = starts.find(({ service }) => formatServiceId(service) === id);
        return start ? addStart(current, one, start, assumptions) : current;
      }, outcome),
  );
  return addCoverage(added, context).map((outcome) => recordStarts(outcome, starts));
}

/** A start that fails is checked only if it fails the stack. */
function recordStarts(outcome: StackOutcome, starts: readonly ServiceStart[]): StackOutcome {
  const { coverage, result } = outcome;
  if (coverage === undefined) return outcome;
  const services = coverage.services.map((one) => {
    const start = starts.find(
      ({ service }) => formatServiceId(service) === `${result.stackName}/${one.path}`,
    );
    if (start === undefined || start.outcome === 'healthy') return one;
    if (start.outcome === 'failed' && result.verdict === 'failed')
      return { ...one, start: { status: 'checked' } as const };
    const reason = start.obstacle?.reason ?? start.failure?.reason ?? 'no task was started';
    return { ...one, start: markUnchecked('start', reason, suggestStartRemedy(start)) };
  });
  return { ...outcome, coverage: { ...coverage, services } };
}

function isIdle(world: World, service: StackService): boolean {
  const state = findActiveService(world, service);
  if (state === undefined || prepareTaskStart(world, service) === undefined) return false;
  return Object.keys(state.taskIds).length + Object.keys(state.stopped).length === 0;
}

function addStart(
  outcome: StackOutcome,
  requested: RequestedStart,
  start: ServiceStart,
  assumed: readonly string[],
): StackOutcome {
  const { logicalId } = start.service;
  const { obstacle, failure, assumptions: open = [] } = start;
  const reason = obstacle?.reason ?? (failure && AWAITED.test(failure.reason) && failure.reason);
  const summary = reason
    ? `A task of ${logicalId} would start, which was not checked: ${reason}`
    : `One task of ${logicalId} was started in a container, after the stack operation`;
  const found = reason ? [] : listFindings(requested, start);
  // What was observed replaces what the simulation inferred.
  const isRepeated = ({ code, logicalId: id, facts }: Finding) =>
    facts?.isIdle && found.some((one) => one.code === code && one.logicalId === id);
  const { result } = outcome;
  return {
    ...outcome,
    result: found.some(isErrorFinding) ? markFailedStart(result, 'failed') : result,
    findings: [...found, ...outcome.findings.filter((finding) => !isRepeated(finding))],
    assumptions: [...new Set([...outcome.assumptions, summary, ...open, ...assumed])],
    assumptionKinds: new Map([
      ...(outcome.assumptionKinds ?? []),
      ...open.map((text) => [text, 'container-start'] as const),
    ]),
  };
}

function listFindings(requested: RequestedStart, start: ServiceStart): readonly Finding[] {
  const { service, failure, findings, doubts } = start;
  if (failure === undefined) return findings;
  // A stock image often holds the place of the real one, until that has been pushed.
  const definition = findPipelineDefinition(requested.outcome.plan?.target, service);
  const isStock = definition === undefined && !runsOwnImage(requested, failure.container);
  const step = definition ? `deploy ${definition.file}` : 'scale up from 0';
  const lowered = isStock && failure.exitCode === 0 ? 'note' : 'warning';
  return (doubts.length > 0 ? doubts : findings).map(({ remedies, ...finding }) => ({
    ...finding,
    severity: isStock || doubts.length > 0 ? lowered : finding.severity,
    title: `${service.logicalId} fails to ${step}: ${finding.title}`,
    facts: { ...finding.facts, isIdle: true },
  }));
}

/** Whether the project builds the container's image, or the user has named it. */
function runsOwnImage({ service, outcome }: RequestedStart, container: string | null): boolean {
  const { world, plan } = outcome;
  const task = prepareTaskStart(world, service);
  const own = task?.containers.find(({ name }) => name === container);
  if (task === undefined || own === undefined) return false;
  return (
    findBuiltImage(selectBuiltImages(world, service.stack, task), own) !== undefined ||
    (plan?.target.givenImages ?? []).some((given) => given.container === own.name)
  );
}
