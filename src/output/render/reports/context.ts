import { posix } from 'node:path';
import type {
  FindingResult,
  Position,
  ProjectSources,
  ResultDocument,
} from '../../result/index.ts';
import { findAppPosition } from '../fix-text.ts';

export interface ReportContext {
  /** The version of overcast-cfn. */
  readonly version: string;
  /** The Markdown explanation of each finding code. */
  readonly explanations: ReadonlyMap<string, string>;
  /** The command's target, used for findings without a location. */
  readonly file: string;
  /** The working directory relative to the repository root; empty at the root. */
  readonly folder: string;
  /** The lines of a CDK app that findings point to. */
  readonly sources?: ProjectSources | undefined;
}

/**
 * Makes a path relative to the repository root, with forward slashes. Absolute paths stay absolute.
 */
export function toRepositoryPath(file: string, { folder }: Pick<ReportContext, 'folder'>): string {
  const path = file.replaceAll('\\', '/');
  return isAbsolute(path) ? path : posix.join(folder.replaceAll('\\', '/'), path);
}

/**
 * Prefers the CDK app's source line, because synthesized templates are rarely committed. What a
 * project's work tree has no line for, such as a removed resource, is at the top of the template.
 *
 * @returns a position whose file is relative to the repository root, or absolute
 */
export function findRepositoryLocation(
  finding: FindingResult,
  { project, base, stacks }: ResultDocument,
  context: Pick<ReportContext, 'folder'>,
): Position | null {
  const { where, causedBy = [], stackName } = finding;
  const appSource = findAppPosition(finding);
  // A pull request shows an annotation beside a changed line.
  const isChanged = causedBy.some(({ file, line }) => file === where?.file && line === where.line);
  const changed = isChanged ? where : causedBy.find(({ status }) => !status);
  const own =
    changed ?? (appSource === undefined || isAbsolute(appSource.file) ? where : appSource);
  const stack = project && stacks.find((one) => one.stackName === stackName);
  const file = (own ?? stack?.resources.find(({ source }) => source)?.source)?.file;
  if (file === undefined) return null;
  const top = { line: 1, column: 1 };
  const prefix = `${base?.target}:/`;
  const path = file.replaceAll('\\', '/');
  return base && path.startsWith(prefix)
    ? { ...top, file: path.slice(prefix.length) }
    : { ...(own ?? top), file: toRepositoryPath(file, context) };
}

/** Recognizes Windows paths on every platform. */
export function isAbsolute(path: string): boolean {
  return path.startsWith('/') || /^[A-Za-z]:\//.test(path);
}
