// Finds the script or README that takes a manual step before a deployment needs its result.

import { posix } from 'node:path';
import { memoizeWeakly, type SecretStep } from '../../../base/common/index.ts';
import { listProjectCommands, type ProjectCommand } from '../commands/index.ts';
import { pushesToEcr } from '../images/pushes.ts';
import type { ProjectFiles } from '../model.ts';

/** The stack that waits for the step. */
export interface WaitingStack {
  /** The names under which a command can deploy it. */
  readonly names: readonly string[];
  readonly template: string;
}

const DOCUMENT = /\.(md|rst|adoc)$|(^|\/)README$/i;
const SCRIPT = /\.(sh|bash|ps1|mk|py|ya?ml|[cm]?[jt]s)$|[Mm]akefile$|(^|\/)(bin|scripts?)\/[^./]+$/;
const DEPLOYS = /\b(cloudformation (deploy|(create|update)-stack)|(cdk\S*|sam)( \S+)*? deploy)\b/;
const WRITES_SECRET = /put[-_]?secret[-_]?value|update[-_]?secret/i;
const FILLS_SECRET = /\b(fill|populate|manually|by hand|console)\b/i;
const FORBIDS = /\b(never|do not|don't|no need)\b/i;
const COMMENT = /^\s*(#|\/\/)/;
const PUSHES = /\b(docker|podman|finch) push\b|\bpush\w*\b.*\bimages?\b|\bimages?\b.*\bpush/i;
const MEANWHILE =
  /\bpush.*\b(while|during|in parallel)\b|\b(while|during|another terminal)\b.*\bpush/i;
/** How many lines around a step can name what it supplies. */
const NEAR_LINES = 8;

/**
 * Returns the file that pushes an image in time.
 *
 * @param isOwnRepository - The waiting stack creates the repository, so no earlier push can work
 */
export function findTimelyPush(
  files: ProjectFiles,
  stack: WaitingStack,
  repository: string | undefined,
  isOwnRepository: boolean,
): string | undefined {
  const { commands } = listProjectCommands(files);
  const push = commands.find((command) => {
    if (!pushesToEcr(command, repository)) return false;
    const order = locateStep(command, files, stack);
    return isOwnRepository ? order === 'meanwhile' : order !== 'late';
  });
  const described = isOwnRepository ? MEANWHILE : PUSHES;
  return (
    push?.file ??
    files.paths.find((path) => DOCUMENT.test(path) && described.test(files.read(path) ?? ''))
  );
}

/** Lists the steps that store a value in a secret in time. */
export function listSecretSteps(files: ProjectFiles, stack: WaitingStack): readonly SecretStep[] {
  const steps = readSecretSteps(files);
  if (steps.length === 0) return steps;
  const { commands } = listProjectCommands(files);
  const writes = commands.filter((one) => WRITES_SECRET.test(one.words.join(' ')));
  return steps.flatMap((step) => {
    const own = writes.filter(({ file, line }) => file === step.file && line === step.line);
    if (own.some((one) => locateStep(one, files, stack) === 'late')) return [];
    const precedesStack = own.some(({ entry }) =>
      commands.some((one) => one.entry === entry && deploysStack(one, stack)),
    );
    return precedesStack ? { ...step, precedesStack } : step;
  });
}

const readSecretSteps = memoizeWeakly((files: ProjectFiles) =>
  files.paths.flatMap((file): readonly (SecretStep & { readonly line: number })[] => {
    const isDocument = DOCUMENT.test(file);
    const content = (isDocument || SCRIPT.test(file) ? files.read(file) : undefined) ?? '';
    const lines = (isDocument ? /secret/i : WRITES_SECRET).test(content) ? content.split('\n') : [];
    return lines.flatMap((text, index) => {
      const isCommand = WRITES_SECRET.test(text);
      const isStep = isCommand
        ? isDocument || !COMMENT.test(text)
        : isDocument && FILLS_SECRET.test(text) && /secret/i.test(text) && !FORBIDS.test(text);
      if (!isStep) return [];
      const near = lines.slice(Math.max(0, index - NEAR_LINES), index + NEAR_LINES).join(' ');
      const words = near.split(/[^\w/+@.-]+|\.\B/);
      return [{ file, line: index + 1, words, ...(isCommand && readCommand(lines.slice(index))) }];
    });
  }),
);

function readCommand(lines: readonly string[]): Pick<SecretStep, 'name' | 'command'> {
  const end = lines.findIndex((line) => !/\\\s*$/.test(line));
  const command = lines.slice(0, end + 1).join(' ');
  const [, name = ''] = /--secret-id[ =]["']?([\w/+@.-]+)["']?(?:\s|$)/.exec(command) ?? [];
  const isLiteral = /--secret-string[ =]["']\{.*\}["']/.test(command) && !command.includes('...');
  return { ...(/[a-z]/.test(name) && { name }), ...(isLiteral && { command }) };
}

/** A step is late if its script has waited for the stack before it, and does not deploy that again. */
function locateStep(
  step: ProjectCommand,
  files: ProjectFiles,
  stack: WaitingStack,
): 'early' | 'meanwhile' | 'late' {
  const own = listProjectCommands(files).commands.filter(({ entry }) => entry === step.entry);
  const position = own.indexOf(step);
  const started = own.slice(0, position).findLast((one) => deploysStack(one, stack));
  if (started === undefined) return 'early';
  if (own.slice(position).some((one) => deploysStack(one, stack))) return 'meanwhile';
  const since = own.slice(own.indexOf(started), position).map(({ words }) => words.join(' '));
  const rest =
    files
      .read(started.file)
      ?.split('\n')
      .slice(started.line - 1) ?? [];
  const returnsAtOnce =
    /-stack\b/.test(DEPLOYS.exec(since[0] ?? '')?.[0] ?? '') ||
    /[^&]&\s*$/.test(rest.find((line) => !/\\\s*$/.test(line)) ?? '');
  return returnsAtOnce && !since.some((one) => /cloudformation wait/.test(one))
    ? 'meanwhile'
    : 'late';
}

function deploysStack(
  { words, action }: ProjectCommand,
  { names, template }: WaitingStack,
): boolean {
  const inputs = Object.values(action?.inputs ?? {}).map(({ text }) => text);
  if (!DEPLOYS.test(words.join(' ')) && !action?.name.includes('cloudformation')) return false;
  const isWholeApp = words.some((word) => /^(--all|\*+)$/.test(word)) || words.at(-1) === 'deploy';
  return (
    isWholeApp ||
    [...words, ...inputs].some(
      (word) => names.includes(word) || word.split(/[/=]/).at(-1) === posix.basename(template),
    )
  );
}
