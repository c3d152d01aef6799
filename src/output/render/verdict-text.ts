import { assertNever, extractName } from '../../base/common/index.ts';
import {
  type FindingResult,
  getCombinedVerdict,
  hasFailedTest,
  type ResultDocument,
  type RuntimeSummary,
  type StackResult,
  VERDICTS,
  type Verdict,
} from '../result/index.ts';
import { countUncheckedEntries, findAlert } from './checklist-text.ts';
import { coversEnvironments, describeEnvironments } from './environment-text.ts';
import { formatSupport } from './investigation-text.ts';
import type { Paint } from './paint.ts';
import { describePrediction, summarizeOtherCourse } from './prediction-text.ts';
import type { RenderContext } from './render-context.ts';
import { isOld } from './severities.ts';
import { explainFailedStart } from './start-text.ts';
import { fitsWidth, pluralize, sanitizeText, wrapText } from './text.ts';
import { formatIsoDuration } from './time-text.ts';
import { countUncheckedChanges, describeUnchanged } from './unchecked-changes.ts';
import { explainUndetermined } from './undetermined-text.ts';
import { listCaveats } from './verdict-caveats.ts';

/** Whether the result needs a headline of its own. Otherwise, its only stack has the headline. */
export function needsTotals(result: ResultDocument): boolean {
  const { stacks, skippedStacks = [], interrupted } = result;
  if (coversEnvironments(result) || result.project?.unaffectedStacks) return true;
  return stacks.length !== 1 || skippedStacks.length > 0 || interrupted === true;
}

/** For example, `FAILED  3 stacks: 1 failed, 2 stable`. */
export function formatTotals(result: ResultDocument, paint: Paint): string {
  return `${colorOverallVerdict(result, paint)}  ${describeTotals(result)}`;
}

/** Whether the result describes the base, because the new version was not tried. */
export function isBaseFailure({ base }: ResultDocument): boolean {
  return base?.deployed === false && !base.createdInstead;
}

/** Whether the command deleted the stack, and AWS would too. */
export function isDeleted(stack: StackResult): boolean {
  const { operation, status } = stack;
  return (
    operation === 'DELETE' && status === 'DELETE_COMPLETE' && getCombinedVerdict(stack) === 'stable'
  );
}

/** Whether the command deleted all its stacks. */
export function isDeletion({ verdict, stacks }: ResultDocument): boolean {
  return verdict === 'stable' && stacks.length > 0 && stacks.every(isDeleted);
}

/**
 * For example, `NOT CHECKED (verdict STABLE)`. A command that fails does not say STABLE. Returns
 * undefined if the verdict says it all.
 */
export function formatAlert(result: ResultDocument): string | undefined {
  const alert = findAlert(result);
  return (
    alert && (failsDespiteVerdict(result) ? alert : `${alert} (verdict ${toLabel(result.verdict)})`)
  );
}

function failsDespiteVerdict(result: ResultDocument): boolean {
  return result.failedOnWarnings ?? result.failedOnUnchecked ?? hasFailedTest(result);
}

/** The heading of the only stack is also the headline of its result. */
export function colorHeading(stack: StackResult, result: ResultDocument, paint: Paint): string {
  return !needsTotals(result) && findAlert(result)
    ? colorOverallVerdict(result, paint)
    : colorStackVerdict(stack, paint);
}

export function colorOverallVerdict(result: ResultDocument, paint: Paint): string {
  const alert = formatAlert(result);
  if (alert !== undefined) return paint.warn(paint.strong(alert));
  if (isDeletion(result)) return paint.good(paint.strong('DELETED'));
  return isBaseFailure(result)
    ? paint.warn(paint.strong('BASE FAILED'))
    : colorVerdict(result.verdict, paint);
}

/** For example, `3 stacks: 1 failed, 2 stable; 1 warning`. */
export function describeTotals(result: ResultDocument): string {
  const count = result.project?.unaffectedStacks?.length ?? 0;
  if (count === 0 || result.interrupted) return describeSimulated(result);
  const text = `${pluralize(count, 'stack')} ${count === 1 ? 'is not affected and was' : 'are not affected and were'} not simulated`;
  return result.stacks.length === 0
    ? [
        text,
        ...(coversEnvironments(result) && result.project?.deployments?.[1]
          ? [describeEnvironments(result)]
          : []),
        ...listCaveats([], result),
      ].join('; ')
    : `${describeSimulated(result)}; ${text}`;
}

function describeSimulated(result: ResultDocument): string {
  const skipped = result.skippedStacks?.length ?? 0;
  if (result.interrupted && result.stacks.length === 0)
    return 'Interrupted before any stack was deployed';
  if (result.stacks.length + skipped === 0 && result.failedOnUnchecked)
    return [...countUncheckedEntries(result), ...countUncheckedChanges(result)].join('; ');
  if (result.stacks.length + skipped === 0)
    return [
      result.project ? 'No container service to check' : 'No stack was changed',
      ...countUncheckedChanges(result),
    ].join('; ');
  if (coversEnvironments(result))
    return [describeEnvironments(result), ...listCaveats(result.stacks, result)].join('; ');
  if (isDeletion(result))
    return [pluralize(result.stacks.length, 'stack'), ...listCaveats(result.stacks, result)].join(
      '; ',
    );
  if (isBaseFailure(result)) return pluralize(result.stacks.length, 'stack');
  const judged = result.stacks.filter((stack) => !isCollateral(stack));
  const counts = VERDICTS.map((verdict) => ({
    verdict,
    count: judged.filter((stack) => getCombinedVerdict(stack) === verdict).length,
  })).filter(({ count }) => count > 0);
  const parts = counts.map(({ verdict, count }) => `${count} ${toLabel(verdict).toLowerCase()}`);
  const collateral = result.stacks.length - judged.length;
  if (collateral > 0) parts.push(`${collateral} nested without errors`);
  if (skipped > 0) parts.push(`${skipped} skipped`);
  const stacks = pluralize(result.stacks.length + skipped, 'stack');
  const totals = [`${stacks}: ${parts.join(', ')}`, ...listCaveats(result.stacks, result)];
  return totals.join('; ');
}

/** States what the exit code says, where the verdict alone can suggest the opposite. */
export function describeDecision(result: ResultDocument): string | undefined {
  const { verdict, base, project, diagnosis } = result;
  const isBlocked = failsDespiteVerdict(result);
  const isUnclear = project && (verdict === 'undetermined' || verdict === 'reverted');
  if (!(base || isBlocked || isUnclear)) return undefined;
  if (failsCheck(result)) return 'The check does not pass';
  const { length } = diagnosis.filter(
    (one) => one.severity === 'warning' && one.introduced && !one.accepted,
  );
  return `The check passes${length > 0 ? `, but review ${pluralize(length, 'new warning')}` : ''}`;
}

/** Returns a suffix for a title that says which environments have the finding, and if the base does. */
export function formatRemarks(finding: FindingResult): string {
  const { severity, environments } = finding;
  const places = environments ? ` (in ${sanitizeText(environments.join(', '))})` : '';
  if (finding.accepted !== undefined)
    return `${places} (accepted: ${sanitizeText(finding.accepted).replace(/\s+/g, ' ').trim()})`;
  return isOld(finding) && severity !== 'note'
    ? `${places} (also in the base)`
    : places + formatSupport(finding);
}

/** Distinguishes a failed `--rm` from a failed deployment. */
export function describeFailedRemoval({ beforeRemoval, status }: StackResult): string | undefined {
  if (beforeRemoval?.verdict !== 'stable') return undefined;
  const final = status === null || status === beforeRemoval.status ? '' : ` (${status})`;
  return `The deployment was stable; only the --rm deletion failed${final}`;
}

/**
 * For example, `FAILED  web  ROLLBACK_COMPLETE after 41.5 s (simulated)`. A worse prediction takes
 * precedence: `WOULD HANG ON AWS  web  …`. A summary that does not fit starts on the next line.
 */
export function formatStackHeading(
  stack: StackResult,
  result: ResultDocument,
  { paint, width }: Pick<RenderContext, 'paint' | 'width'>,
): string {
  const nested = stack.parent === null ? '' : ` (in ${parseStackName(stack.parent)})`;
  const name = `${paint.strong(stack.stackName)}${nested}`;
  const join = (details: readonly string[]) => {
    const [title, text] = [`${colorHeading(stack, result, paint)}  ${name}`, details.join('; ')];
    const line = `${title}  ${text}`;
    return fitsWidth(line, width) ? line : [title, ...wrapText(text, 2, width)].join('\n');
  };
  if (stack.baseVerdict !== undefined) {
    const isOnlyOnAws = stack.status === 'CREATE_COMPLETE' && stack.baseVerdict !== 'stable';
    const summary = summarizeStack({ ...stack, verdict: stack.baseVerdict }, result);
    const remarks = isOnlyOnAws ? ['would not stabilize on AWS'] : [];
    return join([summary, ...remarks]);
  }
  const summary = describeFailedRemoval(stack) ?? summarizeStack(stack, result);
  return join([...summarizeOtherCourse(stack), summary, ...listCaveats([stack], result)]);
}

export function colorStackVerdict(stack: StackResult, paint: Paint): string {
  if (stack.baseVerdict !== undefined) return paint.warn(paint.strong('BASE FAILED'));
  if (isCollateral(stack)) return paint.faint('NO ERRORS');
  if (isDeleted(stack)) return paint.good(paint.strong('DELETED'));
  const worse = getCombinedVerdict(stack);
  return colorVerdict(worse, paint, worse === stack.verdict ? '' : ' ON AWS');
}

export function formatCombinedVerdict(stack: StackResult): string {
  if (stack.baseVerdict !== undefined) return 'base failed';
  if (isDeleted(stack)) return 'deleted';
  const worse = getCombinedVerdict(stack);
  return worse === stack.verdict ? worse : `${worse} on AWS`;
}

/** Whether a nested stack has its root's verdict only because it was rolled back with it. */
export function isCollateral({ parent, failure, verdict }: StackResult): boolean {
  return parent !== null && failure === null && (verdict === 'failed' || verdict === 'would-hang');
}

/** A request that is rejected because of a guess is `undetermined` instead of `invalid`. */
export function isRejected({ verdict, operation, failure }: StackResult): boolean {
  const isRefused = operation === null && failure?.code === 'ValidationError';
  return verdict === 'invalid' || (verdict === 'undetermined' && isRefused);
}

/** Returns undefined for self-explanatory verdicts. */
export function explainVerdict(stack: StackResult, result: ResultDocument): string | undefined {
  const { kind } = result.runtime;
  const { verdict, status, failure, onAws, baseVerdict } = stack;
  if (stack.serviceDeployment !== undefined || result.fragment) return undefined;
  if (failure?.code === 'AppNotSynthesized') return undefined;
  if (baseVerdict !== undefined) return 'This is the base. The update was not tried.';
  if (kind === 'aws' && verdict === 'undetermined') {
    return status?.endsWith('_IN_PROGRESS')
      ? 'The deployment is still in progress.'
      : 'The operation has ended, but the evidence does not show that the stack is stable.';
  }
  if (isCollateral(stack))
    return 'No resource of this stack failed. The cause is in another stack.';
  if (stack.forcedDeployments && verdict === 'failed')
    return 'A service whose new version failed was returned to its previous version.';
  const failedStart = explainFailedStart(stack, result);
  if (failedStart !== undefined) return failedStart;
  switch (verdict) {
    case 'would-hang': {
      // The prediction states the timeout.
      if (onAws?.verdict === verdict && describePrediction(stack, result.diagnosis) !== undefined)
        return undefined;
      if (kind === 'aws' && !status?.endsWith('_IN_PROGRESS'))
        return "This deployment hung until CloudFormation's default timeout.";
      if (kind === 'docker' && onAws?.verdict === 'undetermined')
        return 'The deployment does not finish here, which does not show that it hangs on AWS.';
      const hang = failure?.hang === 'likely' ? 'very likely hang' : 'hang';
      return `This deployment would ${hang} until CloudFormation's default timeout (3 h for a rolling service without a bake time).`;
    }
    case 'reverted':
      return `CloudFormation reports ${status}, but the service rolled the update back and still runs the previous version.`;
    case 'undetermined':
      if (status?.endsWith('_IN_PROGRESS') && failure === null) {
        return 'The operation is still in progress or was interrupted.';
      }
      if (onAws?.verdict === 'failed' || onAws?.verdict === 'would-hang')
        return 'Apart from the local problem, it has an error that stops it on AWS.';
      return onAws === undefined || onAws.verdict === 'undetermined' || result.project?.services
        ? explainUndetermined(stack, result)
        : 'The local outcome does not indicate a problem on AWS.';
    case 'stable':
    case 'failed':
    case 'invalid':
      return undefined;
    default:
      return assertNever(verdict);
  }
}

export function colorVerdict(verdict: Verdict, paint: Paint, where = ''): string {
  const text = `${toLabel(verdict)}${where}`;
  if (verdict === 'stable') return paint.good(paint.strong(text));
  const isWarning = verdict === 'reverted' || verdict === 'undetermined';
  return (isWarning ? paint.warn : paint.bad)(paint.strong(text));
}

export function toLabel(verdict: Verdict): string {
  return toWords(verdict).toUpperCase();
}

export function toWords(verdict: string): string {
  return verdict.replace('-', ' ');
}

export function summarizeStack(stack: StackResult, result: ResultDocument): string {
  const { runtime, diagnosis } = result;
  const { status, operation, verdict } = stack;
  if (stack.serviceDeployment) return sanitizeText(stack.serviceDeployment.summary);
  if (stack.failure?.code === 'AppNotSynthesized') return 'Not checked';
  if (isRejected(stack)) return 'Rejected; nothing was changed';
  if (stack.failure?.code === 'ImageNotBuilt')
    return `${stack.failure.reason}; nothing was changed`;
  if (operation === null || status === null) {
    const hasWarnings = diagnosis.some(({ severity }) => severity === 'warning');
    const passed = hasWarnings ? 'No errors found' : 'No problems found';
    const failed =
      verdict === 'undetermined' ? 'The deployment may fail' : 'The deployment would fail';
    const found = verdict === 'stable' ? passed : failed;
    return `${found} (static checks only)`;
  }
  if (stack.duration === null && operation === 'UPDATE')
    return `${describeUnchanged({ ...result, stacks: [stack] })} (${status})`;
  const after = stack.duration === null ? '' : ` after ${formatIsoDuration(stack.duration)}`;
  // Docker then ran single tasks, and no operation.
  const kind = result.project?.services ? 'simulation' : runtime.kind;
  return `${sanitizeText(status)}${after} (${describeRuntime({ ...runtime, kind })})`;
}

export function describeRuntime({ kind, timing, cluster }: RuntimeSummary): string {
  if (kind === 'aws') return 'on AWS';
  const name = { simulation: 'simulated', docker: 'Docker', kubernetes: 'Kubernetes' }[kind];
  const where = cluster ? sanitizeText(`${name} ${cluster.context}/${cluster.namespace}`) : name;
  return timing === 'aws' ? `${where}, AWS timing` : where;
}

/** Accepts a stack ID or a stack name. */
function parseStackName(parent: string): string {
  return /:stack\/([^/]+)\//.exec(parent)?.[1] ?? extractName(parent);
}

export function failsCheck(result: ResultDocument): boolean {
  return failsDespiteVerdict(result) || !(result.verdict === 'stable' || result.failsLikeBase);
}
