// Binds an acceptance to a fault, its subject and what the change does to that.

import { basename } from 'node:path';
import { type AcceptanceKey, CONFIG_FILES, memoize } from '../../../base/common/index.ts';
import { NOT_CHECKED, omitSuffixes } from '../../../base/findings/index.ts';
import { relative, toForwardSlashes } from '../../../base/host/index.ts';
import {
  type Edit,
  listResourceEdits,
  listStackEdits,
  type StackVersions,
} from '../../../deploy/checks/update-cost/stack-edits.ts';
import { listFoundFaults } from '../../../deploy/pipeline/finding-identity.ts';
import { canOmitPart } from '../../../deploy/planning/rejected-parts.ts';
import type { ProjectFiles } from '../../../input/discovery/index.ts';
import {
  type ChecklistEntry,
  type FindingResult,
  findOwningStack,
  findRootStack,
  isCause,
  type ResultDocument,
  type StackResult,
} from '../../../output/result/index.ts';
import { reviewChanges } from '../inspect/review-changes.ts';
import type { SimulatedProject } from '../inspect/source.ts';
import { digestChange, omitGenerated } from './change-digest.ts';

export interface KeyReader {
  identifyFinding(finding: FindingResult): AcceptanceKey;
  identifyEntry(entry: ChecklistEntry): AcceptanceKey;
  /** Whether no later change to the stack could be checked while it has this error. */
  hidesStack(finding: FindingResult): boolean;
}

/** A stack of the result. Its name there depends on which other stacks were simulated. */
interface Place {
  readonly stackName: string;
  readonly ownName: string;
  readonly root: string;
  readonly environment: string | undefined;
  readonly versions: StackVersions;
  /** The changed files in the images of its started services. */
  readonly sources: readonly string[];
}

export function createKeyReader(
  project: SimulatedProject,
  result: ResultDocument,
  getJudged: (stack: StackResult) => StackResult,
): KeyReader {
  const places = listPlaces(project, getJudged);
  const findPlace = (stackName: string, environment?: string): Place | undefined => {
    const own = places.filter(
      (one) => (environment ?? one.environment) === (one.environment ?? environment),
    );
    const owner = findOwningStack({ stackName }, own);
    return own.find((one) => one.stackName === owner);
  };
  const isInSources = memoize((text: string) => hasSourceText(project.loaded.files, text));
  const toKey = (
    finding: string,
    subject: string,
    place: Place | undefined,
    fault: unknown,
    edits: readonly Edit[],
  ): AcceptanceKey => ({
    finding,
    subject,
    ...(place?.environment !== undefined && { environment: place.environment }),
    change: digestChange(
      fault,
      selectEdits(edits, place, project, (all) => omitGenerated(all, isInSources)),
    ),
  });
  const directories = [project.loaded.files.directory, project.outdir];
  return {
    identifyFinding(finding) {
      const { code, severity, stackName, logicalId } = finding;
      const place = findPlace(stackName);
      const faults = listFoundFaults(
        { diagnosis: [finding], stacks: result.stacks },
        directories,
      ).map((one) => [one.owner, one.place, one.key]);
      // A deployment that stops can hide the effect of any other edit.
      const stops = isCause(finding);
      const edits =
        place && logicalId && !stops && place.sources.length === 0
          ? listResourceEdits(place.versions, place.root, logicalId)
          : [];
      const subject = [place?.ownName ?? stackName, logicalId ?? []].flat().join('/');
      return toKey(code, subject, place, [severity, faults], edits);
    },
    hidesStack({ code, stackName, where }) {
      if (code !== 'TEMPLATE-REFUSED' || where === null) return false;
      const stacks = findPlace(stackName)?.versions.after ?? [];
      const own = stacks.find(({ template }) => template.file === where.file);
      return own === undefined || !canOmitPart(own.template, where);
    },
    identifyEntry({ kind, subject, stackName, environment }) {
      const place = stackName === undefined ? undefined : findPlace(stackName, environment);
      const edits = place && kind === 'stack' ? listStackEdits(place.versions, place.root) : [];
      return toKey(NOT_CHECKED, subject, place, kind, edits);
    },
  };
}

function listPlaces(
  { all, loaded }: SimulatedProject,
  getJudged: (stack: StackResult) => StackResult,
): readonly Place[] {
  return all.flatMap(({ parts, project: { environment }, getBaseStacks }) =>
    parts.flatMap(({ result: { stacks, skippedStacks = [] }, group, services = [] }) => {
      const versions = {
        before: (group && getBaseStacks?.(group)) ?? [],
        after: group?.stacks ?? [],
      };
      const sources = services
        .flatMap(({ tried }) => tried?.affected.containers ?? [])
        .flatMap(({ change }) => change?.files ?? [])
        .map(({ file }) => toForwardSlashes(relative(loaded.files.directory, file)))
        .filter((path) => !CONFIG_FILES.some((name) => name === basename(path)));
      return [
        ...stacks.map((stack) => ({
          stackName: getJudged(stack).stackName,
          ownName: stack.parent === null ? stack.stackName : omitSuffixes(stack.stackName),
          root: findRootStack(stack, stacks).stackName,
        })),
        ...skippedStacks.map(({ stackName }) => ({
          stackName,
          ownName: stackName,
          root: stackName,
        })),
      ].map((names) => ({ ...names, environment, versions, sources }));
    }),
  );
}

/** Searches the files outside the project's cloud assemblies. */
function hasSourceText(files: ProjectFiles, text: string): boolean {
  const assemblies = files.paths
    .filter(
      (path) => basename(path) === 'manifest.json' && files.read(path)?.includes('"artifacts"'),
    )
    .map((path) => path.slice(0, -basename(path).length));
  // A program can add the milliseconds.
  const written = text.replace(/\.0+$/, '');
  return files.paths.some(
    (path) =>
      !assemblies.some((one) => path.startsWith(one)) && files.read(path)?.includes(written),
  );
}

type EditFilter = (edits: readonly Edit[]) => readonly Edit[];

/** Selects the subject's own edits, or else those of all linked stacks and their images, or else the changed inputs. */
function selectEdits(
  own: readonly Edit[],
  place: Place | undefined,
  project: SimulatedProject,
  omit: EditFilter,
): readonly Edit[] {
  if (omit(own).length > 0) return omit(own);
  const { base, loaded } = project;
  const read = (path: string): Edit => {
    const [had = null, has = null] = [base, loaded].map((one) =>
      one?.files.read(path)?.replaceAll('\r\n', '\n'),
    );
    return { path, had, has, source: 'file' };
  };
  const edits = place ? [...omit(listStackEdits(place.versions)), ...place.sources.map(read)] : [];
  if (edits.length > 0) return edits;
  return (reviewChanges(project)?.changes ?? [])
    .filter(
      ({ path, kind, uses, status }) =>
        !CONFIG_FILES.some((name) => name === path) &&
        (kind !== 'settings' || uses.length > 0 || status !== 'added'),
    )
    .map(({ path }) => read(path));
}
