// Runs a group, and corrects the guesses of discovery that its result contradicts.

import { memoize } from '../../../../base/common/index.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import { isStated, type ParsedStack } from '../../../../input/discovery/index.ts';
import type { OpenedEnvironment } from '../../open/open-environment.ts';
import type { StackGroup } from '../../open/stack-groups.ts';
import { readsFiles } from '../../select/environment-inputs.ts';
import type { OpenUpdate } from '../history/earlier-base.ts';
import type { Route } from '../select-route.ts';
import { type GroupDeployer, runGroup } from '../update/run-group.ts';
import type { GroupContext } from './attached-faults.ts';
import { type GroupRun, isInterrupted, runWithGuesses } from './guessed-links.ts';
import type { Stacks } from './reading-runs.ts';

/**
 * Replays earlier commits once, for the reading that suits the base. If they show that other versions
 * are deployed, the reading is chosen again.
 *
 * @param stacks - Those of the group that are simulated
 */
export async function runAsDeployed(
  group: StackGroup,
  stacks: StackGroup['stacks'],
  route: Route,
  opened: OpenedEnvironment,
): Promise<GroupRun> {
  const open = route.createOpener?.();
  const choose = (deploy: GroupDeployer): Promise<GroupRun> =>
    chooseReading(group, stacks, { ...route, deploy }, opened);
  if (open === undefined) return choose(route.deploy);
  const updates: { readonly stacks: Stacks; readonly update: OpenUpdate }[] = [];
  const openOnce = async (own: Stacks): Promise<OpenUpdate> => {
    const known = updates.find(
      ({ stacks: all }) => all.length === own.length && all.every((one, at) => one === own[at]),
    );
    const update = known?.update ?? (await open(own));
    updates.push({ stacks: own, update });
    return update;
  };
  const run = await choose(async (own) => (await openOnce(own)).outcome);
  if (isInterrupted(run.outcomes) || updates.every(({ update }) => !update.complete)) return run;
  let isChanged = false;
  const finish = memoize(async ({ outcome, complete }: OpenUpdate) => {
    const completed = await complete?.();
    isChanged ||= completed !== undefined;
    return completed ?? outcome;
  });
  const deployFully: GroupDeployer = async (own) => finish(await openOnce(own));
  // The history of a stack of which only the attachments are left needs its whole template.
  const isPartial = run.stacks.some(({ faultyResources }) => faultyResources);
  if (!isPartial) await runGroup(run.stacks, deployFully);
  return isPartial || isChanged ? choose(deployFully) : run;
}

async function chooseReading(
  group: StackGroup,
  stacks: StackGroup['stacks'],
  { deploy, updater }: Route,
  { project, mode, command: { loaded, base } }: OpenedEnvironment,
): Promise<GroupRun> {
  const run = await runWithGuesses({ ...group, stacks }, deploy, project);
  // A CDK app states its stacks and their order.
  if (group.app || stacks.length < 2) return run;
  const [{ isolateAttachedFaults }, { tryOtherReadings }, { readFootprint }] = await Promise.all([
    import('./attached-faults.ts'),
    import('./readings.ts'),
    import('../../../../deploy/planning/stack-footprint.ts'),
  ]);
  const before = base && updater?.getBaseStacks(group);
  const describe = (stack: LinkedTarget): string =>
    JSON.stringify([
      stack.template.text,
      stack.parameters,
      readsFiles(stack.template.text) &&
        readFootprint(stack, () => undefined).nested.map(({ text }) => text),
    ]);
  const isChanged = memoize((name: string): boolean => {
    const [old, next] = [before, stacks].map((all) =>
      all?.find(({ stackName }) => stackName === name),
    );
    const path = project.stacks.find((one) => one.name === name)?.template ?? '';
    if (base === undefined || next === undefined) return false;
    return old
      ? describe(old) !== describe(next)
      : !next.isAttached || base.files.read(path) !== loaded.files.read(path);
  });
  const isGuessed = ({ stack, deployment }: ParsedStack): boolean =>
    !deployment && project.stacks.some((one) => one.template === stack.template && one.isOptional);
  const context: GroupContext = {
    project,
    files: loaded.files,
    deploy,
    before,
    stated: [project, base?.project]
      .flatMap((one) => one?.linking?.inputs ?? [])
      .flatMap((parsed) =>
        isStated({ parsed }) && !isGuessed(parsed) ? parsed.stack.template : [],
      ),
    hasFacts: mode.kind === 'account',
    isChanged: ({ stackName }) => isChanged(stackName),
  };
  return tryOtherReadings(run.stacks, await isolateAttachedFaults(run, context), context);
}
