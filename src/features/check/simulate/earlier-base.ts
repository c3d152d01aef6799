// An invalid base was never deployed, so the deployed version is one of its ancestors.

import { mkdirSync } from 'node:fs';
import { UserError } from '../../../base/common/index.ts';
import { join } from '../../../base/host/index.ts';
import { markFindings } from '../../../deploy/pipeline/new-findings.ts';
import type { CheckRequest, Outcome } from '../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { listAncestors } from '../../../input/discovery/index.ts';
import type { FindingResult, ResultDocument } from '../../../output/result/index.ts';
import { listWithDependencies, omitInvalid, omitStacks } from '../../stacks/index.ts';
import { type BaseRevision, readBaseRevision } from '../load/base-revision.ts';
import type { LoadedProject } from '../load/load-project.ts';
import type { GroupBase } from '../open/open-base.ts';

/** Each attempt copies the revision, and synthesizes its app if it has one. */
const MAX_ANCESTORS = 5;

export interface EarlierBases {
  /** The ancestors that were read so far. */
  readonly opened: readonly BaseRevision[];
  /** Reads the ancestors on demand, the latest first, until one cannot be read. */
  list(): Iterable<BaseRevision>;
}

export function createEarlierBases(
  { revision, isGiven }: BaseRevision,
  head: LoadedProject,
  { note, ...quiet }: CheckRequest,
  outdir: string,
): EarlierBases {
  const opened: BaseRevision[] = [];
  function* list(): Iterable<BaseRevision> {
    if (isGiven) return;
    for (const [index, commit] of listAncestors(revision, MAX_ANCESTORS).entries()) {
      const directory = join(outdir, commit);
      // A failed attempt leaves its directory.
      if (!opened[index] && mkdirSync(directory, { recursive: true }) === undefined) return;
      try {
        opened[index] ??= readBaseRevision(commit, head, quiet, directory);
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        note?.(`base: An earlier commit cannot be used. ${error.message}`);
        return;
      }
      yield opened[index];
    }
  }
  return { opened, list };
}

/**
 * A creation in place of an update repeats requests that the change does not, and an invalid base
 * shows few of its findings. If that creation is in doubt, the latest valid ancestor is updated.
 *
 * @returns `created` if no valid ancestor can be reproduced
 */
export async function updateEarlierBase(
  created: Outcome,
  earlier: EarlierBases,
  update: (base: BaseRevision, invalidNames: readonly string[]) => Promise<Outcome>,
): Promise<Outcome> {
  const { base, diagnosis, stacks } = created.result;
  const invalid = diagnosis.flatMap((one) => (one.code === 'BASE-FAILED' ? one.stackName : []));
  const others = stacks.filter((one) => one.parent === null && !invalid.includes(one.stackName));
  const { diagnosis: own } = omitStacks(created.result, others);
  if (created.interrupted || !base?.createdInstead || !mayDifferInUpdate(own)) return created;
  for (const ancestor of earlier.list()) {
    const { result, interrupted } = await update(ancestor, invalid);
    if (interrupted) return { ...created, interrupted };
    if (result.base?.createdInstead) continue;
    const isUsable = result.base?.deployed && (await ancestor.listUnreproduced()).length === 0;
    if (!isUsable) break;
    return { interrupted, result: replaceCreation(created.result, result, base.target, ancestor) };
  }
  return created;
}

function mayDifferInUpdate(findings: readonly FindingResult[]): boolean {
  const errors = findings.filter(({ severity }) => severity === 'error');
  const failsOnlyAtFirst = errors.length > 0 && errors.every((one) => one.firstCreationOnly);
  return failsOnlyAtFirst || findings.some((one) => one.introduced && one.severity !== 'note');
}

/** Takes only the invalid stacks from the ancestor, and those that could not deploy without them. */
export function mixBases(
  base: GroupBase,
  ancestor: GroupBase,
  invalidNames: readonly string[],
  head: readonly StackTarget[],
): GroupBase {
  const kept = omitInvalid(base.stacks, invalidNames, head);
  const isOpen = (name: string) => !kept.some(({ stackName }) => stackName === name);
  const older = ancestor.stacks.filter(({ stackName }) => isOpen(stackName));
  return {
    stacks: listWithDependencies([...kept, ...older], []),
    unreadable: ancestor.unreadable.filter(({ stackNames }) => stackNames.some(isOpen)),
  };
}

/** What the named base has stays old, even if the ancestor does not have it. */
function replaceCreation(
  created: ResultDocument,
  updated: ResultDocument,
  target: string,
  { revision }: BaseRevision,
): ResultDocument {
  const old = created.diagnosis.filter(({ introduced }) => introduced === false);
  const marked = markFindings(updated, [{ ...created, diagnosis: old }]);
  const warnings = old
    .filter(({ code }) => code === 'BASE-FAILED')
    .map(
      (warning): FindingResult => ({
        ...warning,
        title: `The base ${target} did not deploy, so the change was compared with its ancestor ${revision.commit.slice(0, 12)}`,
        hint: 'The change includes the commits since then. If another version is deployed, use that as the base.',
      }),
    );
  const findings = updated.diagnosis.map((finding, index) =>
    marked[index]?.introduced ? finding : { ...finding, introduced: false },
  );
  return {
    ...updated,
    diagnosis: [...findings, ...warnings],
    base: { target, deployed: true },
  };
}
