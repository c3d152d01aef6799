// Joins the result of a simulated update with the starts of its services.

import { getPolicy, isFindingCode, omitSuffixes } from '../../../../base/findings/index.ts';
import {
  type FindingResult,
  markFailedStart,
  type ResultDocument,
  type StackResult,
} from '../../../../output/result/index.ts';
import { type CheckedService, isProven, type TriedService } from '../checked-service.ts';

/**
 * Removes what the simulation made of an observed failure, which `inspect` then reports once.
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
      if (tried === undefined || !isProven(tried)) return { ...checked, ...(tried && { tried }) };
      const replayed = result.diagnosis.filter((one) => isAboutStart(one, tried, result.stacks));
      return { ...checked, tried: { ...tried, replayed } };
    });
  const tried = services.flatMap((one) => one.tried ?? []);
  const replayed = tried.flatMap((one) => one.replayed ?? []);
  const markStack = (stack: StackResult): StackResult => {
    const failed = tried.find(
      (one) => one.start.service.stackName === stack.stackName && isProven(one),
    );
    if (failed === undefined) return stack;
    const endsEarly = failed.start.failure?.kind === 'build' || failed.affected.hasCircuitBreaker;
    return markFailedStart(stack, endsEarly ? 'failed' : 'would-hang');
  };
  const { proof } = result;
  const open = tried.flatMap(({ start }) => start.assumptions ?? []);
  const kinds = Object.fromEntries(open.map((text) => [text, 'container-start'] as const));
  return {
    services,
    result: {
      ...result,
      runtime: { ...result.runtime, kind: 'docker', deterministic: false },
      assumptions: [...new Set([...open, ...result.assumptions, ...assumed])],
      // The only next step of `check` is to use Docker.
      ...(proof && {
        proof: { areas: proof.areas, assumptionKinds: { ...proof.assumptionKinds, ...kinds } },
      }),
      stacks: result.stacks.map(markStack),
      diagnosis: result.diagnosis.filter((one) => !replayed.includes(one)),
    },
  };
}

function isAboutStart(
  { code, stackName, logicalId, severity }: FindingResult,
  { start: { service, findings } }: TriedService,
  stacks: readonly StackResult[],
): boolean {
  const own = findings.filter((one) => one.severity === 'error');
  const path = [service.stackName, ...service.nestedPath].join('-');
  const isOwn = [{ stackName: path, logicalId: service.logicalId }, ...own].some(
    (one) => one.logicalId === logicalId && omitSuffixes(one.stackName) === omitSuffixes(stackName),
  );
  if (!isOwn || severity === 'note' || !isFindingCode(code)) return false;
  if (code === 'VALUE-INVENTED')
    return stacks.some(({ failure }) => failure?.logicalId.split('/').at(-1) === service.logicalId);
  return own.some((one) => one.code === code) || getPolicy({ code }).scenario.includes('images');
}
