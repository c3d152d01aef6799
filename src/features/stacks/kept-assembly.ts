// Decides whether an edit during `deploy --watch` can have changed what the CDK app writes.

import { basename, dirname, extname, sep } from 'node:path';
import { parseObject, reportInput } from '../../base/common/index.ts';
import {
  existsSync,
  join,
  readSmallFile,
  realpathSync,
  relative,
  resolve,
  statSync,
} from '../../base/host/index.ts';
import type { WatchSession } from '../../deploy/requests/operations.ts';
import type { CdkSynthesis } from '../../deploy/targets/cdk/synthesize.ts';
import { digestFiles, listAppFiles } from './assembly-inputs.ts';

const SOURCE_CODE =
  /\.([cm]?[jt]sx?|py|rb|php|go|rs|java|kt|scala|cs|fs|exs?|c|cc|cpp|h|vue|svelte|html|s?css|erb|j2)$/;
const LITERAL = String.raw`(?:'[^'\n]*'|"[^"\n]*"|\x60[^\x60\n]*\x60)`;
/** Texts that a program can join to one path, as in `join(root, '..', 'api')`. */
const LITERALS = new RegExp(String.raw`${LITERAL}(?:\s*[,+/]\s*${LITERAL})*`, 'g');
/** Other ways to leave a directory. */
const CLIMBS =
  /\.parent\.parent|\.parents\[|dirname\([\w.]*dirname\(|getParent\(|filepath\.Dir\(|--show-toplevel/;
/** What another program returns, such as the ID of a commit, can change at any time. */
const RUNS_PROGRAM =
  /child_process|\b(?:subprocess|execa|simple-git|git-rev\w*)\b|os\.(?:popen|system)|os\/exec|ProcessBuilder|Process\.Start/;
const IMPORT = /\b(?:from|import|require|resolve)[\s(]+['"]([^'"]+)['"]/g;
const ENVIRONMENT_FILES = ['.env', '.env.local'];

const kept = new WeakMap<
  WatchSession,
  { readonly synthesis: CdkSynthesis; readonly key: string }
>();

/** Returns the previous synthesis of the session, unless the app or anything that it can read has changed. */
export async function synthesizeIfChanged(
  session: WatchSession,
  appDirectory: string,
  synthesize: () => Promise<CdkSynthesis>,
): Promise<CdkSynthesis> {
  const directory = resolve(appDirectory);
  const files = listAppFiles(directory);
  const settings = [directory, dirname(directory)].flatMap((one) =>
    ENVIRONMENT_FILES.map((name) => join(one, name)),
  );
  for (const file of settings) reportInput(file);
  const digest = digestFiles([...files, ...settings]);
  const toKey = (synthesis: CdkSynthesis): string =>
    `${digest} ${statSync(join(synthesis.directory, 'manifest.json'), { throwIfNoEntry: false })?.mtimeMs}`;
  const last = kept.get(session);
  const edits = session.listImageEdits();
  if (
    last &&
    last.key === toKey(last.synthesis) &&
    edits?.every((one) => !mayRead(directory, files, one))
  )
    return last.synthesis;
  kept.delete(session);
  const synthesis = await synthesize();
  kept.set(session, { synthesis, key: toKey(synthesis) });
  session.onSynthesized();
  return synthesis;
}

/**
 * Whether an app can read a file. In doubt, it can.
 *
 * @param files - The sources of the app, with those that they import
 */
export function mayRead(directory: string, files: readonly string[], edited: string): boolean {
  if (!SOURCE_CODE.test(edited) || contains(directory, edited) || files.includes(edited))
    return true;
  const packages = listPackageNames(dirname(edited), directory);
  const leadsThere = (path: string, from: string): boolean => {
    // A variable can stand for any directory.
    const [, steps = ''] = /(?:^|[:/}])((?:\.\.(?:\/|$))[^${*]*)/.exec(path) ?? [];
    const ends = [from, directory].map((start) =>
      resolve(
        start,
        steps.replace(/[^/]*$/, (last) => (path.endsWith(last) ? last : '')),
      ),
    );
    return (
      steps !== '' && ends.some((end) => contains(end, edited) || end + extname(edited) === edited)
    );
  };
  return files.some((file) => {
    const text = readSource(file);
    const paths = (text.match(LITERALS) ?? []).flatMap((run) => {
      const parts = (run.match(new RegExp(LITERAL, 'g')) ?? []).map((one) =>
        one.slice(1, -1).replaceAll('\\', '/'),
      );
      // Each part after the first `..` can also be an item of a list.
      return [parts.join('/'), ...parts.filter((one) => /\w/.test(one))];
    });
    const modules = [...text.matchAll(IMPORT)].map(([, name = '']) => `${name}/`);
    const isImported = modules.some(
      (one) =>
        packages.some((name) => one.startsWith(`${name}/`)) || isLinked(one, dirname(file), edited),
    );
    return (
      isImported ||
      CLIMBS.test(text) ||
      RUNS_PROGRAM.test(text) ||
      paths.some((path) => leadsThere(path, dirname(file)))
    );
  });
}

/** The patterns under `watch` make the app read nothing. */
function readSource(file: string): string {
  const text = readSmallFile(file) ?? '';
  return basename(file) === 'cdk.json'
    ? JSON.stringify({ ...parseObject(text), watch: undefined })
    : text;
}

/** An app in a workspace imports the image's code by the name of its package. */
function listPackageNames(from: string, app: string): readonly string[] {
  if (contains(from, app) || dirname(from) === from) return [];
  const { name } = parseObject(readSmallFile(join(from, 'package.json')) ?? '') ?? {};
  return [...(typeof name === 'string' ? [name] : []), ...listPackageNames(dirname(from), app)];
}

/** Whether an installed package is a link to a directory that has the file. */
function isLinked(module: string, from: string, edited: string): boolean {
  const [name] = /^(?:@[^/]+\/)?[^./][^/]*/.exec(module) ?? [];
  if (name === undefined) return false;
  const path = join(from, 'node_modules', name);
  if (!existsSync(path)) return dirname(from) !== from && isLinked(module, dirname(from), edited);
  return contains(realpathSync(path), existsSync(edited) ? realpathSync(edited) : edited);
}

function contains(directory: string, path: string): boolean {
  return relative(directory, path).split(sep)[0] !== '..';
}
