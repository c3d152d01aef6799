// Starts the services that a simulated update affects, and simulates it again with what they did.

import { computeDigest, isObject, UserError } from '../../../base/common/index.ts';
import { chooseRuntime } from '../../../deploy/planning/choose-runtime.ts';
import {
  formatServiceId,
  getStartFailure,
  type ObservedStarts,
  type Outcome,
  omitProgress,
  type ResolvedDeploy,
  type ServiceId,
} from '../../../deploy/requests/index.ts';
import { omitGivenImages } from '../../../deploy/targets/base-images.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { Workspace } from '../../../deploy/workspace/workspace.ts';
import { fitRevisions, observeStarts } from '../../stacks/index.ts';
import { noteStep } from '../load/note-step.ts';
import type { OpenedDeployment } from '../open/open-deployment.ts';
import type { StackGroup } from '../open/stack-groups.ts';
import { reportUnusable } from '../open/unchecked.ts';
import { type AffectedService, listAffectedServices } from '../select/affected-services.ts';
import { completeUpdate } from '../select/watch-update.ts';
import { type CheckedService, isExcused, isProven, type TriedService } from './checked-service.ts';
import { judgeStart } from './judge-start.ts';
import { applyStarts } from './results/apply-starts.ts';
import { runGroup } from './run-group.ts';
import { isUsableControl, useRunningImages } from './running-images.ts';
import type { GroupUpdater, WatchedUpdate } from './update-group.ts';

export interface StartedOutcome extends Outcome {
  readonly services?: readonly CheckedService[];
  /** Without a base: the services that were tried apart from their failed stacks. */
  readonly separate?: readonly TriedService[];
}

export type GroupStarter = (
  group: StackGroup,
  run: { readonly stacks: readonly StackTarget[]; readonly outcomes: readonly Outcome[] },
) => Promise<readonly StartedOutcome[]>;

interface StartContext
  extends Pick<OpenedDeployment, 'command' | 'shared' | 'facts' | 'localScenario'> {
  readonly updater: GroupUpdater;
}

interface Starts extends Omit<ObservedStarts, 'starts'> {
  readonly services: readonly CheckedService[];
}

const SIMULATED = { runtime: 'simulation', precedesStarts: true, omitsSteps: true } as const;
const NO_STARTS: ObservedStarts = { starts: [], assumptions: [], interrupted: false };

/** Returns the request of the simulation that finds the affected services, unless Docker is unavailable. */
export async function prepareSimulation(
  { backends }: Workspace,
  shared: ResolvedDeploy,
): Promise<ResolvedDeploy | undefined> {
  try {
    await chooseRuntime(shared, () => [], backends);
  } catch (error) {
    if (error instanceof UserError && error.code === 'EngineUnavailable') return undefined;
    throw error;
  }
  return { ...omitProgress(shared, 'interruptible'), ...SIMULATED, skipsFixes: true };
}

export function createGroupStarter(context: StartContext): GroupStarter {
  noteStep(context.command.request, 'runtime: docker (as requested)');
  return async (group, { stacks, outcomes }) => {
    if (outcomes.some(({ interrupted }) => interrupted)) return outcomes;
    const all: Starts[] = [];
    try {
      for (const [update, names] of groupByUpdate(group, stacks, outcomes, context.updater)) {
        if (!all.some(({ interrupted }) => interrupted))
          all.push(await startUpdate(update, names, context));
      }
    } catch (error) {
      return [{ result: reportUnusable(error, stacks[0]?.stackName ?? ''), interrupted: false }];
    }
    const services = all.flatMap((one) => one.services);
    const assumptions = all.flatMap((one) => one.assumptions);
    const isInterrupted = all.some(({ interrupted }) => interrupted);
    const replayed = isInterrupted ? undefined : await replay(group, stacks, services, context);
    return (replayed ?? outcomes).map(({ result, interrupted }, index, { length }) => ({
      ...applyStarts(result, services, assumptions),
      interrupted: interrupted || (isInterrupted && index === length - 1),
    }));
  };
}

/** A stack that another one's failure stopped has an update of its own. */
function groupByUpdate(
  { borrowed = [] }: StackGroup,
  stacks: readonly StackTarget[],
  outcomes: readonly Outcome[],
  { findUpdate }: GroupUpdater,
): ReadonlyMap<WatchedUpdate, readonly string[]> {
  const tried = outcomes
    .flatMap(({ result }) => result.stacks)
    .flatMap(({ stackName, baseVerdict }) => (baseVerdict === undefined ? stackName : []));
  const names = new Map<WatchedUpdate, readonly string[]>();
  for (const stack of stacks) {
    const update = findUpdate(stack);
    if (update && tried.includes(stack.stackName) && !borrowed.includes(stack.stackName))
      names.set(update, [...(names.get(update) ?? []), stack.stackName]);
  }
  return names;
}

async function startUpdate(
  update: WatchedUpdate,
  stackNames: readonly string[],
  context: StartContext,
): Promise<Starts> {
  const { shared } = context;
  const { watch, base, head, isSourceUnknown } = update;
  const isOwn = ({ stackName }: ServiceId) => stackNames.includes(stackName);
  const { containers = isSourceUnknown ? shared.localContainers : undefined } =
    context.command.base?.project ?? {};
  const entries = { base: containers, head: shared.localContainers };
  const recorded = await completeUpdate(watch.update, shared, [base, head], context.localScenario);
  const found = await listAffectedServices(recorded, { base, head, entries, isSourceUnknown });
  const affected = found.affected.filter(({ service }) => isOwn(service));
  const selected = affected.map(({ service }) => service);
  // Each revision starts in an account of its own, which would generate its own placeholders.
  const inputs = { request: shared, scenario: context.localScenario };
  const fitted =
    selected.length > 0
      ? await fitRevisions(context.command.workspace, inputs, base, head)
      : update;
  const change = await observeOnce(shared, fitted.head, selected, context);
  const doubted = affected.filter(
    ({ service, isNew }) =>
      !isNew && !change.interrupted && needsControl(findStart(change, service)),
  );
  const control = await observeControls({ ...update, ...fitted }, doubted, change, context);
  const interrupted = change.interrupted || control.interrupted;
  const services = [...selected, ...found.unaffected.filter(isOwn)].map(
    (service): CheckedService => {
      const own = affected.find((one) => isSameService(one.service, service));
      const start = findStart(change, service);
      // Without its control, a failure decides nothing.
      if (start === undefined || interrupted) return { service };
      if (own === undefined) return { service, needed: start };
      const old = findStart(control, service);
      return {
        service,
        tried: { affected: own, start, base: old, judgment: judgeStart(start, old) },
      };
    },
  );
  return { services: interrupted ? [] : services, assumptions: change.assumptions, interrupted };
}

/**
 * Starts the images that run on AWS first. Unless they fail like the change, the base starts too,
 * because it can have a fault that is not deployed yet.
 */
async function observeControls(
  { base, head, isSourceUnknown }: WatchedUpdate,
  doubted: readonly AffectedService[],
  change: ObservedStarts,
  context: StartContext,
): Promise<Omit<ObservedStarts, 'assumptions'>> {
  const { shared, facts } = context;
  const note = (text: string) => shared.note?.(`base: ${text}`);
  // A base that has the same crash can reach it a little later than the change.
  const uptimes = change.starts.map((start) => getStartFailure(start)?.uptimeMs ?? 0);
  const watchMs = Math.max(shared.watchMs, ...uptimes.map((ms) => ms * 2));
  const request = { ...omitGivenImages(shared, head), note, watchMs };
  const { stacks, services: known } = useRunningImages(base, doubted, facts);
  const running = await observeOnce(request, stacks, known, context);
  if (running.interrupted) return running;
  const findControl = (observed: ObservedStarts, service: ServiceId) => {
    const [start, control] = [findStart(change, service), findStart(observed, service)];
    if (!start || !control) return undefined;
    const isDeployed = isSourceUnknown || observed === running;
    const judgment = judgeStart(start, control);
    if (isDeployed && !isUsableControl(control, start, judgment)) return undefined;
    return { control, kind: judgment.kind, isOld: isExcused(judgment) };
  };
  const services = doubted.map(({ service }) => service);
  const open = services.filter((one) =>
    isSourceUnknown ? !known.includes(one) : !findControl(running, one)?.isOld,
  );
  const own = await observeOnce(request, base, open, context);
  const starts = services.flatMap((service) => {
    const [built, pulled] = [own, running].map((one) => findControl(one, service));
    return (built?.kind === 'no-control' ? (pulled ?? built) : (built ?? pulled))?.control ?? [];
  });
  return { starts, interrupted: own.interrupted };
}

function needsControl(start: ObservedStarts['starts'][number] | undefined): boolean {
  const kind = start?.obstacle?.kind;
  return start?.outcome === 'failed' || kind === 'image' || kind === 'machine';
}

function findStart({ starts }: Pick<ObservedStarts, 'starts'>, service: ServiceId) {
  return starts.find((one) => isSameService(one.service, service));
}

function isSameService(a: ServiceId, b: ServiceId): boolean {
  return formatServiceId(a) === formatServiceId(b);
}

/** The starts of each check, by their inputs. Environments can have the same. */
const OBSERVED = new WeakMap<object, Map<string, ObservedStarts>>();

export async function observeOnce(
  shared: ResolvedDeploy,
  stacks: readonly StackTarget[],
  services: readonly ServiceId[],
  { command: { workspace, loaded }, localScenario: scenario }: Omit<StartContext, 'updater'>,
): Promise<ObservedStarts> {
  if (services.length === 0 || stacks.length === 0) return NO_STARTS;
  const names = stacks.map(({ stackName }) => stackName);
  const request = {
    ...shared,
    stacks: names,
    stackName: names[0] ?? '',
    omitsSteps: true,
  } as const;
  const known = OBSERVED.get(loaded.files) ?? new Map<string, ObservedStarts>();
  OBSERVED.set(loaded.files, known);
  const text = JSON.stringify([request, stacks, scenario, services], (_key, value: unknown) =>
    isObject(value) && typeof value['locate'] === 'function'
      ? [value['file'], value['text']]
      : value,
  );
  const key = computeDigest('sha256', text);
  const observed =
    known.get(key) ??
    (await observeStarts(workspace, request, { stacks, scenario, notes: [] }, services));
  known.set(key, observed);
  return observed;
}

/** A failure that the change may not cause says nothing about the update. */
function replay(
  group: StackGroup,
  stacks: readonly StackTarget[],
  services: readonly CheckedService[],
  { shared, updater }: StartContext,
): Promise<readonly Outcome[]> {
  const entries = services.flatMap(({ service, tried }) => {
    if (tried === undefined || !(tried.judgment.kind === 'healthy' || isProven(tried))) return [];
    const { images, outcome, hasOutsideTargets = false } = tried.start;
    const started = { images, isHealthy: outcome === 'healthy', hasOutsideTargets };
    return [[formatServiceId(service), started] as const];
  });
  const startedImages = Object.fromEntries(entries);
  const options = { ...shared, ...SIMULATED, startedImages };
  return runGroup(stacks, (rest) => updater.update(group, rest, options));
}
