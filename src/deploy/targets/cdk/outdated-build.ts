// Keeps compiled code from standing in for a source that changed after the build.

import { UserError } from '../../../base/common/index.ts';
import { existsSync, join, listFolder, statSync } from '../../../base/host/index.ts';
import { listProjectFiles } from '../../../input/discovery/index.ts';
import type { CdkSettings } from './settings.ts';

/** A command that only runs compiled code, with the file or folder of that code, and its sources. */
const BUILDS: readonly (readonly [RegExp, RegExp])[] = [
  [/^(?:node (?:\S+ )*?)?(?:\.\/)?(\.?(?:dist|build|out))\//, /(?<!\.d)\.[cm]?[jt]s$/],
  [/^java .*?[ "'](?:\.\/)?(target|build)\//, /\.(java|kt|scala)$/],
  [/^dotnet (\w[\w./-]*)\/[\w.-]+\.dll/, /\.[cf]s$/],
  [/^(?=\S*\/)(?:\.\/)?(\w[\w/-]*(?:\.exe)?)$/, /\.go$/],
];
const NOT_BUILT = /(^|[/._])(tests?|spec|obj)[/.]|\.config\.\w+$/;
/** A checkout writes sources and committed output in any order. */
const TOLERANCE_MS = 1000;

/** @throws UserError `InvalidAssembly` if a source is newer than the code that the command runs */
export function rejectOutdatedBuild(command: string, settings: CdkSettings): void {
  const changed = command.includes('&&')
    ? undefined
    : findChangedSource(command, settings.directory);
  if (changed === undefined) return;
  const { app, build, directory } = settings;
  throw new UserError('InvalidAssembly', `The CDK app "${app}" is older than its source`, {
    hint: `${join(directory, changed)} changed after the last build. Build the app${build ? ` with \`${build}\`` : ''}, then check again.`,
  });
}

function findChangedSource(command: string, directory: string): string | undefined {
  const exists = (path: string): boolean => existsSync(join(directory, path));
  const readTime = (path: string): number => readLastWriteMs(join(directory, path));
  for (const [pattern, source] of BUILDS) {
    const [, output] = pattern.exec(command) ?? [];
    if (output === undefined || !exists(output)) continue;
    const limitMs = readTime(output) + TOLERANCE_MS;
    const changed = listProjectFiles(directory).paths.find(
      (path) => source.test(path) && !NOT_BUILT.test(path) && readTime(path) > limitMs,
    );
    if (changed !== undefined) return changed;
  }
  // Without an output directory, each compiled file is beside its source.
  const [, stem] = /^(?:node (?:\S+ )*?)?(\S+)\.js\b/.exec(command) ?? [];
  if (stem === undefined || !exists(`${stem}.ts`)) return undefined;
  return listProjectFiles(directory).paths.find((path) => {
    const output = path.replace(/\.ts$/, '.js');
    return output !== path && exists(output) && readTime(path) > readTime(output) + TOLERANCE_MS;
  });
}

/** An incremental build rewrites only some files of a folder. */
function readLastWriteMs(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats?.mtimeMs ?? 0;
  return listFolder(path)
    .filter((entry) => entry.isFile() || entry.isDirectory())
    .reduce((last, { name }) => Math.max(last, readLastWriteMs(join(path, name))), 0);
}
