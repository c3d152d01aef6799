// Says which environments a check covered, and shows a fault that they share once.

import {
  type DeploymentSummary,
  type FindingResult,
  findOwningStack,
  mapCauses,
  type ResultDocument,
  type Verdict,
} from '../result/index.ts';
import { pluralize, sanitizeText } from './text.ts';

/** Whether the command considered more environments than its first. */
export function coversEnvironments({ project, stacks }: ResultDocument): boolean {
  const deployments = project?.deployments ?? [];
  return (
    deployments.some(({ state, reason }) => state === 'unaffected' || reason) ||
    deployments.filter(({ state }) => state === 'checked').length > 1 ||
    stacks.some(({ environment }) => environment !== undefined)
  );
}

/** For example, `environment prod, 1 of 3`, or `staging: 1 new error. prod is stable`. */
export function describeEnvironments(result: ResultDocument): string | undefined {
  const deployments = result.project?.deployments ?? [];
  if (coversEnvironments(result)) return sanitizeText(describeEach(deployments, result));
  const own = deployments.find(({ state }) => state !== 'not-checked');
  if (own === undefined && deployments.length > 0)
    return `default settings, ${pluralize(deployments.length, 'environment')} not checked`;
  if (own === undefined || deployments.length === 1) return undefined;
  return `environment ${sanitizeText(own.environment)}, 1 of ${deployments.length}`;
}

type Entry = Omit<DeploymentSummary, 'statedIn'>;

const PREDICATES: { readonly [V in Verdict]?: string } = {
  failed: 'failed',
  'would-hang': 'would hang',
};

function describeEach(deployments: readonly Entry[], result: ResultDocument): string {
  // The default settings and the files outside any environment can fail too.
  const unlisted = result.diagnosis.filter(
    ({ severity, environments }) =>
      severity === 'error' && listErrorOwners(environments, deployments).length === 0,
  );
  const rank = ({ verdict }: Entry) => (verdict === undefined ? 2 : Number(verdict === 'stable'));
  const groups = new Map<string, Entry[]>();
  for (const one of deployments.toSorted((a, b) => rank(a) - rank(b))) {
    const key = describeState(one, result, 'is');
    groups.set(key, [...(groups.get(key) ?? []), one]);
  }
  const sentences = [...groups].map(([text, group]) => {
    const names = group.map(({ environment }) => environment).join(', ');
    return `${names}${group[1] ? describeState(group[1], result, 'are') : text}`;
  });
  return [...(unlisted.length > 0 ? [countErrors(unlisted)] : []), ...sentences].join('. ');
}

/** A finding lists its environments only if several were simulated. */
function listErrorOwners(names: readonly string[] | undefined, deployments: readonly Entry[]) {
  return deployments.filter(
    ({ environment, verdict = 'stable' }) =>
      verdict !== 'stable' && (names?.includes(environment) ?? true),
  );
}

function describeState(entry: Entry, { diagnosis }: ResultDocument, verb: string): string {
  const { state, verdict, reason } = entry;
  const errors = diagnosis.filter(
    (one) => one.severity === 'error' && listErrorOwners(one.environments, [entry]).length > 0,
  );
  const suffix = reason === undefined ? '' : ` (${reason})`;
  if (errors.length > 0) return `: ${countErrors(errors)}${suffix}`;
  if (verdict) return ` ${PREDICATES[verdict] ?? `${verb} ${verdict}`}${suffix}`;
  return ` ${verb} not ${state === 'unaffected' ? 'affected' : 'checked'}${suffix}`;
}

function countErrors(errors: readonly FindingResult[]): string {
  const added = errors.filter(({ introduced }) => introduced).length;
  if (added > 0) return pluralize(added, 'new error');
  return pluralize(errors.length, errors[0]?.introduced === false ? 'old error' : 'error');
}

/** Omits the findings that an earlier environment has, and the stacks that fail only for those. */
export function omitRepeatedFaults(result: ResultDocument): ResultDocument {
  if (!result.diagnosis.some(({ environments = [] }) => environments.length > 1)) return result;
  const byName = new Map(result.stacks.map((stack) => [stack.stackName, stack]));
  const findOwner = (one: FindingResult) => byName.get(findOwningStack(one, result.stacks));
  const diagnosis = result.diagnosis.filter(
    (one) => (one.environments?.indexOf(findOwner(one)?.environment ?? '') ?? 0) <= 0,
  );
  const owners = new Set(diagnosis.map(findOwner));
  const [before, after] = [mapCauses(result), mapCauses({ ...result, diagnosis })];
  const stacks = result.stacks.filter(
    (stack) => owners.has(stack) || !before.get(stack)?.length || after.get(stack)?.length,
  );
  return { ...result, stacks, diagnosis };
}
