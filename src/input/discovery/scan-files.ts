import { hasNullLetters } from '../../base/common/index.ts';
import { mapInSteps, type Steps } from '../../base/host/index.ts';
import type { ProjectChoice, ProjectFiles } from './model.ts';
import { readFileStart } from './read-file.ts';

export const DATA_FILE =
  /\.(ya?ml|json|template|cf[nt]?|cform|txt|te?mpl|tpl|j2|jinja2?|erb|param(eter)?s|example|sample)$|(^|\/)(template|cloudformation)$/i;
const MARKER =
  /AWSTemplateFormatVersion|AWS::|(?:Resources|Parameters|Mappings)["']?\s*:|ParameterKey|template-file-path/;
const LIKELY_PATH =
  /templat|stack|cloud-?formation|cfn|infra|deploy|aws|ecs|fargate|runner|service|param|iac|ops\b/i;
/** Keeps discovery among 100,000 files under one second. */
const OPENED_FILES_MAX = 10_000;

/** Lists the files whose start resembles a template or a parameter file. */
export function* scanFiles(
  files: ProjectFiles,
): Steps<{ paths: string[]; choices: ProjectChoice[] }> {
  const all = files.paths.filter((path) => DATA_FILE.test(path));
  const opened = listLikeliest(all);
  const matches = yield* mapInSteps(opened, (path) => hasMarker(files, path));
  const paths = opened.filter((_, index) => matches[index]).sort();
  if (opened === all) return { paths, choices: [] };
  const subject = `${all.length - opened.length} of ${all.length} data files`;
  const reason = 'too many to open; list any missing template in overcast-cfn.yml';
  return { paths, choices: [{ kind: 'template', subject, chosen: null, reason }] };
}

/** Also selects a file that cannot be decoded, which a check must not pass over. */
function hasMarker(files: ProjectFiles, path: string): boolean {
  const start = readFileStart(files, path);
  return MARKER.test(hasNullLetters(start) ? start.replaceAll('\0', '') : start);
}

/** Generated data fills large directory trees with files of one extension. */
export function listLikeliest(paths: readonly string[]): readonly string[] {
  if (paths.length <= OPENED_FILES_MAX) return paths;
  const groups = new Map<string, string[]>();
  for (const path of paths) {
    const tree = path.slice(0, path.indexOf('/') + 1);
    const key = `${LIKELY_PATH.test(path) ? '+' : '-'}${tree}${path.slice(path.lastIndexOf('.'))}`;
    const group = groups.get(key) ?? [];
    group.push(path);
    groups.set(key, group);
  }
  const weigh = ([key, group]: [string, string[]]) => group.length * (key[0] === '+' ? 1 : 100);
  const ordered = [...groups].sort((a, b) => weigh(a) - weigh(b));
  return ordered
    .flatMap(([, group]) => group.slice(0, OPENED_FILES_MAX))
    .slice(0, OPENED_FILES_MAX);
}
