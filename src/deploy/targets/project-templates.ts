import { dirname, sep } from 'node:path';
import { decodeText, memoizeWeakly } from '../../base/common/index.ts';
import {
  existsSync,
  getWorkingDirectory,
  ignoreUnreadable,
  isOutside,
  join,
  listFolder,
  readFileSync,
  resolve,
  statSync,
  toInputPath,
} from '../../base/host/index.ts';
import { viewTemplate } from '../../input/language/index.ts';
import { listNestedReferences, type Template } from '../../input/template/index.ts';

const ENTRIES_MAX = 20_000;
/** CloudFormation's limit for a template in S3. */
const TEMPLATE_BYTES_MAX = 1024 * 1024;
const TEMPLATE_NAME = /\.(ya?ml|json|template|cfn?)$/i;
/** Hidden folders of tools, dependencies and build output, which hold copies of templates. */
const IGNORED_FOLDER = /^(\.(?!aws$|cloudformation$|cfn$).*|node_modules|cdk\.out|venv)$/;

const includesFiles = memoizeWeakly(({ body }: Template) =>
  JSON.stringify(body).includes('"AWS::Include"'),
);

/**
 * Lists the other templates of a template's project as absolute paths, if it may need them for a
 * nested stack or an AWS::Include. The search widens from `folder` to the project's root, and stops
 * before a folder that has too many entries.
 */
export function listProjectTemplates(
  template: Template,
  folder: string,
  invent: boolean,
): readonly string[] {
  const isNeeded = listNestedReferences(viewTemplate(template).template.body).some(
    ({ location }) => invent || typeof location !== 'string' || location.includes('://'),
  );
  const hasInclude = invent && includesFiles(template);
  if (!isNeeded && !hasInclude) return [];
  const start = resolve(toInputPath(folder));
  let files = listFolder(start).flatMap((entry) => (entry.isFile() ? join(start, entry.name) : []));
  for (const scope of listScopes(start).filter((one) => !isOutside(one))) {
    const found = listFiles(scope, start);
    if (found === undefined) break;
    files = found;
  }
  const own = resolve(toInputPath(template.file));
  // An included file can hold any part of a template.
  const isCandidate = (file: string) =>
    hasInclude ? TEMPLATE_NAME.test(file) : resemblesTemplate(file);
  return files.filter((file) => file !== own && isCandidate(file)).sort();
}

/** Returns a folder and its parents up to the repository's root, or else the working directory. */
function listScopes(start: string): readonly string[] {
  const folders = [start];
  for (let folder = start; dirname(folder) !== folder; folder = dirname(folder)) {
    folders.push(dirname(folder));
  }
  const root = folders.findIndex((folder) => existsSync(join(folder, '.git')));
  return folders.slice(
    0,
    1 + Math.max(0, root < 0 ? folders.indexOf(getWorkingDirectory()) : root),
  );
}

/** Does not follow symbolic links. Returns undefined if there are too many entries. */
function listFiles(root: string, start: string): string[] | undefined {
  const files: string[] = [];
  const folders = [root];
  let count = 0;
  for (const folder of folders) {
    const entries = listFolder(folder);
    count += entries.length;
    if (count > ENTRIES_MAX) return undefined;
    for (const entry of entries) {
      const path = join(folder, entry.name);
      const isSearched = !IGNORED_FOLDER.test(entry.name) || (start + sep).startsWith(path + sep);
      if (entry.isFile()) files.push(path);
      else if (entry.isDirectory() && isSearched) folders.push(path);
    }
  }
  return files;
}

function resemblesTemplate(file: string): boolean {
  if (!TEMPLATE_NAME.test(file)) return false;
  const isSimilar = ignoreUnreadable(() => {
    if (statSync(file).size > TEMPLATE_BYTES_MAX) return false;
    const text = decodeText(readFileSync(file));
    return /\bResources["']?\s*:/.test(text) && /\w::\w/.test(text);
  });
  return isSimilar === true;
}
