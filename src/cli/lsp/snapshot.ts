import { relative, resolve } from 'node:path';
import type { UserError } from '../../base/common/index.ts';
import type {
  ProjectChoiceResult,
  ResultDocument,
  StackResult,
} from '../../output/result/index.ts';
import type { OpenFile } from './documents.ts';

/** What one run of `check` read and found. Paths in the result are relative to `root`. */
export interface Snapshot {
  readonly root: string;
  /** The open files by path. */
  readonly files: ReadonlyMap<string, OpenFile>;
  /** Absent if the run ended with an error. */
  readonly result?: ResultDocument;
  /** Why the project cannot be checked, such as an invalid configuration. */
  readonly error?: UserError;
}

/** Lists the templates of a stack. A rejected stack has no resources, but its findings have one. */
export function listStackFiles({ root, result }: Snapshot, stack: StackResult): readonly string[] {
  const sources = stack.resources.flatMap(({ source }) => source ?? []);
  const own = result?.diagnosis.filter(
    ({ stackName, locatedIn = stackName }) => locatedIn === stack.stackName,
  );
  const positions = sources.length > 0 ? sources : (own ?? []).flatMap(({ where }) => where ?? []);
  return [...new Set(positions.map(({ file }) => file))].map((file) => resolve(root, file));
}

/** Lists the stacks that were deployed from a template, or rejected because of it. */
export function listStacksOf(snapshot: Snapshot, path: string): readonly StackResult[] {
  const stacks = snapshot.result?.stacks ?? [];
  return stacks.filter((stack) => listStackFiles(snapshot, stack).includes(path));
}

/** Finds what discovery decided about a template. */
export function findChoice(
  { root, result }: Snapshot,
  path: string,
): ProjectChoiceResult | undefined {
  const file = relative(root, path).replaceAll('\\', '/');
  return result?.project?.choices.find(
    ({ kind, subject }) => kind === 'template' && subject === file,
  );
}

/** Lists the templates of the project whose current text could not be checked. */
export function listMalformedFiles(snapshot: Snapshot): readonly OpenFile[] {
  return [...snapshot.files.values()].filter(
    ({ path, error }) => error !== undefined && listStacksOf(snapshot, path).length > 0,
  );
}

/** Lists the `cdk.json` of each app whose existing assembly was checked in its place. */
export function listUnsynthesizedApps({ root, result }: Snapshot): readonly string[] {
  return (result?.project?.choices ?? [])
    .flatMap(({ kind, alternatives = [] }) => (kind === 'app' ? alternatives : []))
    .filter((file) => /(^|[\\/])cdk\.json$/.test(file))
    .map((file) => resolve(root, file));
}
