import { isDeepStrictEqual } from 'node:util';
import { selectAcrossVersions } from '../../../../deploy/planning/affected-stacks.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import { findRootName } from '../../../../deploy/planning/placeholder-survey.ts';
import { selectOutcomes } from '../results/select-outcomes.ts';
import { type GroupDeployer, runGroup } from '../update/run-group.ts';
import { type GroupRun, listFindings, type Stacks } from './group-run.ts';

export interface Rerunner {
  readonly deploy: GroupDeployer;
  /** The stacks of the base, whose links count too. */
  readonly before: Stacks | undefined;
}

/** Runs another reading of a group. The stacks that no difference can reach keep their results. */
export async function rerunGroup(
  run: GroupRun,
  stacks: Stacks,
  { deploy, before = [] }: Rerunner,
): Promise<Pick<GroupRun, 'stacks' | 'outcomes'>> {
  const isIn = (all: Stacks, stack: LinkedTarget) => all.some((one) => isSameReading(one, stack));
  const changed = [
    ...stacks.filter((one) => !isIn(run.stacks, one)),
    ...run.stacks.filter((one) => !isIn(stacks, one)),
  ].map(({ stackName }) => stackName);
  const { affected, simulated } = selectAcrossVersions(stacks, changed, [run.stacks, before]);
  const kept = stacks.filter((one) => !simulated.includes(one)).map(({ stackName }) => stackName);
  const reported = run.outcomes.flatMap(({ result }) =>
    result.stacks.map(({ stackName }) => stackName),
  );
  // The finding of a dependency can come from a stack that would be omitted.
  const losesFinding = listFindings(run)
    .filter(({ severity }) => severity !== 'note')
    .map(({ stackName }) => findRootName(stackName, stacks) ?? '')
    .some((name) => !affected.has(name) && simulated.some(({ stackName }) => stackName === name));
  if (kept.length === 0 || losesFinding || !kept.every((name) => reported.includes(name)))
    return { stacks, outcomes: await runGroup(stacks, deploy) };
  return {
    // A start finds the update of a stack by the object that was deployed.
    stacks: stacks.map((one) =>
      simulated.includes(one) ? one : (run.stacks.find((old) => isSameReading(old, one)) ?? one),
    ),
    outcomes: [
      ...selectOutcomes(run.outcomes, (name) => kept.includes(name)),
      ...(await runGroup(simulated, deploy)),
    ],
  };
}

function isSameReading(a: LinkedTarget, b: LinkedTarget): boolean {
  const describe = ({
    stackName,
    parameters,
    dependsOn = [],
    parameterSources = {},
  }: LinkedTarget) => [stackName, parameters, dependsOn, parameterSources];
  return a.template === b.template && isDeepStrictEqual(describe(a), describe(b));
}
