// Joins the result of a deployment with the starts of its services.

import {
  getPolicy,
  identifySubject,
  isFindingCode,
  omitSuffixes,
} from '../../../../base/findings/index.ts';
import { NO_TASK_REASONS } from '../../../../deploy/pipeline/coverage.ts';
import type { ServiceId, ServiceStart } from '../../../../deploy/requests/index.ts';
import {
  type AreaCoverage,
  type FindingResult,
  findOwningStack,
  getWorstVerdict,
  markFailedStart,
  type ResultDocument,
  type StackResult,
} from '../../../../output/result/index.ts';
import {
  type CheckedService,
  findAwaited,
  hasStarted,
  isProven,
  judgeFailedStart,
  runsStockImage,
  type TriedService,
} from '../starts/checked-service.ts';
import { listFailedStacks } from '../starts/select-starts.ts';

/**
 * Removes what the deployment made of an observed failure, which `inspect` then reports once.
 *
 * @param all - The services of the whole group
 * @param assumed - The assumptions of the starts
 */
export function applyStarts(
  result: ResultDocument,
  all: readonly CheckedService[],
  assumed: readonly string[],
): { readonly result: ResultDocument; readonly services: readonly CheckedService[] } {
  const services = all
    .filter(({ service }) => result.stacks.some(({ stackName }) => stackName === service.stackName))
    .map(({ tried, ...checked }): CheckedService => {
      if (tried === undefined || !replacesFindings(tried))
        return { ...checked, ...(tried && { tried }) };
      const replayed = result.diagnosis.filter((one) => isAboutStart(one, tried, result.stacks));
      return { ...checked, tried: { ...tried, replayed } };
    });
  const tried = services.flatMap((one) => one.tried ?? []);
  const replayed = tried.flatMap((one) => one.replayed ?? []);
  const markStack = (stack: StackResult): StackResult => {
    const failed = tried.filter(
      (one) => one.start.service.stackName === stack.stackName && isProven(one),
    );
    if (failed.length === 0) return stack;
    return markFailedStart(stack, getWorstVerdict(failed.map(judgeFailedStart)));
  };
  const { proof } = result;
  const open = tried.flatMap(({ start }) => start.assumptions ?? []);
  const kinds = Object.fromEntries(open.map((text) => [text, 'container-start'] as const));
  return {
    services,
    result: {
      ...result,
      runtime: { ...result.runtime, kind: 'docker', deterministic: false },
      assumptions: [
        ...new Set([...open, ...result.assumptions, ...tried.flatMap(summarizeStart), ...assumed]),
      ],
      // The only next step of `check` is to use Docker.
      ...(proof && {
        proof: {
          areas: proof.areas.map((area) => coverIdleStarts(area, tried)),
          assumptionKinds: { ...proof.assumptionKinds, ...kinds },
        },
      }),
      stacks: result.stacks.map(markStack),
      diagnosis: result.diagnosis.filter((one) => !replayed.includes(one)),
    },
  };
}

/** The errors of a failed creation stay, because they explain its events. */
function replacesFindings(tried: TriedService): boolean {
  return (
    tried.occasion.kind !== 'unreached' &&
    !findAwaited(tried) &&
    (isProven(tried) || runsStockImage(tried))
  );
}

function summarizeStart(tried: TriedService): readonly string[] {
  const { logicalId } = tried.start.service;
  const awaited = findAwaited(tried);
  if (awaited) return [`A task of ${logicalId} would start, which was not checked: ${awaited}`];
  if (tried.occasion.kind === 'change' || !hasStarted(tried.start)) return [];
  return [`One task of ${logicalId} was started in a container, after the stack operation`];
}

function coverIdleStarts(coverage: AreaCoverage, all: readonly TriedService[]): AreaCoverage {
  const { area } = coverage;
  const starts = all.flatMap(({ occasion, start }) => (occasion.kind === 'change' ? [] : start));
  const isCovered = ({ outcome, passedChecks, hasOutsideTargets }: ServiceStart): boolean =>
    outcome === 'healthy' &&
    (area === 'container-start' ||
      (area === 'health' && passedChecks === true && !hasOutsideTargets));
  if (starts.length === 0 || !starts.every(isCovered)) return coverage;
  const reasons = coverage.reasons.filter(
    (reason) => !Object.values(NO_TASK_REASONS).includes(reason),
  );
  return { area, reasons, status: reasons.length > 0 ? 'partial' : 'checked' };
}

/**
 * Adds to the failed stacks of a creation what follows from their files.
 *
 * @param unobserved - The services whose containers did not run, and so refute no warning
 */
export function applySimulation(
  result: ResultDocument,
  simulated: readonly FindingResult[],
  unobserved: readonly ServiceId[],
): ResultDocument {
  const failed = listFailedStacks(result);
  const roots = result.stacks.filter(({ parent }) => parent === null);
  const isUnrefuted = (finding: FindingResult): boolean => {
    const { services = [] } = roots.find((one) => one.stackName === finding.stackName) ?? {};
    const isUnobserved = ({ logicalId }: { readonly logicalId: string | null }): boolean =>
      unobserved.some((one) => one.stackName === finding.stackName && one.logicalId === logicalId);
    return finding.harm !== undefined && services.length > 0 && services.every(isUnobserved);
  };
  const hidden = simulated.filter(
    (one) =>
      (isUnrefuted(one) ||
        (failed.includes(findOwningStack(one, roots)) && followsFromFiles(one))) &&
      !result.diagnosis.some((other) => identifySubject(one) === identifySubject(other)),
  );
  const faulty = hidden.flatMap((one) =>
    one.severity === 'error' ? findOwningStack(one, roots) : [],
  );
  return {
    ...result,
    stacks: result.stacks.map((stack) =>
      faulty.includes(stack.stackName) ? markFailedStart(stack, 'failed') : stack,
    ),
    diagnosis: [...result.diagnosis, ...hidden],
  };
}

function followsFromFiles({ code, severity }: FindingResult): boolean {
  if (severity === 'note' || !isFindingCode(code)) return false;
  const { leavesOpen, scenario } = getPolicy({ code });
  return leavesOpen === undefined && !scenario.includes('images');
}

function isAboutStart(
  { code, stackName, logicalId, severity, introduced }: FindingResult,
  { start: { service, findings } }: TriedService,
  stacks: readonly StackResult[],
): boolean {
  const own = findings.filter((one) => one.severity === 'error');
  const path = [service.stackName, ...service.nestedPath].join('-');
  const isOwn = [{ stackName: path, logicalId: service.logicalId }, ...own].some(
    (one) => one.logicalId === logicalId && omitSuffixes(one.stackName) === omitSuffixes(stackName),
  );
  if (!isOwn || introduced === false || severity === 'note' || !isFindingCode(code)) return false;
  if (code === 'VALUE-INVENTED')
    return stacks.some(({ failure }) => failure?.logicalId.split('/').at(-1) === service.logicalId);
  return own.some((one) => one.code === code) || getPolicy({ code }).scenario.includes('images');
}
