// Finds the changed files that can affect a deployment, and says what each one is.

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { CONFIG_FILES, isDotenvFile } from '../../base/common/index.ts';
import { listChangedFiles, listComparedFiles } from './changed-files.ts';
import { listProjectCommands } from './commands/index.ts';
import { hasSameSettings } from './config.ts';
import { isDeployInput } from './git-missing-files.ts';
import type { ProjectFiles } from './model.ts';
import { DATA_FILE, listLikeliest } from './scan-files.ts';
import { listTemplateUses, type TemplateUse } from './template-uses.ts';
import { isTestData } from './test-data.ts';

export interface ChangedInput {
  readonly path: string;
  readonly kind: 'template' | 'dockerfile' | 'script' | 'settings';
  readonly status: 'added' | 'edited' | 'deleted';
  /** The uses of the template, or those to which the file gives other values than in the base. */
  readonly uses: readonly TemplateUse[];
}

const DOCKERFILE = /(^|[/._-])(docker|container)file([._-][^/]*)?$/i;
const SCRIPT =
  /\.((ba|z|k)?sh|psm?1|bat|cmd|mk)$|(^|\/)((gnu)?make|just|jenkins|task)file[^/]*$|(^|\/)\.(github\/(workflows|actions)|circleci|buildkite|gitlab)\/.*\.ya?ml$|(buildspec|pipeline|gitlab-ci|\.travis|\.drone)[^/]*\.ya?ml$/i;
const PROGRAM = /\.(py|rb|[cm]?[jt]s|go|groovy|gradle)$|(^|\/)[^./]+$/;
const PROGRAM_PLACE =
  /^[^/]+$|deploy|release|infra|cloudformation|cfn|(^|\/)(bin|scripts?|ci|ops|tools)\//i;
const DEPLOYS =
  /cloudformation['":]|cloudformation\s+(deploy|package|\w+-\w)|troposphere|\baws\s+ecs\b|\b(sam|rain)\s+deploy|register[-_]?task[-_]?definition/i;
const SETTINGS_EXTENSION = /\.(env|conf|cfg|config|vars)$/i;
const SETTINGS_NAME =
  /(^|\/)(samconfig|\.?overcast-cfn|cdk\.|\.?taskcat|appspec|apprunner|serverless\.|ecs-params|imagedefinitions)[^/]*$|task[-_]?def[^/]*$|(^|\/)(cloudformation|cfn|infra\w*|deploy\w*|sceptre|copilot|param(eter)?s)[/.]/i;
const SETTINGS_TEXT = /containerDefinitions|ParameterKey|\bAWS::\w+::|template[-_](file-)?path/i;
const DOCUMENT = /\.(md|rst|adoc|html)$|(^|\/)(readme|notes|changelog|license)(\.txt)?$/i;
const APP_SOURCE = /\.([cm]?[jt]s|py|java|cs|go)$/;
const MANIFEST = /(^|\/)(package|tsconfig|requirements|pyproject|composer)[^/]*$|[-.]lock\.\w+$/;

/**
 * Omits application source, documents, and templates of which only comments or formatting changed.
 *
 * @param named - Further inputs, which the configuration names
 */
export function listChangedInputs(
  base: ProjectFiles,
  head: ProjectFiles,
  named: readonly string[],
): readonly ChangedInput[] {
  const [before, after] = [new Set(base.paths), new Set(head.paths)];
  const candidates = listComparedFiles(base, head).filter(mayBeInput);
  const compared = new Set([...named, ...listLikeliest(candidates)]);
  const changed = listChangedFiles(base, head, (path) => compared.has(path) && !isDotenvFile(path));
  if (changed.length === 0) return [];
  const [old, uses] = [listTemplateUses(base), listTemplateUses(head)];
  const known = new Set([...named, ...[...old, ...uses].flatMap(({ sources }) => sources)]);
  const isMentioned = createMentionTest(head, uses);
  return changed.toSorted().flatMap((path): ChangedInput | [] => {
    if (
      CONFIG_FILES.some((name) => name === path) &&
      hasSameSettings(base.read(path) ?? '', head.read(path) ?? '', path)
    )
      return [];
    const isUnlisted = !before.has(path) && !after.has(path);
    const [was, is] = isUnlisted
      ? [true, head.read(path) !== undefined]
      : [before.has(path), after.has(path)];
    const status = is ? (was ? 'edited' : 'added') : 'deleted';
    // Such a template is no stack of the project, so only its parents are checked.
    if (isUnlisted && !known.has(path)) return { path, kind: 'template', status, uses: [] };
    const own = uses.filter(({ stack }) => stack.template === path);
    const earlier = old.find(({ stack }) => stack.template === path);
    if (earlier?.body && isDeepStrictEqual(earlier.body, own[0]?.body)) return [];
    // The edit can have removed what identifies a template.
    const isDamaged = earlier && !/\bResources["']?\s*:/.test(head.read(path) ?? '');
    if (own.length > 0 && !isDamaged) return { path, kind: 'template', status, uses: own };
    if (earlier)
      return { path, kind: 'template', status, uses: status === 'deleted' ? [] : [earlier] };
    if (!known.has(path) && isTestData(path, head)) return [];
    const isRead = known.has(path) || head.unread.has(path) || isMentioned(path);
    const kind = classify(path, `${base.read(path) ?? ''}\n${head.read(path) ?? ''}`, isRead);
    const supplied = uses.filter(
      (use) => use.sources.includes(path) && !old.some((one) => hasSameValues(one, use)),
    );
    return kind ? { path, kind, status, uses: supplied } : [];
  });
}

export function isDocument(path: string): boolean {
  return DOCUMENT.test(path);
}

/** Whether a CDK app can read a file. A document counts only if a source file names it. */
export function mayBeAppInput(path: string, files: ProjectFiles): boolean {
  const name = posix.basename(path);
  return (
    !isDocument(path) ||
    files.paths.some((source) => APP_SOURCE.test(source) && files.read(source)?.includes(name))
  );
}

/** Whether a file can affect the deployment of a template, to judge by its path. */
export function mayBeInput(path: string): boolean {
  if (isDocument(path)) return false;
  if (DATA_FILE.test(path) || SETTINGS_EXTENSION.test(path) || SCRIPT.test(path)) return true;
  return isDeployInput(path) || (PROGRAM.test(path) && PROGRAM_PLACE.test(path));
}

function classify(path: string, text: string, isRead: boolean): ChangedInput['kind'] | undefined {
  if (DOCKERFILE.test(path) && /^\s*FROM\s+\S+(?!.*\bimport\b)/im.test(text)) return 'dockerfile';
  if (SCRIPT.test(path) || /^#!.*sh\b/.test(text)) return 'script';
  if (PROGRAM.test(path) || path.endsWith('package.json'))
    return DEPLOYS.test(text) ? 'script' : undefined;
  if (MANIFEST.test(path)) return undefined;
  const isSettings = SETTINGS_NAME.test(path) || SETTINGS_TEXT.test(text) || DEPLOYS.test(text);
  return isRead || isSettings ? 'settings' : undefined;
}

function hasSameValues(a: TemplateUse, b: TemplateUse): boolean {
  const describe = ({ stack, settings }: TemplateUse) => [
    stack.template,
    settings?.source,
    settings?.stackName,
    settings?.entries,
    settings?.unread,
  ];
  return isDeepStrictEqual(describe(a), describe(b));
}

/** Tests whether a template, or a script that deploys, has the name of a file. */
function createMentionTest(
  files: ProjectFiles,
  uses: readonly TemplateUse[],
): (path: string) => boolean {
  let words: ReadonlySet<string> | undefined;
  const listWords = (): readonly string[] => {
    const scripts = new Set(listProjectCommands(files).commands.map(({ file }) => file));
    const templates = new Set(uses.map(({ stack }) => stack.template));
    return [...scripts, ...templates].flatMap((path) => {
      const text = files.read(path) ?? '';
      return templates.has(path) || DEPLOYS.test(text) ? (text.match(/[\w.-]+/g) ?? []) : [];
    });
  };
  return (path) => {
    words ??= new Set(listWords());
    return words.has(posix.basename(path));
  };
}
