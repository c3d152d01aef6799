// Creates stacks whose services run no tasks, and then starts one task of the selected services.

import { type Finding, isErrorFinding } from '../../base/findings/index.ts';
import type { StackReport } from '../../deploy/documents/result-document.ts';
import { deployStacks } from '../../deploy/execution/deploy-stacks.ts';
import { useLocalImages } from '../../deploy/execution/local-images.ts';
import { observeServices } from '../../deploy/execution/observe-services.ts';
import { applyPipelineDefinitions } from '../../deploy/execution/pipeline-starts.ts';
import { createRunner, type OperationRunner } from '../../deploy/execution/run-operation.ts';
import { findAbort } from '../../deploy/execution/start-services.ts';
import type { StackOutcome } from '../../deploy/outcomes/stack-outcome.ts';
import { traceFindings } from '../../deploy/pipeline/pipeline.ts';
import { listImageBuilds } from '../../deploy/planning/image-builds.ts';
import type { DeployContext, DeployPlan } from '../../deploy/planning/plan-stacks.ts';
import {
  formatServiceId,
  type ObservedStarts,
  omitProgress,
  type ResolvedDeploy,
  type ServiceId,
  type ServiceStart,
  type StartObstacle,
} from '../../deploy/requests/index.ts';
import { readSecrets } from '../../deploy/targets/secret-values.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { locateTargets } from '../../deploy/workspace/stack-environment.ts';
import { runTransaction } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { seedAndPlan } from './deploy.ts';
import { withThrowawayAccount } from './deploy-ephemeral.ts';
import { planWithPlaceholders } from './deploy-placeholders.ts';
import { listRequestedStarts } from './requested-starts.ts';
import type { OpenedInputs } from './update-base.ts';

/**
 * Says for each service whether one task becomes healthy in Docker. What would only stop the creation
 * of a stack is waived, as it is for a base. The account is discarded afterward.
 *
 * @throws UserError if Docker is not available
 */
export async function observeStarts(
  parent: Pick<Workspace, 'clock' | 'backends'>,
  input: ResolvedDeploy,
  { stacks, scenario }: OpenedInputs,
  selected: readonly ServiceId[],
): Promise<ObservedStarts> {
  if (selected.length === 0) return { starts: [], assumptions: [], interrupted: false };
  const { timeoutInMinutes, ...options } = omitProgress(input, 'note', 'interruptible');
  const request = { ...options, ephemeral: true, follow: false, remove: false };
  const secrets = readSecrets(request.secretsFile);
  const known = {
    hidden: {},
    secrets,
    containers: request.localContainers,
    ...(request.inventsSecrets && { invented: new Map() }),
  };
  return withThrowawayAccount(parent, request, (workspace) =>
    runTransaction(workspace, request, 'check', async (tx) => {
      const context = { tx, request, scenario, known, defaultRuntime: 'docker' } as const;
      const runner = createRunner(tx, { ...request, predict: false }, known, request);
      try {
        const targets = await useLocalImages(context, 'docker', locateTargets(stacks, [], request));
        const created = await createStacks(context, targets, runner);
        return await startSelected(context, created, selected, runner);
      } finally {
        await runner.close();
      }
    }),
  );
}

interface CreatedStacks {
  readonly targets: readonly StackTarget[];
  readonly plan: DeployPlan;
  readonly done: readonly StackOutcome[];
  readonly rejections: readonly StackReport[];
}

/** A stack that CloudFormation rejects is left out. */
async function createStacks(
  outer: DeployContext,
  requested: readonly StackTarget[],
  runner: OperationRunner,
  rejections: readonly StackReport[] = [],
): Promise<CreatedStacks> {
  const quiet = omitProgress(outer.request, 'interruptible');
  const request = { ...quiet, baseRole: 'deployed', predict: false } as const;
  const context = { ...outer, request, inspectsOnlyFailures: true };
  // Placeholders are chosen in the simulation, as for any deployment.
  const simulated = { ...context, defaultRuntime: 'simulation' } as const;
  const { targets } = await planWithPlaceholders(simulated, requested, (stacks) =>
    seedAndPlan(simulated, stacks),
  );
  const session = context.tx.session(context.defaultRuntime);
  session.world.holdsServices = true;
  const plan = seedAndPlan(context, targets);
  if ('rejection' in plan) {
    const { stackName } = plan.rejection.result;
    const valid = requested.filter((target) => target.stackName !== stackName);
    const rest = valid.length < requested.length ? valid : [];
    return createStacks(outer, rest, runner, [...rejections, plan.rejection]);
  }
  // An unavailable engine is no fault of the first stack.
  await runner.connect(session);
  const done = await deployStacks(context, targets, plan.all, runner);
  return { targets, plan, done, rejections };
}

async function startSelected(
  context: DeployContext,
  created: CreatedStacks,
  selected: readonly ServiceId[],
  runner: OperationRunner,
): Promise<ObservedStarts> {
  const { targets, plan, done } = created;
  const abort = findAbort(runner);
  const names = selected.map(formatServiceId);
  const complete = abort ? [] : done.filter(({ result }) => result.status === 'CREATE_COMPLETE');
  applyPipelineDefinitions(complete);
  const requested = listRequestedStarts(complete, ({ id }) => names.includes(formatServiceId(id)));
  const builds = listImageBuilds(context, plan);
  const observed = await observeServices(context, done, requested, builds, runner);
  const trace = async ({ stackName }: ServiceId, findings: readonly Finding[]) => {
    const outcome = done.find(({ result }) => result.stackName === stackName);
    if (outcome === undefined || findings.length === 0) return findings;
    const reports = done.map((one) => ({ ...one, findings: one === outcome ? findings : [] }));
    const traced = await traceFindings(reports, { targets, worlds: context.tx.worlds });
    return traced.flatMap((report) => report.findings);
  };
  const starts = new Map<string, ServiceStart>();
  for (const service of selected) {
    const obstacle = abort ?? explainAbsence(created, service);
    const empty = { findings: [], doubts: [], images: {}, standIns: [] };
    const start = { service, isSelected: true, outcome: 'not-started', obstacle } as const;
    starts.set(formatServiceId(service), { ...start, ...empty });
  }
  for (const start of observed.starts) {
    const { service } = start;
    const findings = await trace(service, start.findings);
    const doubts = await trace(service, start.doubts);
    starts.set(formatServiceId(service), { ...start, findings, doubts });
  }
  return { ...observed, starts: [...starts.values()] };
}

/** Says why the account does not have a service. */
function explainAbsence(
  { done, rejections, targets }: CreatedStacks,
  id: ServiceId,
): StartObstacle {
  const { stackName } = id;
  const isOwn = ({ result }: StackReport) => result.stackName === stackName;
  const report = [...done, ...rejections].find(isOwn);
  if (report?.result.status === 'CREATE_COMPLETE')
    return { kind: 'absent', reason: `stack ${stackName} does not create it` };
  const isSkipped = targets.some((target) => target.stackName === stackName);
  const failed = report ?? (isSkipped ? undefined : rejections.at(-1));
  const cause = failed?.findings.find(isErrorFinding)?.title ?? failed?.result.failure?.reason;
  const why = cause ?? 'it depends on a stack that failed';
  return { kind: 'stack', reason: `stack ${stackName} could not be created: ${why}` };
}
