import { memoizeWeakly } from '../../../../base/common/index.ts';
import { identifyInStack } from '../../../../base/findings/index.ts';
import { selectAcrossVersions } from '../../../../deploy/planning/affected-stacks.ts';
import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import { findRootName } from '../../../../deploy/planning/placeholder-survey.ts';
import { createVariants, matchBy, type Tried } from '../../../../deploy/variants/variants.ts';
import type { FindingResult } from '../../../../output/result/index.ts';
import { selectOutcomes } from '../results/select-outcomes.ts';
import { type GroupDeployer, runGroup } from '../update/run-group.ts';
import { type GroupRun, listErrors, listFindings, type Stacks } from './group-run.ts';

export interface Rerunner {
  readonly deploy: GroupDeployer;
  /** The stacks of the base, whose links count too. */
  readonly before: Stacks | undefined;
}

type Reading = Pick<GroupRun, 'stacks' | 'outcomes'>;

export const isSameFinding = matchBy<FindingResult>(identifyInStack);

const getReadings = memoizeWeakly((rerunner: Rerunner) =>
  createVariants<readonly [GroupRun, Stacks], Reading, FindingResult>({
    identify: ([, stacks]) => stacks.flatMap((one) => [one.template, describeReading(one)]),
    simulate: ([run, stacks]) => simulateReading(run, stacks, rerunner),
    list: listErrors,
    isSame: isSameFinding,
  }),
);

/** Runs another reading of a group, and compares its errors with those of `run`. */
export function rerunGroup(
  run: GroupRun,
  stacks: Stacks,
  rerunner: Rerunner,
): Promise<Tried<Reading, FindingResult>> {
  return getReadings(rerunner).decide([run, stacks], listErrors(run));
}

/** The stacks that no difference can reach keep their results. */
async function simulateReading(
  run: GroupRun,
  stacks: Stacks,
  { deploy, before = [] }: Rerunner,
): Promise<Reading> {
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
  return a.template === b.template && describeReading(a) === describeReading(b);
}

function describeReading({
  stackName,
  parameters,
  dependsOn = [],
  parameterSources = {},
}: LinkedTarget): string {
  return JSON.stringify([stackName, parameters, dependsOn, parameterSources]);
}
