import { createTextBudget, type TextBudget } from './budget.ts';
import { getProgramCatalog, matchCommand } from './catalog.ts';
import { createShellLookup, createVariableLookup, type ProfiledContainer } from './container.ts';
import {
  ASSIGNMENT,
  evaluateScript,
  parseScript,
  toProgramName,
  UNKNOWN,
  type VariableLookup,
} from './shell.ts';

/** The process that determines how long a container runs, after shells and wrappers. */
export interface MainProcess {
  /** The program name and its arguments. Empty if unknown. */
  readonly words: readonly string[];
  readonly lookUp: VariableLookup;
  /** False if an unknown entry point or script may run something else instead. */
  readonly isCertain: boolean;
  /** False if a script may start other processes too. */
  readonly isAlone: boolean;
  /** Set if the process finishes by itself. */
  readonly end?: ProcessEnd;
}

export interface ProcessEnd {
  readonly kind: 'no-input' | 'job' | 'daemon' | 'script';
  /** The command that is responsible, without arguments that could be secret. */
  readonly what: string;
  /** Set if the process certainly exits at once. */
  readonly code?: number;
}

/** A container whose command is being followed. */
interface TracedContainer extends ProfiledContainer {
  readonly budget: TextBudget;
}

const SHELL = /^(ba|da|a|z)?sh$/;
const START_SCRIPT = /entrypoint|\.sh$|^(supervisord|s6-svscan|init|foreman|honcho|thrust)$/;
const MAX_DEPTH = 8;

/** Combines the entry point and command as Docker does. Undefined stands for unknown. */
export function getCommandLine({ entryPoint, command, profile }: ProfiledContainer) {
  if (entryPoint.length > 0) return { entrypoint: entryPoint, args: command, launcher: undefined };
  const args = command.length > 0 ? command : profile?.cmd;
  return { entrypoint: profile?.entrypoint, args, launcher: profile?.launcher };
}

/** Whether the entry point comes from a catalog entry without a source. */
export function isCommandUnverified({ entryPoint, profile }: ProfiledContainer): boolean {
  return entryPoint.length === 0 && profile?.hasUnverifiedCommand === true;
}

export function findMainProcess(given: ProfiledContainer): MainProcess {
  const container = { ...given, budget: createTextBudget() };
  const { entrypoint, args, launcher } = getCommandLine(container);
  const isCertain =
    entrypoint !== undefined && args !== undefined && !isCommandUnverified(container);
  const start = { lookUp: createVariableLookup(container), isCertain, isAlone: true };
  if (launcher === undefined) {
    return follow(container, { ...start, words: [...(entrypoint ?? []), ...(args ?? [])] }, 0);
  }
  const [first = ''] = args ?? [];
  const isArgument = launcher === 'liquibase' && !SHELL.test(toProgramName(first));
  const words = [...(isArgument ? [launcher] : []), ...(args ?? [])];
  return follow(container, { ...start, words }, 0);
}

function follow(container: TracedContainer, process: MainProcess, depth: number): MainProcess {
  const [path, ...args] = process.words;
  if (path === undefined) return process;
  if (depth > MAX_DEPTH || /[\s\uFFFD]/.test(path)) return toUnknown(process);
  const next = (changes: Partial<MainProcess>) =>
    follow(container, { ...process, ...changes }, depth + 1);
  const [, variable, value] = ASSIGNMENT.exec(path) ?? []; // an argument of `env`
  if (variable !== undefined) {
    return next({
      words: args,
      lookUp: (name) => (name === variable ? value : process.lookUp(name)),
    });
  }
  const program = toProgramName(path);
  const words = [program, ...args];
  const line = words.join(' ');
  const wrapper = matchCommand(getProgramCatalog().wrappers, line);
  if (wrapper !== undefined) return next({ words: words.slice(wrapper.split(' ').length) });
  const option = args.findIndex((arg) => !/^-[a-z]+$/.test(arg) || arg.includes('c'));
  if (SHELL.test(program) && /^-[a-z]*c[a-z]*$/.test(args[option] ?? '')) {
    return followScript(container, process, args[option + 1] ?? '', depth);
  }
  const end = findEnd(container, path, words);
  if (end !== undefined) return { ...process, words, end };
  const [, name] = /^(?:npm|yarn|pnpm)(?: run| run-script)? ([\w:-]+)(?: |$)/.exec(line) ?? [];
  const { scripts = {} } = container.profile ?? {};
  if (name !== undefined && Object.hasOwn(scripts, name)) {
    const extra = args.slice(args.indexOf(name) + 1).filter((arg) => arg !== '--');
    const script = [scripts[name], ...extra].join(' ');
    return followScript(container, { ...process, isCertain: false }, script, depth);
  }
  if (!START_SCRIPT.test(program) && !SHELL.test(program)) return { ...process, words };
  // Most entry point scripts end by running their arguments.
  const passed = next({ words: args, isCertain: false, isAlone: false });
  return passed.end === undefined || passed.end.kind === 'job' ? passed : toUnknown(process);
}

function toUnknown(process: MainProcess): MainProcess {
  return { words: [], lookUp: process.lookUp, isCertain: false, isAlone: false };
}

function findEnd(
  { isInteractive }: ProfiledContainer,
  path: string,
  words: readonly string[],
): ProcessEnd | undefined {
  const { interpreters, utilities, jobs, daemons } = getProgramCatalog();
  const [program = '', argument = ''] = words;
  const line = words.join(' ');
  if (interpreters.includes(program) && (words.length === 1 || line === 'php -a')) {
    return isInteractive ? undefined : { kind: 'no-input', what: line, code: 0 };
  }
  if (path === '/hello' || line === 'dotnet --info' || /^(echo|printf|true|false)$/.test(program)) {
    return {
      kind: 'script',
      what: program === 'dotnet' ? line : program,
      code: program === 'false' ? 1 : 0,
    };
  }
  const isShortSleep = program === 'sleep' && /^[12]?\d$/.test(argument);
  if (isShortSleep || program === 'exit' || utilities.includes(program)) {
    return { kind: 'script', what: program };
  }
  const toName = (match: string) =>
    match
      .split(' ')
      .filter((word) => /^[\w.:-]+$/.test(word))
      .slice(0, 3)
      .join(' ');
  const daemon = line.includes(UNKNOWN) ? undefined : matchCommand(daemons, line);
  if (daemon !== undefined) return { kind: 'daemon', what: toName(daemon) };
  const job = matchCommand(jobs, line);
  return job === undefined ? undefined : { kind: 'job', what: toName(job) };
}

/** A script runs as long as its foreground commands do. */
function followScript(
  container: TracedContainer,
  process: MainProcess,
  text: string,
  depth: number,
): MainProcess {
  const expandable = createShellLookup(container);
  const script = parseScript(
    text,
    (name) => process.lookUp(name) ?? expandable(name),
    container.budget,
  );
  if (!script.isLinear || text === UNKNOWN) return toUnknown(process);
  const lookUp: VariableLookup = (name) => script.lookUp(name) ?? process.lookUp(name);
  const steps = script.commands.map(({ words, operator }) => ({
    ...follow(container, { ...process, words, lookUp }, depth + 1),
    operator,
  }));
  const codes = new Map(script.commands.map(({ words }, at) => [words, steps[at]?.end?.code]));
  const foreground = steps.filter(({ operator }) => operator !== '&');
  const lasting = foreground.filter(({ end }) => end === undefined);
  const background = steps.find(({ operator, end }) => operator === '&' || end?.kind === 'daemon');
  const main = lasting.findLast(({ words }) => words[0] !== 'tee');
  if (main !== undefined) {
    return lasting.length === 1 && background === undefined
      ? main
      : { ...main, isCertain: false, isAlone: false };
  }
  if (lasting.length > 0 || steps.some(({ operator }) => operator === '|'))
    return toUnknown(process);
  const isInstant = foreground.every(({ end }) => end?.code !== undefined || end?.what === 'exit');
  const code =
    isInstant && !script.commands.some(({ words }) => words.join().includes(UNKNOWN))
      ? evaluateScript(script, (words) => codes.get(words))
      : undefined;
  const last = foreground.findLast(({ end }) => end?.kind === 'job') ?? foreground.at(-1);
  const { kind, what } =
    background === undefined
      ? (last?.end ?? ({ kind: 'script', what: 'an empty script' } as const))
      : ({ kind: 'daemon', what: background.words[0] ?? 'a process' } as const);
  return {
    ...process,
    words: [],
    isCertain: process.isCertain && foreground.every(({ isCertain }) => isCertain),
    end: { kind, what, ...(code !== undefined && { code }) },
  };
}
