/** Decides whether a container's output connects its failure to something that is missing locally. */

import type { ContainerDefinition } from '../../aws/task-runtime/index.ts';
import { findErrorLines, quoteError } from '../../base/common/index.ts';
import {
  anyOf,
  isFailedRequest,
  listUnsetVariables,
  PROGRAM_FAULT,
  SYMPTOMS,
  showsSymptom,
  showsUnreachableHost,
  WRONG_ARCHITECTURE,
} from '../../base/messages/index.ts';
import type { UnavailableDependency } from './state.ts';

type ContainerSettings = Pick<
  ContainerDefinition,
  'entryPoint' | 'command' | 'environment' | 'secrets'
> &
  Partial<Pick<ContainerDefinition, 'workingDirectory' | 'unread'>>;

/** What the final error is about, if a client of a remote service raised it. */
const REMOTE_SUBJECT = anyOf(
  /connect|socket|network|\bhost|\bdns|resol|time.?out|endpoint|\burl|http|request|response|handshake|certificate|\b(ssl|tls)/,
  /credential|\bo?auth(?!or(s|ed|ing|ship)?(\b|_))|token(?!iz)|\baws|amazon|boto|\bsdk|\bs3\b|bucket|queue|topic|secret|parameter|NoSuch[A-Z]|NotFoundException|does not exist/,
  /database|\bdb\b|sql|jdbc|data.?source|OperationalError|\bpool|redis|mongo|broker|cluster|upstream/,
);
/** What the final error is about, if an AWS SDK raised it. */
const AWS_SUBJECT = anyOf(
  /credential|endpoint|\baws|amazon|boto|\bsdk|\bs3\b|\bsqs|\bsns|\bssm|dynamo|bucket|when calling the/,
  /NoSuch[A-Z]|NotFoundException|ParameterNotFound|NonExistent|QueueDoesNotExist|UnrecognizedClient|InvalidClientToken/,
  /\b(queue|topic|secret|parameter|table|resource)\b.*(not found|not exist)|(get|load|read|retriev|find).*\b(secret|parameter)/,
);

/** For a shell, a script that it runs or sources is a module. */
const MISSING_SCRIPT = /(can't|cannot) open '?\S+\.sh\b|\.sh: No such file/i;
/** Node.js and Python put it under a line of source. */
const CARET = /^\s*[~^]+$/;
const ROUTINE_LINE = /^\s+(at |File "|from )|^ {4}|waiting for/i;
/** Without a recognized error, this many lines at the end stand for it. */
const FINAL_LINES = 3;
const MATCHED_LENGTH = 500;

const DATABASE_SOCKET = /\.s\.PGSQL\.|mysqld?\.sock/;

/**
 * Whether a dependency can be why a container failed. A fault of the program rules out all but the
 * volume that holds the program. A remote service must also show in the output of a container that
 * exited, whereas a running one can wait for it silently. A missing setting can cause any other error,
 * except that a placeholder leaves no variable unset, and affects no file that it does not name.
 */
export function explainsOutput(
  dependency: UnavailableDependency,
  output: readonly string[],
  definition: ContainerSettings | undefined,
  hasExited: boolean,
): boolean {
  const { name, isRemote, path, symptom, canPreventStart, placeholder } = dependency;
  // These have their own test of the output, or can lack any part of the program.
  if (symptom !== undefined || canPreventStart) return true;
  const lines = toLines(output);
  if (dependency.emptyVariables) return namesEmptyVariable(dependency, lines);
  if (dependency.isRealValue)
    return (
      isQuoted(dependency, lines) ||
      quoteError(lines)
        .join(' ')
        .split(/\W+/)
        .includes(placeholder?.variable ?? '-')
    );
  const complaint = isRemote || placeholder ? readComplaint(lines, hasExited) : [];
  if (lacksVariable(complaint, definition)) return false;
  if (isQuoted(dependency, lines) || missesWithheld(dependency, lines)) return true;
  if (hasExited && complaint.some((line) => showsSymptom(line, 'missing-file', 'denied-file')))
    return false;
  if (showsProgramFault(lines, hasExited))
    return path !== undefined && usesPath(path, lines, definition);
  // Without any output, nothing is ruled out. The program may log to a file.
  if (!isRemote || !hasExited || lines.length === 0) return true;
  if (findErrorLines(lines).length === 0 && isInCommand(name, definition)) return true;
  const subject = dependency.isAws ? AWS_SUBJECT : REMOTE_SUBJECT;
  const told = omitCodeFault(lines);
  return (
    selectFinal(lines, hasExited).some(
      (line) => told.includes(line) && (line.includes(name) || subject.test(line)),
    ) || told.some(isFailedRequest)
  );
}

/** Whether the error is that of a client which has fallen back to a server on its own machine. */
export function missesWithheld(
  { isWithheld }: Pick<UnavailableDependency, 'isWithheld'>,
  output: readonly string[],
): boolean {
  return (
    isWithheld === true &&
    quoteError(output).some(
      (line) => showsSymptom(line, 'refused', 'unreachable-database') || DATABASE_SOCKET.test(line),
    )
  );
}

/**
 * Omits a final fault of the code with the errors that wrap it and the source that it quotes. Their
 * words say what the code is about, and not what is missing. An announced wait is no failure either.
 */
export function omitCodeFault(lines: readonly string[]): readonly string[] {
  const errors = findErrorLines(lines);
  if (!showsSymptom(lines[errors.at(-1) ?? -1] ?? '', 'code-fault')) return lines;
  return lines
    .slice(0, errors[0])
    .filter((line, index) => !CARET.test(lines[index + 1] ?? '') && !ROUTINE_LINE.test(line));
}

/** Whether the final error shows that the program cannot be loaded, such as a syntax error. */
export function showsProgramFault(output: readonly string[], hasExited: boolean): boolean {
  const lines = toLines(output);
  const fault = selectFinal(lines, hasExited).findLast((line) =>
    [PROGRAM_FAULT, WRONG_ARCHITECTURE, MISSING_SCRIPT].some((one) => one.test(line)),
  );
  // A program that went on to make a request has survived the fault.
  return fault !== undefined && !lines.slice(lines.lastIndexOf(fault) + 1).some(isFailedRequest);
}

/** Whether the final error is that a host does not resolve or answer. */
export function endsWithUnreachableHost(output: readonly string[]): boolean {
  return quoteError(toLines(output)).some(showsUnreachableHost);
}

function toLines(output: readonly string[]): readonly string[] {
  return output.map((line) => line.slice(0, MATCHED_LENGTH)).filter((line) => line.trim());
}

function selectFinal(lines: readonly string[], hasExited: boolean): readonly string[] {
  const errors = findErrorLines(lines).flatMap((index) => lines[index] ?? []);
  return errors.length > 0 || !hasExited ? errors : lines.slice(-FINAL_LINES);
}

/**
 * Whether the final error quotes a placeholder, or has it in the name of a module or a file. Many
 * placeholders are ordinary words, and a number can occur by chance.
 */
export function isQuoted(
  { placeholder }: UnavailableDependency,
  output: readonly string[],
): boolean {
  const { value = '' } = placeholder ?? {};
  if (!/[a-z]{3}/i.test(value)) return false;
  const text = RegExp.escape(value);
  const quoted = new RegExp(`['"\`/.=_-]${text}(?![a-z\\d])|\\s${text}(:|$)`);
  return quoteError(output).some((line) => quoted.test(line));
}

/** ECS and the task's role provide these. */
const PROVIDED_VARIABLE = /^(AWS|ECS)_/;

/** Returns the error, unless the program may have failed to download what it says it lacks. */
function readComplaint(lines: readonly string[], hasExited: boolean): readonly string[] {
  const hasFailed = lines.some(
    (line) => isFailedRequest(line) && listUnsetVariables([line]).length === 0,
  );
  return hasFailed || (!hasExited && findErrorLines(lines).length === 0) ? [] : quoteError(lines);
}

function lacksVariable(
  error: readonly string[],
  definition: ContainerSettings | undefined,
): boolean {
  if (definition === undefined || definition.unread?.includes('environmentFiles')) return false;
  const set = [...definition.environment, ...definition.secrets].map(({ name }) =>
    name.toUpperCase(),
  );
  // A program can add a prefix to the name that it prints.
  const isSet = (name: string) => set.some((one) => one === name || one.endsWith(`_${name}`));
  return listUnsetVariables(error).some((name) => !isSet(name) && !PROVIDED_VARIABLE.test(name));
}

const TRACE_LINES = 4;
const ADDRESS_VARIABLE = /(^|_)(UR[LI]|DSN|ENDPOINT|CONNECTION_STRING)$/i;

export function namesEmptyVariable(
  { emptyVariables = [] }: UnavailableDependency,
  output: readonly string[],
): boolean {
  const error = quoteError(output).join(' ');
  const isEmptyAddress = (name: string): boolean =>
    ADDRESS_VARIABLE.test(name) && SYMPTOMS['unreadable-address'].test(error);
  // An error about an empty text has the name only in the source that its trace quotes.
  const isEmpty = /(^|\W)(''|"")(\W|$)/.test(error);
  // If the image keeps the argument in a variable, no line need have its name.
  if (isEmpty && emptyVariables.length > 1) return true;
  const told = isEmpty ? output.slice(-TRACE_LINES).join(' ') : '';
  const words = `${error} ${told}`.split(/\W+/);
  return emptyVariables.some((name) => words.includes(name) || isEmptyAddress(name));
}

function usesPath(path: string, lines: readonly string[], definition?: ContainerSettings) {
  const { entryPoint, command, environment, workingDirectory } = definition ?? {};
  const text = JSON.stringify([lines, entryPoint, command, environment, workingDirectory]);
  return text.includes(path.replace(/\/$/, ''));
}

/** A command such as `nc -z $HOST 5432` fails without a message. */
function isInCommand(name: string, definition?: ContainerSettings): boolean {
  const { entryPoint = [], command = [], environment = [], secrets = [] } = definition ?? {};
  const text = [...entryPoint, ...command].join(' ');
  const variables = [
    ...environment.filter(({ value }) => String(value).includes(name)),
    ...[...environment, ...secrets].filter((one) => name.split(' ').includes(one.name)),
  ];
  const words = text.split(/\W+/);
  return text.includes(name) || variables.some((one) => words.includes(one.name));
}
