// Searches the project's text for what may deploy a template in a way that is not read.

import { posix } from 'node:path';
import { memoizeWeakly } from '../../../base/common/index.ts';
import { isDocument } from '../changed-inputs.ts';
import { listProjectCommands, matchPattern } from '../commands/index.ts';
import { listDeployCommands } from '../deploy-commands.ts';
import { findSurvey } from '../environments/survey.ts';
import type { ProjectFiles } from '../model.ts';
import { isTestData } from '../test-data.ts';
import { VARIABLE } from './unread-deployments.ts';

interface SearchedFile {
  readonly path: string;
  /** In their order, without what deploys nothing. A variable is a `*`. */
  readonly words: readonly string[];
  /** Whether all of its deployments were read. */
  readonly isRead: boolean;
  /** Whether it can deploy something else, so that its patterns count. */
  readonly deploys: boolean;
}

const FILES_MAX = 5_000;
const LENGTH_MAX = 250_000;
const SEARCHED =
  /\.(ya?ml|json|template|toml|txt|cfg|ini|(ba)?sh|mk|ps1|bat|cmd|py|rb|[cm]?[jt]s|go|tf|hcl|groovy|gradle|kts|md|rst)$|(^|\/)[^./]+$|Jenkinsfile/;
const SETTINGS =
  /(^|\/)(CODEOWNERS|(\.?\w*lint\w*|\.pre-commit-config|\.taskcat|\.checkov|labeler|dependabot|mkdocs|overcast-cfn|[\w-]*lock)\.\w+)$/;
const LINTER =
  /lint|cfn[-_](nag|guard)|checkov|validate|prettier|\b(tfsec|trivy|kics|fmt|overcast-cfn)\b/i;
/** Nesting, the upload of a nested template, a path filter and plain output. */
const NO_DEPLOYMENT =
  /TemplateURL|^\W*Location"?:|\bs3 +(cp|sync)\b|cloudformation +package\b|^\W*(paths(-ignore)?|changes|filters|files(_ignore)?)"?:|\b(changeset|hashFiles|git +diff)\b|^\W*(echo|printf|cat|rm|sed)\s/;
const DEPLOYS = /\b(cloudformation|sam|rain)\W+(deploy|(create|update)-stack|create-change-set)\b/;
const LISTING = /(^|\.)(find|ls|listdir|scandir|walk|readdir(Sync)?|ReadDir|Get-ChildItem)$/;
const SHARED_WORKFLOW = /\buses:\s*["']?[\w.-]+\/[\w.-]+\/\.github\/workflows\//;

/** Returns a file that names a template, or that deploys by a pattern which matches it. */
export function findPossibleDeployer(files: ProjectFiles, template: string): string | undefined {
  return searchFiles(files).find(
    (file) => findMention(file, template) >= 0 || listsDirectory(file, template),
  )?.path;
}

function listsDirectory({ words, deploys }: SearchedFile, template: string): boolean {
  const directory = posix.dirname(template);
  const isOwn = (word = ''): boolean => directory !== '.' && posix.join(word, '.') === directory;
  return (
    deploys &&
    words.some((word, at) => LISTING.test(word) && words.slice(at + 1, at + 3).some(isOwn))
  );
}

/**
 * Returns the order in which a file that is not read has two templates. A pattern has them in the
 * order of their names in that file, or else of their paths.
 */
export function findMentionedOrder(
  files: ProjectFiles,
  templates: readonly [string, string],
): { readonly file: string; readonly first: string } | undefined {
  for (const file of searchFiles(files)) {
    const [a = -1, b = -1] = templates.map((one) => findMention(file, one));
    if (file.isRead || isDocument(file.path) || a < 0 || b < 0) continue;
    const [x = -1, y = -1] = templates.map((one) => findName(file, one));
    const order = a - b || (x >= 0 && y >= 0 && x - y) || (templates[0] < templates[1] ? -1 : 1);
    return { file: file.path, first: templates[order < 0 ? 0 : 1] };
  }
  return undefined;
}

/** Returns the position of the first word that can stand for a template, or -1. */
function findMention({ path, words, deploys }: SearchedFile, template: string): number {
  if (path === template) return -1;
  const parts = template.split('/').reverse();
  return words.findIndex((word) => {
    if (word.includes('*') ? !deploys : !word.endsWith(parts[0] ?? '')) return false;
    const steps = word
      .split('/')
      .filter((step) => !/^\.*$/.test(step))
      .reverse();
    // A script can work in any directory, but a lone variable says nothing.
    const fits = (step: string, at: number): boolean =>
      (at >= parts.length && !(word.includes('*') && /\w/.test(step))) ||
      matchPattern(step.replace(/\*+/g, '*'), parts[at] ?? '') === true;
    return steps.slice(0, 2).some((step) => /\w/.test(step)) && steps.slice(0, 2).every(fits);
  });
}

/** Finds the word that a loop puts into a pattern: the name of the file, or of its directory. */
function findName({ words }: SearchedFile, template: string): number {
  const { name, dir } = posix.parse(template);
  const at = words.indexOf(name);
  return at >= 0 ? at : words.indexOf(posix.basename(dir));
}

const searchFiles = memoizeWeakly((files: ProjectFiles): readonly SearchedFile[] => {
  const { templates = [] } = findSurvey(files) ?? {};
  const commands = listDeployCommands(files, templates);
  const { unreadDeployers } = listProjectCommands(files);
  const paths = files.paths
    .filter((path) => SEARCHED.test(path) && !isTestData(path, files))
    .filter((path) => path.startsWith('.github/workflows/') || !SETTINGS.test(path))
    .sort((a, b) => a.split('/').length - b.split('/').length);
  return paths.slice(0, FILES_MAX).flatMap((path) => {
    const whole = files.read(path) ?? '';
    const isTemplate = templates.some((one) => one.path === path);
    if (whole.length > LENGTH_MAX || (isTemplate && !/AWS::Code(Pipeline|Build)::/.test(whole)))
      return [];
    const own = commands.filter(({ command }) => [command.file, command.entry.file].includes(path));
    const isRead =
      own.length > 0 &&
      own.every(({ template }) => template) &&
      !unreadDeployers.includes(path) &&
      !SHARED_WORKFLOW.test(whole);
    const text = selectDeployingText(whole, isDocument(path));
    const deploys = !isRead && !isDocument(path) && /deploy|stack/i.test(`${path} ${text}`);
    const words =
      text
        .replace(VARIABLE, '*')
        .replaceAll('\\', '/')
        .match(/[\w.*/-]+/g) ?? [];
    return { path, words, isRead, deploys };
  });
});

/** Omits comments, and each command or block that deploys nothing. In a document, only deploy commands count. */
function selectDeployingText(whole: string, isProse: boolean): string {
  const lines = whole.replace(/\\\r?\n/g, ' ').split(/\r?\n/);
  if (isProse) return lines.filter((line) => DEPLOYS.test(line)).join('\n');
  let omittedDepth = Number.POSITIVE_INFINITY;
  return lines
    .flatMap((line) => {
      const depth = line.search(/[^\s-]/);
      if (depth < 0 || /^\s*(#|\/\/)/.test(line)) return [];
      // The next step of a workflow has the depth of the last one's keys.
      const isNext = /^\s*- +[\w-]+:(\s|$)/.test(line) && depth <= omittedDepth + 1;
      if (depth > omittedDepth && !isNext && !DEPLOYS.test(line)) return [];
      const kept = line.split(/&&|;/).filter((one) => DEPLOYS.test(one) || !isIdle(one));
      // The inputs of an action are beside its name.
      const isAction = /^\W*uses:/.test(line);
      const opensBlock =
        kept.length === 0 && !/deploy/i.test(line) && (isAction || /[:|>[{]\s*$/.test(line));
      omittedDepth = opensBlock ? depth - Number(isAction) : Number.POSITIVE_INFINITY;
      return kept;
    })
    .join('\n');
}

/** The name of a template is no evidence of what a command does. */
function isIdle(command: string): boolean {
  const words = command.replace(/[\w./-]+\.(ya?ml|json|template)\b/g, '');
  return LINTER.test(words) || NO_DEPLOYMENT.test(words);
}
