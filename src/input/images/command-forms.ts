// Finds commands whose form is wrong, whatever the image contains.

import type { InferredFault, ProfiledContainer } from './container.ts';
import { getCommandLine } from './process.ts';
import { toProgramName, UNKNOWN } from './shell.ts';

type Mistake = Pick<InferredFault, 'evidence' | 'hint'> & { readonly problem: string };

const SHELL = /^(ba|da|a|z)?sh$/;
const READS_ARGUMENTS = /\$\{?[\d@*#]|\b(getopts|source)\b|(^|[;&\s])\. /;
const OPERATOR = /^(&&|\|\|?|2>&1)$/;
/** The console takes a command as a list with commas, and a Dockerfile as JSON. */
const LIST_AS_TEXT =
  /^\[\s*["'].*\]$|^(\/bin\/)?((ba)?sh|npm|yarn|node|python3?|java|dotnet|bundle),\S/;

/** Such a container runs something other than what is written, which need not make it exit. */
export function findCommandMistake(container: ProfiledContainer): InferredFault | undefined {
  const { name, entryPoint, command } = container;
  const own = [...entryPoint, ...command];
  if (own.length === 0) return undefined;
  const { entrypoint = [], launcher } = getCommandLine(container);
  const line = [...(launcher === undefined ? entrypoint : []), ...command];
  const mistake = findForeignForm(line) ?? findLostArguments(line, own) ?? findOperator(line);
  if (mistake === undefined) return undefined;
  const { problem, ...advice } = mistake;
  const property = [command.length > 0 ? 'Command' : 'EntryPoint'];
  const symptom = { names: line.slice(0, 1) };
  return { isProven: false, title: `Container ${name} ${problem}`, ...advice, symptom, property };
}

function findForeignForm([first = '']: readonly string[]): Mistake | undefined {
  if (/^CMD(-SHELL)?$/.test(first))
    return {
      problem: `starts its command with ${first}`,
      evidence: `${first} is a keyword of health checks. Here, it is taken as the name of a program`,
      hint: first === 'CMD' ? 'Remove that item.' : 'Replace that item with "sh" and "-c".',
    };
  if (!LIST_AS_TEXT.test(first)) return undefined;
  return {
    problem: 'has a whole list in one item of its command',
    evidence: 'ECS does not split an item, so it is taken as the name of one file',
    hint: 'Write each argument as an item of its own.',
  };
}

/** POSIX sh assigns the items after the script to `$0`, `$1` and so on. */
function findLostArguments(
  [shell, option = '', script = '', ...rest]: readonly string[],
  own: readonly string[],
): Mistake | undefined {
  if (!SHELL.test(toProgramName(shell)) || !/^-[a-z]*c[a-z]*$/.test(option)) return undefined;
  if (!own.includes(script) || script.startsWith('-') || script.includes(UNKNOWN)) return undefined;
  if (READS_ARGUMENTS.test(script) || rest.every((item) => /^(|--?|_|(ba)?sh)$/.test(item)))
    return undefined;
  return {
    problem: `ignores the last ${rest.length === 1 ? 'item' : `${rest.length} items`} of its command`,
    evidence: `The shell runs only the first item after ${option}`,
    hint: 'Put the whole command in that item, or run it without a shell.',
  };
}

/** A script can pass its arguments to a shell. */
function findOperator(line: readonly string[]): Mistake | undefined {
  const operator = line.find((item) => OPERATOR.test(item));
  const program = toProgramName(line[0]);
  if (operator === undefined || /sh$|entrypoint|^(watch|su|eval)$|\uFFFD/.test(program))
    return undefined;
  return {
    problem: `passes ${operator} to its program as an argument`,
    evidence: `Only a shell interprets ${operator}, and the command starts none`,
    hint: 'Use ["sh", "-c", "<the whole command>"].',
  };
}
