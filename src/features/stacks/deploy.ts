import { toEnvironmentKey, UserError } from '../../base/common/index.ts';
import { concludeChecklist } from '../../deploy/documents/checklist.ts';
import { buildRejectedOutcome } from '../../deploy/documents/rejection.ts';
import { markInterrupted, type StackReport } from '../../deploy/documents/result-document.ts';
import { useLocalImages } from '../../deploy/execution/local-images.ts';
import { prepareImages } from '../../deploy/execution/prepare-images.ts';
import { createRunner, type OperationRunner } from '../../deploy/execution/run-operation.ts';
import { describesAccount } from '../../deploy/pipeline/unread-facts.ts';
import { validateWarningOptions } from '../../deploy/pipeline/warning-policy.ts';
import type { RuntimeChoice } from '../../deploy/planning/choose-runtime.ts';
import { listImageBuilds, validateBuildDirectories } from '../../deploy/planning/image-builds.ts';
import type { StackPlan } from '../../deploy/planning/plan-deploy.ts';
import {
  collectNoEchoValues,
  type DeployContext,
  type DeployPlan,
  getSession,
  planAll,
  resolveSettings,
} from '../../deploy/planning/plan-stacks.ts';
import { buildChangeSet, storeChangeSet } from '../../deploy/planning/store-change-set.ts';
import { previewUpdate } from '../../deploy/prediction/update-preview.ts';
import {
  DEFAULTS,
  type DeployRequest,
  type Outcome,
  type ResolvedDeploy,
  type WorkspaceRequest,
} from '../../deploy/requests/index.ts';
import { seedWorld } from '../../deploy/seeding/seed-world.ts';
import { findUnknownScenarioNames } from '../../deploy/seeding/unknown-names.ts';
import { openApp } from '../../deploy/targets/open-app.ts';
import { readStackPolicy } from '../../deploy/targets/protection.ts';
import { readSecrets } from '../../deploy/targets/secret-values.ts';
import { readScenario, resolveStackName, type StackTarget } from '../../deploy/targets/targets.ts';
import { locateTargets } from '../../deploy/workspace/stack-environment.ts';
import { saveResults } from '../../deploy/workspace/stored-results.ts';
import { runTransaction } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { ROLE_ARN } from '../../input/scenario/index.ts';
import { buildUndeployedResult } from '../../output/result/index.ts';
import { isRealTime, selectContainerRuntime } from '../../runtime/backends/backends.ts';
import {
  formatCluster,
  validateKubernetesOptions,
} from '../../runtime/backends/cluster-options.ts';
import type { InventedSecret } from '../../runtime/backends/sensitive-values.ts';
import { createDeployedBase, type RuntimeKind, type World } from '../../runtime/world/index.ts';
import { planWithPlaceholders } from './deploy-placeholders.ts';
import {
  inferRuntimeFromImports,
  noteIgnoredOptions,
  noteIgnoredTiming,
  placeWorld,
  selectRuntime,
  validateRuntime,
  validateTasks,
} from './deploy-runtime.ts';
import {
  buildDeployResult,
  continuePastFailures,
  type PredictedContext,
  resumePending,
  runPlans,
} from './run-plans.ts';
import type { OpenedInputs } from './update-base.ts';

export async function runDeploy(
  workspace: Workspace,
  input: WorkspaceRequest<DeployRequest>,
): Promise<Outcome> {
  const request: ResolvedDeploy = { ...DEFAULTS.deploy, ...input };
  validateOptions(request);
  validateKubernetesOptions(request);
  validateBuildDirectories(request);
  validateWarningOptions(request);
  return concludeChecklist(await deployInAccount(workspace, request), request);
}

async function deployInAccount(workspace: Workspace, request: ResolvedDeploy): Promise<Outcome> {
  if (request.fromAws) {
    const { deployFromAws } = await import('./deploy-from-aws.ts');
    return deployFromAws(workspace, request, deployOnce);
  }
  if (request.base === undefined && !request.ephemeral) return deployOnce(workspace, request);
  const { deployEphemeral } = await import('./deploy-ephemeral.ts');
  return deployEphemeral(workspace, request, deployOnce);
}

export async function deployOnce(
  workspace: Workspace,
  input: ResolvedDeploy,
  opened?: OpenedInputs,
): Promise<Outcome> {
  const notes = bufferNotes(input, opened?.runtimeReason);
  const request: ResolvedDeploy = { ...input, note: notes.note };
  try {
    const scenario = opened?.scenario ?? readScenario(request.scenario);
    if (opened === undefined && describesAccount(scenario)) {
      const { deployOnFacts } = await import('./deploy-on-facts.ts');
      const targets = await openApp(input, scenario);
      return await deployOnFacts(workspace, input, { ...targets, scenario }, deployOnce);
    }
    const invented = new Map<string, InventedSecret>();
    const secrets = readSecrets(request.secretsFile);
    const known = {
      hidden: {},
      secrets,
      containers: request.localContainers,
      ...(request.inventsSecrets && { invented }),
    };

    const { stacks: named, notes: messages } = opened ?? (await openApp(input, scenario));
    const coverage = request.stacks.length > 0 ? 'selected' : 'all';
    // `check` reviews the scenario for all its stacks, and a base lacks what the change adds.
    const reviewed = request.sharesScenario || request.baseRole ? undefined : request.scenario;
    const unknown = await findUnknownScenarioNames(reviewed, named, coverage);
    for (const note of [...messages, ...unknown]) request.note?.(note);
    const waiting = { ...request, note: (text: string) => input.note?.(text) };
    return await runTransaction(workspace, waiting, `deploy ${request.target}`, async (tx) => {
      const stacks = locateTargets(named, tx.worlds, request);
      const context = {
        tx,
        request,
        scenario,
        known,
        defaultRuntime: 'simulation',
        reused: opened?.reused,
      } as const;
      const targets = await addRegistryProfiles(context, stacks);
      const { result, ...outcome } = await deployTargets(context, targets, notes.runtime);
      const inventions = [...result.inventions, ...invented.values()];
      const ended = { ...outcome, result: { ...result, inventions } };
      return request.ephemeral ? ended : saveResults(tx, ended, request.command);
    });
  } catch (error) {
    return buildRejectedOutcome(error, resolveStackName(request), request.seed ?? 0);
  } finally {
    notes.end();
  }
}

async function addRegistryProfiles(
  context: DeployContext,
  targets: readonly StackTarget[],
): Promise<readonly StackTarget[]> {
  if (!context.request.checkImages) return targets;
  const plan = seedAndPlan(context, targets);
  if ('rejection' in plan) return targets; // The deployment reports it.
  const { checkImages } = await import('../../deploy/planning/check-images.ts');
  return checkImages(context, targets, plan);
}

/** Holds notes back so that the line naming the runtime is printed first. */
function bufferNotes({ note, omitsSteps }: ResolvedDeploy, runtimeReason?: string) {
  let waiting: string[] | undefined = [];
  const end = () => {
    const messages = waiting ?? [];
    waiting = undefined;
    for (const text of messages) note?.(text);
  };
  return {
    note: (text: string) => {
      if (waiting === undefined) note?.(text);
      else waiting.push(text);
    },
    runtime({ kind, why }: RuntimeChoice) {
      if (!omitsSteps) note?.(`runtime: ${kind} (${runtimeReason ?? why})`);
      end();
    },
    end,
  };
}

export function validateOptions(request: ResolvedDeploy): void {
  const { scenario, runtime, stackPolicy } = request;
  if (request.baseParameters !== undefined && request.base === undefined) {
    throw new UserError('InvalidOption', '--base-parameters requires --base', {
      hint: 'Specify the deployed version with --base. It can be the same file as the target.',
    });
  }
  if (request.roleArn !== undefined && !ROLE_ARN.test(request.roleArn)) {
    throw new UserError('InvalidOption', '--role-arn must be the ARN of an IAM role', {
      hint: 'Specify an ARN such as arn:aws:iam::123456789012:role/deploy.',
    });
  }
  const { profile, endpointUrl, saveScenario } = request;
  if (!request.fromAws && (profile ?? endpointUrl ?? saveScenario) !== undefined) {
    const message = '--profile, --endpoint-url and --save-scenario require --from-aws';
    throw new UserError('InvalidOption', message, {
      hint: 'Add --from-aws to read from an AWS account. The deployment stays local.',
    });
  }
  if (!request.execute && !request.fromAws && (request.ephemeral || request.base !== undefined)) {
    throw new UserError(
      'InvalidOption',
      'Cannot use --no-execute with --ephemeral, --base or --watch',
      {
        hint: 'A change set cannot be executed later, because no state is saved. Remove one of the options.',
      },
    );
  }
  if (stackPolicy !== undefined) readStackPolicy(stackPolicy);
  if (scenario === undefined || runtime === 'auto' || !isRealTime({ kind: runtime })) return;
  const { images = {}, world = {} } = readScenario(scenario) ?? {};
  const keys = Object.keys(world).filter((key) => key !== 'vpc_cidr' && key !== 'subnets');
  const simulated = Object.keys(images).length > 0 ? 'images' : keys[0] && `world.${keys[0]}`;
  if (simulated === undefined) return;
  throw new UserError('InvalidOption', `Cannot use --scenario with --runtime ${runtime}`, {
    hint: `The key ${simulated} applies only to the simulation. With containers, a scenario can set account, region, parameters, world.vpc_cidr and world.subnets. Remove the rest, or one of the options.`,
  });
}

async function deployTargets(
  context: DeployContext,
  requested: readonly StackTarget[],
  reportRuntime: (choice: RuntimeChoice) => void,
): Promise<Outcome> {
  const { tx, request, known } = context;
  let targets = requested;
  for (const target of targets) validateRuntime(context, target);
  const files = targets.map((target) => target.files.assets);
  const functionFiles = request.runFunctions ? Object.assign({}, ...files) : undefined;
  const hasManyStacks = targets.length > 1;
  const options = { ...request, hasManyStacks, ...(functionFiles && { functionFiles }) };
  const runner = createRunner(tx, options, known, request);
  try {
    const sessions = targets.flatMap(
      ({ place, stackName }) => tx.findSession(place, stackName) ?? [],
    );
    // Only `serve` leaves a simulated operation in progress. Its events share the world's record.
    const served = tx.worlds.filter(
      (world) => !isRealTime(world) && world.engine.active.length > 0,
    );
    const live = sessions.filter(({ world }) => isRealTime(world));
    const liveKind = selectContainerRuntime(live.map(({ world }) => world.kind));
    // An operation must not resume if the options name another cluster.
    if (live.some(({ world }) => world.engine.active.length > 0))
      await placeWorld(context, liveKind);
    for (const session of new Set([...live, ...served.map(({ kind }) => tx.session(kind))])) {
      collectNoEchoValues(context, targets);
      const aborted = await resumePending(context, session, runner);
      if (aborted !== undefined) return aborted;
    }
    const importRuntime = inferRuntimeFromImports(context, targets);
    const planning = { ...context, defaultRuntime: importRuntime ?? context.defaultRuntime };
    const attempt = await planWithPlaceholders(planning, targets, (stacks) =>
      seedAndPlan(planning, stacks),
    );
    const { plan: first, prediction } = attempt;
    targets = attempt.targets;
    if ('rejection' in first) return await reportRejection(context, targets, first, runner);
    const choice = await selectRuntime(context, targets, first, importRuntime);
    const kinds = targets.map((target) => getKind(context, target, choice));
    const cluster = await placeWorld(context, selectContainerRuntime(kinds));
    reportRuntime(choice);
    if (cluster !== undefined) request.note?.(`cluster: ${formatCluster(cluster)}`);
    if (!request.precedesStarts) noteIgnoredOptions(context, cluster ? 'kubernetes' : choice.kind);
    for (const target of targets) noteIgnoredTiming(context, target);
    const mayFallBack = request.runtime === 'auto' && !importRuntime && sessions.length === 0;
    return await buildAndDeploy(
      { ...context, prediction },
      { targets, first, choice, mayFallBack },
      runner,
    );
  } finally {
    await runner.close();
  }
}

function getKind(
  { tx }: DeployContext,
  { place, stackName }: StackTarget,
  choice: RuntimeChoice,
): RuntimeKind {
  return tx.findSession(place, stackName)?.world.kind ?? choice.kind;
}

interface ChosenDeploy {
  readonly targets: readonly StackTarget[];
  /** The plan from which the runtime was chosen. */
  readonly first: DeployPlan;
  readonly choice: RuntimeChoice;
  /** Whether to simulate the stacks if this machine cannot build an image. */
  readonly mayFallBack: boolean;
}

async function buildAndDeploy(
  context: PredictedContext,
  { targets, first, choice, mayFallBack }: ChosenDeploy,
  runner: OperationRunner,
): Promise<Outcome> {
  const simulate = async (fallback: RuntimeChoice['fallback']) => {
    const cannotRunContainers = fallback !== undefined || choice.lacksServer === true;
    const simulated = { ...context, cannotRunContainers };
    return markFallback(await deployAll(simulated, targets, first.all, runner), fallback);
  };
  const { tx, request } = context;
  const getPlanKind = ({ target }: StackPlan) => getKind(context, target, choice);
  const inContainers = first.all.filter((plan) => isRealTime({ kind: getPlanKind(plan) }));
  const [kind = choice.kind] = inContainers.map(getPlanKind);
  for (const plan of inContainers) await validateTasks(context, kind, plan, first.pending);
  const located = inContainers.length > 0 ? await useLocalImages(context, kind, targets) : targets;
  const builds = listImageBuilds(context, { ...first, all: inContainers }, located);
  const prepared =
    builds.length === 0
      ? { targets: located }
      : await prepareImages(context, kind, located, builds, runner);
  if ('reports' in prepared) {
    const { reports, localProblem: why } = prepared;
    if (why === undefined || !mayFallBack) {
      const worlds = tx.worlds.filter((world) => world.kind === kind);
      const result = await buildDeployResult(
        { ...context, defaultRuntime: kind },
        targets,
        reports,
        { worlds },
      );
      const { interrupted } = runner;
      return { result: interrupted ? markInterrupted(result) : result, interrupted };
    }
    request.note?.(`runtime: simulation (${why})`);
    return simulate('build-unavailable');
  }
  if (!isRealTime(choice) && builds.length === 0) return simulate(choice.fallback);
  // The first plan only served to choose the runtime. Plan again in that runtime's world.
  const chosen: PredictedContext = {
    ...context,
    defaultRuntime: choice.kind,
    prediction: undefined,
  };
  const aborted = await resumePending(chosen, tx.session(kind), runner);
  if (aborted !== undefined) return aborted;
  const second = seedAndPlan(chosen, prepared.targets);
  if ('rejection' in second) return reportRejection(context, targets, second, runner);
  return deployAll(chosen, prepared.targets, second.all, runner);
}

function markFallback(outcome: Outcome, fallback: RuntimeChoice['fallback']): Outcome {
  if (fallback === undefined) return outcome;
  const { result } = outcome;
  return { ...outcome, result: { ...result, runtime: { ...result.runtime, fallback } } };
}

export function seedAndPlan(context: DeployContext, targets: readonly StackTarget[]) {
  for (const target of targets) {
    const { world } = getSession(context, target);
    seedWorld(world, toEnvironmentKey(target.place), context.scenario, target.lookedUp);
    if (context.request.baseRole === 'deployed') world.base ??= createDeployedBase();
    const { startedImages: services, precedesStarts, baseRole } = context.request;
    if (precedesStarts && !baseRole)
      world.started ??= { ...(services && { services }), earlier: listTaskDefinitions(world) };
  }
  return planAll(context, targets);
}

function listTaskDefinitions({ accounts }: World): readonly string[] {
  return Object.values(accounts).flatMap(({ ecs }) => Object.keys(ecs.taskDefinitions));
}

async function deployAll(
  context: PredictedContext,
  targets: readonly StackTarget[],
  planned: readonly StackPlan[],
  runner: OperationRunner,
): Promise<Outcome> {
  if (context.request.execute) return runPlans(context, targets, planned, runner);
  const reports: StackReport[] = [];
  for (const plan of planned) reports.push(await createChangeSet(context, plan));
  const settings = planned[0] && resolveSettings(context, planned[0].target);
  const worlds = context.tx.worlds.filter(({ kind }) => kind === context.defaultRuntime);
  const result = await buildDeployResult(context, targets, reports, { worlds, settings });
  // Nothing ran outside the process.
  const runtime = { ...result.runtime, deterministic: true };
  return { result: { ...result, runtime }, interrupted: false };
}

async function reportRejection(
  context: DeployContext,
  targets: readonly StackTarget[],
  { rejection, seed }: { readonly rejection: StackReport; readonly seed: number },
  { interrupted }: OperationRunner,
): Promise<Outcome> {
  const { predict, execute, baseRole } = context.request;
  const fixes =
    predict && execute && !baseRole
      ? await import('../../deploy/fixes/validation-fixes.ts')
      : undefined;
  const report = (await fixes?.addValidationFix(context, targets, rejection)) ?? rejection;
  const run = { worlds: [], settings: { seed, timing: 'local' } } as const;
  const all = await continuePastFailures(context, targets, [report]);
  return { result: await buildDeployResult(context, all.targets, all.reports, run), interrupted };
}

/** Implements `--no-execute`. */
async function createChangeSet(context: DeployContext, planned: StackPlan): Promise<StackReport> {
  const { request, scenario } = context;
  const { target, compiled, changes, warnings, assumptions } = planned;
  const result = { ...buildUndeployedResult(target.stackName, null), changes };
  const report = { result, findings: warnings, assumptions, compiled };
  if (planned.step === 'nothing') {
    request.note?.(`Stack ${target.stackName} has no changes, so no change set was created`);
    return report;
  }
  const session = getSession(context, target);
  const { world, registry } = session;
  const { costs } = await previewUpdate(world, registry, planned, scenario);
  const changeSet = buildChangeSet(session, planned, resolveSettings(context, target), request);
  const { name, stackName } = storeChangeSet(world, changeSet);
  session.commit();
  const command = `overcast-cfn deploy --change-set ${name} --stack-name ${stackName}`;
  request.note?.(
    `Created change set ${name} for stack ${stackName}. To execute it, run: ${command}`,
  );
  return { ...report, findings: [...costs, ...warnings] };
}
