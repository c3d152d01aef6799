import { getProgramCatalog } from './catalog.ts';
import { findCommandMistake } from './command-forms.ts';
import {
  describeMissingProgram,
  type InferredFault,
  isProgramMissing,
  type ProfiledContainer,
} from './container.ts';
import { toRepositoryName } from './image-name.ts';
import { mayConvertLineEndings } from './line-endings.ts';
import {
  getCommandLine,
  isCommandUnverified,
  type MainProcess,
  type ProcessEnd,
} from './process.ts';
import { parseScript, toProgramName, UNKNOWN } from './shell.ts';

/** A container that cannot start, or that exits by itself. */
export interface StartFault extends InferredFault {
  readonly kind: 'command' | 'exit';
  readonly exitCode?: number;
  /** The fault is in a script of the image, and `local` if only this checkout has it. */
  readonly script?: 'shared' | 'local';
}

export function findStartFault(
  container: ProfiledContainer,
  process: MainProcess,
): StartFault | undefined {
  const fault =
    checkUnsplitCommand(container) ??
    checkProgram(container) ??
    checkRepeatedInterpreter(container) ??
    checkSubcommand(container) ??
    checkLineEndings(container) ??
    checkMissingScript(container, process) ??
    checkEnd(container, process) ??
    checkForm(container);
  return fault && isCommandUnverified(container) ? { ...fault, isProven: false } : fault;
}

function checkForm(container: ProfiledContainer): StartFault | undefined {
  const mistake = findCommandMistake(container);
  return mistake && { ...mistake, kind: 'command' };
}

/** Names the input that determines the command. */
export function describeCommandOrigin(container: ProfiledContainer): string {
  const { entryPoint, command, commandName = "the container's Command", profile } = container;
  if (command.length > 0) return commandName;
  if (entryPoint.length > 0) return "the container's EntryPoint";
  if (profile?.source === 'dockerfile')
    return `the command of the image built from ${profile.origin}`;
  return `the default command of ${profile?.source === 'registry' ? 'the image in ' : ''}${profile?.origin}`;
}

export function locateCommand({ entryPoint, command }: ProfiledContainer): readonly [string] {
  if (command.length > 0) return ['Command'];
  return entryPoint.length > 0 ? ['EntryPoint'] : ['Image'];
}

function isCommonProgram(word: string): boolean {
  const { interpreters, launchers } = getProgramCatalog();
  return [...interpreters, ...launchers].includes(toProgramName(word));
}

/** Returns the items that run a command line, which is followed by `rest`, as a shell would. */
export function splitCommandLine(
  line: string,
  rest: readonly string[],
): { readonly words: string[]; readonly needsShell: boolean } {
  const { commands, isLinear } = parseScript(line, () => null);
  const { words = [] } = commands[0] ?? {};
  const needsShell = !isLinear || commands.length !== 1 || /[$<>]|^\w+=/.test(line);
  return {
    words: needsShell ? ['sh', '-c', [line, ...rest].join(' ')] : [...words, ...rest],
    needsShell,
  };
}

/** Without a shell, a whole command line in one item is taken as a file name. */
function checkUnsplitCommand(container: ProfiledContainer): StartFault | undefined {
  const { entrypoint, args = [], launcher } = getCommandLine(container);
  const inEntrypoint = /\S\s+\S/.test(entrypoint?.[0] ?? '');
  const [line = '', ...rest] = inEntrypoint ? (entrypoint ?? []) : args;
  const [first = '', second] = line.trim().split(/\s+/);
  if (second === undefined || first.startsWith('-') || line.includes(UNKNOWN)) return undefined;
  const isCommand = isCommonProgram(first) || /\s-/.test(line) || !first.includes('/');
  const isDirect = inEntrypoint || entrypoint?.length === 0;
  const runner = toProgramName(entrypoint?.[0]);
  const isPassed =
    launcher !== undefined ||
    (/^(tini|dumb-init)$/.test(runner) &&
      entrypoint?.every((word, at) => at === 0 || word.startsWith('-'))) ||
    (entrypoint?.length === 1 && /^(node|python|ruby|php|java|dotnet|npm)$/.test(runner));
  const isOwnProgram = toRepositoryName(container.image).split('/').includes(first);
  const isSuspect =
    entrypoint === undefined && (isCommonProgram(first) || isOwnProgram || /^\.?\//.test(first));
  if (!isDirect && !isPassed && !isSuspect) return undefined;
  const member = inEntrypoint ? 'EntryPoint' : 'Command';
  const isOwn = (inEntrypoint ? container.entryPoint : container.command).length > 0;
  const { words: value, needsShell } = splitCommandLine(line, rest);
  const summary = needsShell
    ? `Run ${member} with sh -c`
    : `Split ${member} into one item per argument`;
  const origin = isOwn ? `its ${member}` : describeCommandOrigin(container);
  return {
    kind: 'command',
    isProven: !isSuspect && isCommand,
    ...(isDirect ? { missingProgram: line } : { exitCode: launcher === 'exec' ? 127 : 1 }),
    symptom: { names: [line] },
    title: `Container ${container.name} has a whole command line in one item of ${origin}`,
    evidence: isSuspect
      ? 'One item is one argument, so this works only if the image has a shell as its entry point'
      : `No shell splits the item, so ${JSON.stringify(line)} is taken as the name of one file`,
    hint: `Each item of ${member} is one argument. ${needsShell ? 'Change the command to' : 'Split the command into'} ${JSON.stringify(value)}.`,
    property: [isOwn ? member : 'Image'],
    ...(isOwn && { fix: { summary, value } }),
  };
}

function checkProgram(container: ProfiledContainer): StartFault | undefined {
  const { entrypoint, args, launcher } = getCommandLine(container);
  if (entrypoint === undefined || args === undefined) return undefined;
  const [program] = launcher === undefined ? [...entrypoint, ...args] : args;
  if (program === undefined) {
    return {
      kind: 'command',
      isProven: true,
      ...(launcher === undefined ? { missingProgram: '' } : { exitCode: 0 }),
      title: `Container ${container.name} has no command to run`,
      evidence: `Neither the container definition nor ${container.profile?.origin} specifies a command`,
      hint: 'Set Command on the container, or add a CMD to the image.',
      property: ['Image'],
    };
  }
  const missing = isProgramMissing(container, program);
  if (missing === false) return undefined;
  const exitCode = launcher === 'exec' ? 127 : 1;
  return {
    kind: 'command',
    isProven: missing === true,
    ...(launcher === undefined ? { missingProgram: program } : { exitCode }),
    key: program,
    symptom: { names: [program] },
    title: `Container ${container.name} starts with ${program}, which is not in its image`,
    evidence: describeMissingProgram(container, program),
    hint:
      toProgramName(program) === 'sh'
        ? 'The image has no shell. Write the command as a list that starts with the program, such as CMD ["/app", "serve"].'
        : `Install ${toProgramName(program)} in the image, or start with a program that it contains.`,
    property: container.entryPoint.length > 0 ? ['EntryPoint'] : locateCommand(container),
  };
}

/** An image whose entry point is an interpreter takes only the interpreter's arguments. */
function checkRepeatedInterpreter(container: ProfiledContainer): StartFault | undefined {
  const { entrypoint = [], args: [first = ''] = [] } = getCommandLine(container);
  const runner = [toProgramName(entrypoint[0]), ...entrypoint.slice(1)].join(' ');
  const isRepeated = /^(node|npm|python|java|dotnet|sh)$/.test(toProgramName(first));
  if (!/^(node|python|java -jar|dotnet)$/.test(runner) || !isRepeated) return undefined;
  // The other interpreters would run a file or directory that happens to have that name.
  const isProven = runner === 'dotnet';
  return {
    kind: 'command',
    isProven,
    ...(isProven && { exitCode: 1 }),
    symptom: { names: [first] },
    title: `Container ${container.name} passes ${first} to ${runner} as the file to run`,
    evidence: `The entry point is ${runner}, and ${describeCommandOrigin(container)} starts with ${first}`,
    hint: `The container exits because there is no such file. List only the arguments of ${runner} in the command.`,
    property: locateCommand(container),
  };
}

/** These tools take a subcommand, and cannot run another program. */
function checkSubcommand(container: ProfiledContainer): StartFault | undefined {
  const { entrypoint = [], args: [item = '', ...rest] = [] } = getCommandLine(container);
  const tool = toProgramName(entrypoint[0]);
  if (entrypoint.length !== 1 || !/^(aws|flyway|migrate)$/.test(tool)) return undefined;
  const first = toProgramName(item.split(' ')[0]);
  if (first !== tool && !/^(ba|da|a)?sh$/.test(first)) return undefined;
  // A program of the project can have one of the other names.
  const isProven = tool === 'aws';
  const isRepeated = item === tool && container.command.length > 1;
  return {
    kind: 'command',
    isProven,
    ...(isProven && { exitCode: 252 }),
    symptom: { names: [first] },
    title: `Container ${container.name} passes ${first} to ${tool} as a subcommand`,
    evidence: `The entry point is ${tool}, and ${describeCommandOrigin(container)} starts with ${first}`,
    hint: `Command is appended to the entry point. List only the arguments of ${tool}, or set EntryPoint to ["sh", "-c"] and make the script the only item of Command.`,
    property: locateCommand(container),
    ...(isRepeated &&
      !rest.join().includes(UNKNOWN) && {
        fix: { summary: `Remove ${tool} from Command`, value: rest },
      }),
  };
}

function checkLineEndings(container: ProfiledContainer): StartFault | undefined {
  const { profile, mounts, name } = container;
  if (profile?.crlfScripts === undefined) return undefined;
  const { entrypoint = [], args = [], launcher } = getCommandLine(container);
  const line = [...(launcher === undefined ? entrypoint : []), ...args].join(' ');
  if (mayConvertLineEndings(line) || /\|\||\bcd /.test(line)) return undefined;
  const words: readonly string[] = line.match(/[;&]+|[^\s;&"']+/g) ?? [];
  const script = profile.crlfScripts.find(({ name: word, path, breaksExec, breaksShell }) => {
    if (!words.includes(word) || mounts.some((mount) => path.startsWith(mount))) return false;
    const runner = toProgramName(words[words.indexOf(word) - 1]);
    return /^(ba|da|a)?sh$/.test(runner)
      ? breaksShell
      : breaksExec && /^(|-\w*c|--|;|&&|exec|tini|dumb-init)$/.test(runner);
  });
  if (script === undefined) return undefined;
  const { source, path, isCertain, isLocal } = script;
  const isDirect = words[0] === script.name && getCommandLine(container).entrypoint !== undefined;
  const effect = isLocal
    ? 'Git stores the file with LF, so this affects only an image that is built from this checkout.'
    : 'Linux takes the carriage return as part of each line, so the script cannot run.';
  return {
    kind: 'command',
    isProven: isCertain && isDirect,
    exitCode: launcher === undefined ? 1 : 127,
    script: isLocal ? 'local' : 'shared',
    key: source,
    symptom: { names: [source, path] },
    title: `Container ${name} starts with ${source}, which has CRLF line endings`,
    evidence: `The image built from ${profile.origin} has that file at ${path}`,
    hint: `${effect} Save it with LF line endings, and add "${source.split('/').at(-1)} text eol=lf" to .gitattributes.`,
    property: locateCommand(container),
  };
}

function checkMissingScript(
  container: ProfiledContainer,
  process: MainProcess,
): StartFault | undefined {
  const { name, profile, mounts, hasOwnDirectory } = container;
  if (profile?.missingScripts === undefined || hasOwnDirectory) return undefined;
  const { entrypoint = [], args = [], launcher } = getCommandLine(container);
  const line = [...(launcher === undefined ? entrypoint : []), ...args];
  const [first = ''] = line;
  const startsScript = /^\.?\/.*\.\w+$/.test(first) || /^(ba)?sh [^-]/.test(line.join(' '));
  const [program = '', ...rest] = startsScript ? line : process.words;
  const isInterpreter = /^(node|python|ruby|(ba)?sh)$/.test(toProgramName(program));
  // Another option can take a value, or change where the interpreter looks.
  const file = isInterpreter ? rest.find((arg) => !/^(-u|--[\w-]+=.*)$/.test(arg)) : program;
  const script = profile.missingScripts.find((one) => one.name === file);
  const mayMove = /\b(cd|chdir)\b|--(prefix|cwd|workspace)|\s-[Cw]\s/.test(
    [...line, profile.scripts?.['start']].join(' '),
  );
  if (script === undefined || mayMove || !(startsScript || process.isAlone)) return undefined;
  const { path, found, isCertain } = script;
  if (mounts.some((mount) => path.startsWith(mount))) return undefined;
  const cause = isCertain ? 'no instruction copies' : 'the build context has nothing to copy to';
  return {
    kind: 'command',
    isProven: isCertain && (startsScript || process.isCertain),
    exitCode: 1,
    key: path,
    symptom: { names: [script.name, path] },
    title: `Container ${name} starts ${script.name}, which ${isCertain ? 'is' : 'appears'} not ${isCertain ? '' : 'to be '}in its image`,
    evidence: `In ${profile.origin}, ${cause} ${path}`,
    hint:
      found === undefined
        ? `Copy the file into the image, or correct ${describeCommandOrigin(container)}.`
        : `The image has ${found}. Name that file in ${describeCommandOrigin(container)}.`,
    property: locateCommand(container),
  };
}

const END_DESCRIPTIONS: { readonly [Kind in ProcessEnd['kind']]: (what: string) => string } = {
  'no-input': (what) => `runs ${what} without a script and exits immediately`,
  job: (what) => `runs ${what} and exits when it finishes`,
  daemon: (what) => `starts ${what} in the background and exits`,
  script: (what) => `runs ${what} and exits`,
};

function checkEnd(container: ProfiledContainer, process: MainProcess): StartFault | undefined {
  const { end, isCertain } = process;
  if (end === undefined) return undefined;
  const { entrypoint = [], args = [] } = getCommandLine(container);
  const line = [...entrypoint, ...args];
  const hasLostArguments = line.includes('-c') && line.length > line.indexOf('-c') + 2;
  const hints = {
    'no-input': hasLostArguments
      ? 'The shell runs only the first item after -c. Put the whole command in that item, or run it without a shell.'
      : 'Set a long-running Command, or add a CMD to the Dockerfile.',
    job: 'For a one-time job, set Essential to false and make the other containers depend on it with the SUCCESS condition, or use RunTask.',
    daemon: 'Keep the process in the foreground.',
    script: 'End the command with a long-running process, or set Essential to false.',
  };
  return {
    kind: 'exit',
    isProven: isCertain && end.code !== undefined,
    ...(end.code !== undefined && { exitCode: end.code }),
    title: `Container ${container.name} ${END_DESCRIPTIONS[end.kind](end.what)}`,
    evidence: `According to ${describeCommandOrigin(container)}, it ${END_DESCRIPTIONS[end.kind](end.what)}`,
    hint: `ECS replaces a task whenever an essential container exits. ${hints[end.kind]}`,
    property: locateCommand(container),
  };
}
