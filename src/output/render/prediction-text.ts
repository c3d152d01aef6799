// Describes what a stack is expected to do on AWS.

import { MINUTE_MS } from '../../base/common/index.ts';
import { hasTrait } from '../../base/findings/index.ts';
import {
  type FindingResult,
  getCombinedVerdict,
  type PredictedPause,
  type StackResult,
  type Verdict,
} from '../result/index.ts';
import { listConstructNames } from './constructs.ts';
import { failsApartFromOperation } from './start-text.ts';
import { formatMinuteRange, formatRoughMinutes, formatShortDuration } from './time-text.ts';

/** Omits the risks that the simulation shows to stop only tasks, after the stack has completed. */
export function listStackRisks(
  { onAws }: StackResult,
  findings: readonly FindingResult[],
): readonly string[] {
  return (onAws?.risks ?? []).filter((code) => {
    const own = findings.filter((one) => one.code === code && one.severity === 'warning');
    return own.length === 0 || own.some((one) => !one.stopsTasks || one.keepsFailing);
  });
}

/** For example, `On AWS: completes in 4 to 7 min`. */
export function describeOutcomeOnAws(
  stack: StackResult,
  findings: readonly FindingResult[],
): string | undefined {
  const { onAws, operation, changes, failure } = stack;
  if (onAws === undefined || operation === null || changes === 0) return undefined;
  if (failsApartFromOperation(stack)) return undefined;
  const { verdict, status, minutes, pauses = [] } = onAws;
  // A prediction that shows no failure must not contradict the verdict.
  if (
    ['failed', 'would-hang'].includes(stack.verdict) &&
    ['stable', 'undetermined'].includes(verdict)
  )
    return verdict === 'stable' ? explainLocalFailure(stack) : undefined;
  const time = formatMinuteRange(minutes);
  const risks = listStackRisks(stack, findings);
  const outcomes: { readonly [V in Verdict]: string } = {
    stable:
      risks.length > 0
        ? `may fail or hang (${risks.join(', ')}); otherwise takes ${time}`
        : `completes in ${time}`,
    failed: `fails after ${time} (${status})`,
    'would-hang': `${failure?.hang === 'likely' ? 'very likely ' : ''}hangs for up to ${formatRoughMinutes(minutes.high)}, then ${status}`,
    reverted: `reports ${status} after ${time}, although the service rolls back`,
    undetermined: failure === null ? `inconclusive (${status})` : 'inconclusive',
    invalid: 'the request is rejected',
  };
  return [
    `On AWS: ${outcomes[verdict]}`,
    ...(onAws.mayComplete ? ['may also complete while the service keeps restarting'] : []),
    ...pauses.map((one) => describePause(one, stack)),
  ].join('; ');
}

/** Says why a stack fails here, although its prediction completes. */
function explainLocalFailure({ services }: StackResult): string {
  return services.some(({ tasks }) =>
    tasks.some(({ stopCode }) => stopCode === 'TaskFailedToStart'),
  )
    ? 'It fails on AWS too, unless its tasks get there what they lacked here'
    : 'A local setting or local timing can be the cause (--timing aws waits as AWS does)';
}

const PAUSE_ENDINGS: { readonly [Action in PredictedPause['onTimeout']]: string } = {
  CONTINUE: 'continues',
  ROLLBACK: 'rolls back',
  FAIL: 'CloudFormation times out',
};

function describePause(pause: PredictedPause, { resources }: StackResult): string {
  const { logicalId, stage, timeoutMinutes, onTimeout } = pause;
  const name = listConstructNames(resources).get(logicalId) ?? logicalId;
  const timeout = formatShortDuration(timeoutMinutes * MINUTE_MS);
  return `${name} waits at ${stage} for ContinueServiceDeployment, and ${PAUSE_ENDINGS[onTimeout]} after ${timeout} without it`;
}

/** Leads the heading if the verdict is the local one, but AWS takes another course. */
export function summarizeOtherCourse(stack: StackResult): string[] {
  const { onAws, verdict, failure } = stack;
  if (onAws === undefined || failure === null || onAws.verdict === verdict) return [];
  if (getCombinedVerdict(stack) !== verdict) return [];
  if (onAws.verdict === 'would-hang')
    return [`hangs for up to ${formatRoughMinutes(onAws.minutes.high)} on AWS`];
  const time = formatMinuteRange(onAws.minutes);
  if (onAws.verdict === 'failed') return [`fails after ${time} on AWS`];
  return onAws.verdict === 'reverted' ? [`rolls back after ${time} on AWS`] : [];
}

/** Adds what takes most of the time to the outcome. */
export function describePrediction(
  stack: StackResult,
  findings: readonly FindingResult[],
): string | undefined {
  const { onAws, resources } = stack;
  const outcome = describeOutcomeOnAws(stack, findings);
  if (outcome === undefined || onAws?.verdict !== getCombinedVerdict(stack)) return outcome;
  if (onAws.minutes.high <= 1 || onAws.pauses) return outcome;
  const names = listConstructNames(resources);
  // The type of the resource would take a second row.
  const reason = onAws.dominatedBy.replace(
    /^the slowest resource is (\S+) \(\S+\), at/,
    '$1 takes longest,',
  );
  return `${outcome}; ${reason.replace(/\w+/g, (word) => names.get(word) ?? word)}`;
}

export function describeExpressMode({ onAws }: StackResult): string | undefined {
  if (onAws?.express === undefined) return undefined;
  const { status, minutes } = onAws.express;
  return `Express mode does not wait for stabilization and would report ${status} in ${formatMinuteRange(minutes)}.`;
}

/** For example, `Vpc 13 s → Gateway 105 s → Service 75 s`. */
export function formatCriticalPath({ onAws }: StackResult): string | undefined {
  const path = onAws?.criticalPath ?? [];
  if (path.length < 2) return undefined;
  const steps = path.map(
    ({ logicalId, seconds }) => `${logicalId} ${formatShortDuration(seconds * 1000)}`,
  );
  return `Critical path on AWS: ${steps.join(' → ')}`;
}

const AWS_OUTCOMES: { readonly [V in Verdict]?: string } = {
  'would-hang': 'hangs',
  reverted: 'rolls back',
  undetermined: 'may fail',
};

/** Explains why a stack that is stable locally is not expected to stabilize on AWS. */
export function explainAwsDifference(
  stack: StackResult,
  findings: readonly FindingResult[],
): string | undefined {
  const worse = getCombinedVerdict(stack);
  const cause = findings.find(({ severity }) => severity === 'error');
  if (stack.verdict !== 'stable' || worse === 'stable' || cause === undefined) return undefined;
  const [evidence] = cause.evidence;
  // These findings only state that a resource failed; the reason is in the evidence.
  const isGeneric =
    cause.code === 'RESOURCE-FAILED' || (cause.code === 'SERVICE-NOT-STABLE' && worse === 'failed');
  const reason = isGeneric && evidence !== undefined ? evidence.text : cause.title;
  // A container that fails after the local deployment has completed does not work here either.
  const hasCrashed = hasTrait(cause.code, 'dies');
  return `${hasCrashed ? 'Completes' : 'Works'} locally, but ${AWS_OUTCOMES[worse] ?? 'fails'} on AWS: ${reason}`;
}
