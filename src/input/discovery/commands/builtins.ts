import { posix } from 'node:path';
import { forgetArithmetic } from './expand-words.ts';
import {
  copyShell,
  findDirectory,
  findFile,
  type Shell,
  spendText,
  toAbsolutePath,
} from './shell-state.ts';
import { doubtVariables } from './unread-effects.ts';
import { isKnown, matchPattern, OTHER, ROOT, removeUnknown, USER_ARGUMENTS } from './values.ts';

/** Whether a command succeeds. Undefined if that is unknown. */
export type Status = boolean | undefined;

export function negate(status: Status): Status {
  return status === undefined ? undefined : !status;
}

/** Applies a builtin that changes the shell's state. Returns undefined for any other command. */
export function runBuiltin(
  [program = '', ...args]: readonly string[],
  shell: Shell,
): { status: Status } | undefined {
  const operands = args.filter((word) => !/^-./.test(word));
  const [first] = operands;
  switch (program) {
    case 'cd':
    case 'pushd':
    case 'popd': {
      const { place, previous, stack } = shell;
      if (program === 'popd') shell.place = stack.at(-1) ?? place;
      else shell.place = first === '-' ? previous : findDirectory(shell, first ?? '~');
      if (program !== 'cd')
        shell.stack = program === 'popd' ? stack.slice(0, -1) : [...stack.slice(-50), place];
      shell.previous = place;
      break;
    }
    case 'exit':
    case 'return':
    case 'break':
    case 'continue':
      shell.jump = program;
      // What a failing branch prints is a message, and not a value.
      if (shell.isBranch && /^(exit|return) [1-9]/.test(`${program} ${first}`))
        shell.output.length = 0;
      if (/^[bc]/.test(program) && (first ?? '1') !== '1')
        shell.departed.push({ ...copyShell(shell), jump: 'outer' });
      return { status: first === undefined || !isKnown(first) ? undefined : first === '0' };
    case 'let':
      forgetArithmetic(args.join(' '), shell);
      return { status: undefined };
    case 'shift': {
      if (!isKnown(first ?? ''))
        shell.args = shell.args.map((one) => (one === USER_ARGUMENTS ? one : OTHER));
      const open = shell.args.indexOf(USER_ARGUMENTS);
      shell.args = shell.args.slice(Math.min(Number(first ?? 1) || 0, open < 0 ? Infinity : open));
      break;
    }
    case 'set':
      if (args.includes('--') || /^[^-+]/.test(args[0] ?? ''))
        shell.args = args.slice(args.indexOf('--') + 1);
      else if (/^[-+](\w*a|o allexport)/.test(args.join(' ')))
        shell.exportsAll = args[0]?.[0] === '-';
      break;
    case 'unset':
      if (!operands.every(isKnown)) doubtVariables(shell);
      for (const [name = '', index] of operands.map((word) => word.split('['))) {
        if (args[0] === '-f') shell.functions.delete(name);
        else shell.variables.set(name, index === undefined ? null : OTHER);
      }
      break;
    case 'read':
    case 'readarray':
    case 'mapfile':
    case 'getopts':
      if (program === 'getopts') shell.variables.set(args[1] ?? '', OTHER);
      else if (removeUnknown(args.at(-1) || '-') === '') doubtVariables(shell);
      // What a user types is as open as an argument.
      for (const name of program === 'getopts' ? [] : operands.filter((word) => /^\w+$/.test(word)))
        shell.variables.set(
          name,
          args.some((word) => /^-\w*p$/.test(word))
            ? shell.run.reader.origins.markVariable(name)
            : OTHER,
        );
      return { status: undefined };
    case '[':
    case '[[':
    case 'test':
      return {
        status: evaluateTest(program === '[' ? args.slice(0, -1) : args, program === '[[', shell),
      };
    case 'trap':
      shell.run.untracked = [
        ...new Set([...(shell.run.untracked ?? []), ...(first?.match(/\b\w+(?=\+?=)/g) ?? [])]),
      ];
      break;
    case 'shopt':
      shell.run.hasLastPipe ||= args.includes('lastpipe');
      break;
    case 'false':
      return { status: false };
    default:
      if (!/^(true|:|wait)$/.test(program)) return undefined;
  }
  return { status: true };
}

function evaluateTest(words: readonly string[], hasPatterns: boolean, shell: Shell): Status {
  const [first = '', second = '', third = ''] = words;
  if (first === '!' && words.length < 5)
    return negate(evaluateTest(words.slice(1), hasPatterns, shell));
  if (words.length === 1) return negate(isEmpty(first, shell));
  if (words.length === 2) {
    if (/^-[zn]$/.test(first))
      return first === '-z' ? isEmpty(second, shell) : negate(isEmpty(second, shell));
    return /^-[ef]$/.test(first) && findFile(shell, second) !== undefined ? true : undefined;
  }
  if (words.length !== 3 || !isKnown(first + third)) return undefined;
  const isEqual = hasPatterns ? matchPattern(third, first) : first === third;
  if (/^[=!]?=$/.test(second)) return second === '!=' ? negate(isEqual) : isEqual;
  const sign = Math.sign(Number(first) - Number(third));
  const operators = [
    ['-lt', '-le', '-ne'],
    ['-eq', '-le', '-ge'],
    ['-gt', '-ge', '-ne'],
  ];
  return /^-(eq|ne|[lg][te])$/.test(second) ? operators[sign + 1]?.includes(second) : undefined;
}

function isEmpty(text: string, { run, variables }: Shell): Status {
  const name = run.reader.origins.findUnsetName(text);
  // The variable now counts as one that a user may supply, so a branch can give it a default.
  if (name !== undefined && !variables.has(name)) variables.set(name, text);
  return removeUnknown(text) === '' ? text === '' || undefined : false;
}

/** Returns what a command prints, if that follows from its words. */
export function predictOutput(
  [program, ...args]: readonly string[],
  shell: Shell,
): string | undefined {
  const [path = '', suffix] = args.filter((word) => !word.startsWith('-'));
  const isPath = isKnown(path.replace(ROOT, '')) && path !== ROOT;
  switch (program) {
    case 'echo':
      if (
        args[0]?.startsWith('-') &&
        (args.join().includes('\\') || /^-[neE]+$/.test(args[1] ?? ''))
      )
        return undefined;
      return `${args.slice(/^-[neE]+$/.test(args[0] ?? '') ? 1 : 0).join(' ')}${/^-e?ne?$/.test(args[0] ?? '') ? '' : '\n'}`;
    case 'printf': {
      const [format = '', ...values] = args;
      if (/^-|%[^s]|\\[^n]/.test(format) || format.split('%s').length <= values.length)
        return undefined;
      return format.replaceAll('\\n', '\n').replaceAll('%s', () => values.shift() ?? '');
    }
    case 'cat':
      return args.length === 0 && shell.input !== OTHER
        ? spendText(shell.run, shell.input)
        : undefined;
    case 'pwd':
      return toAbsolutePath(shell.place);
    case 'dirname':
      return isPath ? posix.dirname(path) : undefined;
    case 'basename':
      return isPath && !path.endsWith('.') ? posix.basename(path, suffix) : undefined;
    case 'realpath':
    case 'readlink':
      return toAbsolutePath(findDirectory(shell, path));
    case 'git':
      return args.join(' ') === 'rev-parse --show-toplevel' ? ROOT : undefined;
    default:
      return undefined;
  }
}
