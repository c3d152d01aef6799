import { markAge } from '../../../../deploy/pipeline/new-findings.ts';
import type { ProjectFiles } from '../../../../input/discovery/index.ts';
import { listChangedFiles, mayBeAppInput } from '../../../../input/discovery/index.ts';
import type { FindingResult } from '../../../../output/result/index.ts';
import type { AccountAnnotator } from '../annotate.ts';

const DOCUMENT = /\.(md|rst|adoc)$|(^|\/)(?!requirements|constraints)[^/]*\.txt$/i;

/** An app that was not synthesized is no new finding, unless the change touches its files and its crash is new. */
export const markUntouchedApp: AccountAnnotator = (
  { app, group, isOldCrash },
  _checked,
  { base, loaded, request },
) => {
  if (isOldCrash) return markOld;
  if (!base || group || !app || app.directory.startsWith('..')) return undefined;
  const { files: head } = loaded;
  // An app that ran and failed can have read any file.
  const hasRun = request.synthesize !== false;
  if (hasRun && (base.isGiven || base.revision.prefix)) return undefined;
  const prefix = hasRun || app.directory === '.' ? '' : `${app.directory}/`;
  const isInput = (path: string): boolean => path.startsWith(prefix) && !DOCUMENT.test(path);
  if (!head.paths.some(isInput) || listChangedFiles(base.files, head, isInput).length > 0)
    return undefined;
  if (hasRun && !editsUnreadDocuments(base.files, head)) return undefined;
  return markOld;
};

function markOld(finding: FindingResult): FindingResult {
  return finding.code === 'APP-NOT-SYNTHESIZED' ? markAge(finding, true) : finding;
}

/** An app can read a document, such as a file with its version. */
function editsUnreadDocuments(base: ProjectFiles, head: ProjectFiles): boolean {
  const edited = listChangedFiles(base, head, (path) => DOCUMENT.test(path));
  return edited.length > 0 && !edited.some((path) => mayBeAppInput(path, head));
}
