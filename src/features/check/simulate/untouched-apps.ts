import { listChangedFiles, type ProjectFiles } from '../../../input/discovery/index.ts';
import type { BaseRevision } from '../load/base-revision.ts';
import type { PartialResult } from '../open/unchecked.ts';

const DOCUMENT = /\.(md|rst|adoc)$|(^|\/)(?!requirements|constraints)[^/]*\.txt$/i;

/** An app that `--no-synth` left unchecked is no new finding, unless the change touches its directory. */
export function markUntouchedApp(
  part: PartialResult,
  base: BaseRevision,
  head: ProjectFiles,
): PartialResult {
  const { app, result } = part;
  if (app === undefined || app.directory.startsWith('..')) return part;
  const prefix = app.directory === '.' ? '' : `${app.directory}/`;
  const isInput = (path: string): boolean => path.startsWith(prefix) && !DOCUMENT.test(path);
  if (!head.paths.some(isInput) || listChangedFiles(base.files, head, isInput).length > 0)
    return part;
  const diagnosis = result.diagnosis.map((finding) =>
    finding.code === 'APP-NOT-SYNTHESIZED' ? { ...finding, introduced: false } : finding,
  );
  return { ...part, result: { ...result, diagnosis } };
}
