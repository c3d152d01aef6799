import { posix } from 'node:path';
import type { FindingResult, Position } from '../../result/index.ts';

export interface ReportContext {
  /** The version of overcast-cfn. */
  readonly version: string;
  /** The Markdown explanation of each finding code. */
  readonly explanations: ReadonlyMap<string, string>;
  /** The command's target, used for findings without a location. */
  readonly file: string;
  /** The working directory relative to the repository root; empty at the root. */
  readonly folder: string;
}

/**
 * Makes a path relative to the repository root, with forward slashes. Absolute paths stay absolute.
 */
export function toRepositoryPath(file: string, { folder }: Pick<ReportContext, 'folder'>): string {
  const path = file.replaceAll('\\', '/');
  return isAbsolute(path) ? path : posix.join(folder.replaceAll('\\', '/'), path);
}

/** Prefers the CDK app's source line, because synthesized templates are rarely committed. */
export function findRepositoryLocation({ appSource, where }: FindingResult): Position | null {
  return appSource === undefined || isAbsolute(appSource.file) ? where : appSource;
}

/** Recognizes Windows paths on every platform. */
export function isAbsolute(path: string): boolean {
  return path.startsWith('/') || /^[A-Za-z]:\//.test(path);
}
