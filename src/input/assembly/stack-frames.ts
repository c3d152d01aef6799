// Finds the app's own code in the stack traces that the CDK records.

import { posix, win32 } from 'node:path';
import { unescape as unescapeUrl } from 'node:querystring';
import { existsSync, resolve } from '../../base/host/index.ts';
import { type SourcePosition, toOriginalPosition } from './source-maps.ts';

/** `new Shop (/home/me/shop/lib/shop.ts:12:3)`, or only the location. */
const STACK_FRAME = /^(?:at )?(?:(?<caller>.*?) \()?(?<location>.*?)\)?$/;
/** Python, Java and other languages report no column. */
const LOCATION = /^(?<file>.+?):(?<line>\d+)(?::(?<column>\d+))?$/;
/** The CDK truncates anonymous frames, such as top-level code: `/home/me/app.mjs:12 (:)`. */
const TRUNCATED_LOCATION = /^(?:async )?(?<file>.+?):(?<line>\d+):?\d*$/;
/** The directories of package managers, the Python standard library and the jsii runtime. */
const LIBRARY_PATH =
  /[\\/](node_modules|(site|dist)-packages|pkg[\\/]mod|lib[\\/]python[\d.]+|aws-cdk-lib|jsii-(\w+-runtime|runtime|kernel)[^\\/]*)[\\/]/;
/** The CDK creates some resources during `app.synth()`, and that line says nothing about them. */
const SYNTHESIS_FRAME = /\b(App|Stage)\d?\.synth\b|^software\.amazon\.awscdk\.Stage\.synth /;
const JVM_SOURCE_ROOTS = ['src/main/java', 'src/main/kotlin', 'src/main/scala', 'src'];

/**
 * Returns the innermost frame in the app's own code.
 *
 * @param appDirectory - the directory of `cdk.json`, against which relative paths are resolved
 */
export function findAppFrame(
  trace: readonly string[],
  appDirectory: string | undefined,
): SourcePosition | undefined {
  for (const frame of trace) {
    if (SYNTHESIS_FRAME.test(frame)) return undefined;
    const position = locateFrame(frame, appDirectory);
    if (position !== undefined) return position;
  }
  return undefined;
}

function locateFrame(frame: string, appDirectory: string | undefined): SourcePosition | undefined {
  const { caller = '', location = '' } = STACK_FRAME.exec(frame.trim())?.groups ?? {};
  const found = (TRUNCATED_LOCATION.exec(caller) ?? LOCATION.exec(location))?.groups;
  if (found === undefined) return undefined;
  const file = resolveFile(toFilePath(found['file'] ?? ''), caller, appDirectory);
  if (file === undefined || LIBRARY_PATH.test(file)) return undefined;
  const line = Number(found['line']);
  const column = found['column'] === undefined ? undefined : Number(found['column']);
  // A bundle contains libraries too.
  const original = toOriginalPosition(file, line, column);
  return LIBRARY_PATH.test(original.file) ? undefined : original;
}

/** Node.js names an ES module by its URL. */
function toFilePath(name: string): string {
  if (!name.startsWith('file://')) return name;
  return unescapeUrl(name.replace(/^file:\/\/(\/(?=[A-Za-z]:))?|\?.*$/g, ''));
}

/**
 * A Java frame has only a file name, and its caller gives the package. Library frames look the
 * same, so a relative path counts only if the app has that file.
 */
function resolveFile(
  file: string,
  caller: string,
  appDirectory: string | undefined,
): string | undefined {
  if (posix.isAbsolute(file) || win32.isAbsolute(file)) return file;
  if (appDirectory === undefined) return undefined;
  const packageNames = caller.split('.').slice(0, -2);
  const candidates = /^[^\\/]+\.(java|kt|scala)$/.test(file)
    ? JVM_SOURCE_ROOTS.map((root) => resolve(appDirectory, root, ...packageNames, file))
    : [resolve(appDirectory, file)];
  return candidates.find((candidate) => existsSync(candidate));
}
