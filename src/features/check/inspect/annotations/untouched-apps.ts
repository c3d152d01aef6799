import { markAge } from '../../../../deploy/pipeline/new-findings.ts';
import { listChangedFiles } from '../../../../input/discovery/index.ts';
import type { AccountAnnotator } from '../annotate.ts';

const DOCUMENT = /\.(md|rst|adoc)$|(^|\/)(?!requirements|constraints)[^/]*\.txt$/i;

/** An app that `--no-synth` left unchecked is no new finding, unless the change touches its directory. */
export const markUntouchedApp: AccountAnnotator = (
  { app, group },
  _checked,
  { base, loaded, request },
) => {
  if (!base || request.synthesize !== false || group || !app || app.directory.startsWith('..'))
    return undefined;
  const { files: head } = loaded;
  const prefix = app.directory === '.' ? '' : `${app.directory}/`;
  const isInput = (path: string): boolean => path.startsWith(prefix) && !DOCUMENT.test(path);
  if (!head.paths.some(isInput) || listChangedFiles(base.files, head, isInput).length > 0)
    return undefined;
  return (finding) => (finding.code === 'APP-NOT-SYNTHESIZED' ? markAge(finding, true) : finding);
};
