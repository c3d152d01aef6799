import { UserError } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { getWorstVerdict, type StackResult, type Verdict } from '../../output/result/index.ts';
import type { PredictedRun } from '../prediction/predict.ts';
import type { StackTarget } from '../targets/targets.ts';
import { listReplacedResources } from './review.ts';

export interface TrialRun extends PredictedRun {
  /** An error in another stack, which is stable without the change. */
  readonly harm?: Finding | undefined;
}

/** How one stack and its nested stacks ended in a trial deployment. */
export interface TrialOutcome extends Pick<TrialRun, 'harm'> {
  readonly verdict: Verdict;
  readonly status: string | null;
  readonly findings: readonly Finding[];
  /** The logical IDs of the resources that the trial replaced. */
  readonly replaced: readonly string[];
  readonly deleted?: readonly string[];
}

/** The outcome is `undetermined` if the deployment does not reach the stack. */
export async function runTrial(
  target: StackTarget,
  deploy: () => Promise<TrialRun>,
): Promise<TrialOutcome> {
  try {
    const run = await deploy();
    const { results, findings } = filterByStack(target, run);
    const verdicts = results.map((result) => result.verdict);
    const verdict = verdicts.length === 0 ? 'undetermined' : getWorstVerdict(verdicts);
    return {
      verdict,
      status: results[0]?.status ?? null,
      findings,
      harm: run.harm,
      replaced: listReplacedResources(run.results),
      deleted: results
        .flatMap(({ events }) => events)
        .flatMap(({ status, logicalId }) => (status.startsWith('DELETE_') ? logicalId : [])),
    };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { verdict: 'invalid', status: null, findings: [], replaced: [] };
  }
}

/** Another region can have a stack with the same name. */
export function isResultOf({ stackName, place }: StackTarget, result: StackResult): boolean {
  const there = `:${place.region}:${place.accountId}:stack/`;
  return result.stackName === stackName && result.stackId?.includes(there) !== false;
}

/** Includes nested stacks, which follow their parent in the results. */
export function filterByStack(
  target: StackTarget,
  { results, findings }: PredictedRun,
): PredictedRun {
  const family = new Set<string | null>();
  const own = results.filter((result) => {
    const isOwn =
      isResultOf(target, result) || (result.parent !== null && family.has(result.parent));
    if (isOwn) family.add(result.stackId);
    return isOwn;
  });
  const names = new Set(own.map((result) => result.stackName));
  return {
    results: own,
    findings: findings.filter((finding) => names.has(finding.stackName ?? '')),
  };
}
