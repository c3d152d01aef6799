// Follows a script as the shell would, with unknown values where a result needs a real run.

import { assertNever } from '../../../base/common/index.ts';
import type { SimpleCommand, Statement, Word } from '../../shell/index.ts';
import { parseShell } from '../../shell/index.ts';
import { markUnread } from '../unread.ts';
import { type Branch, readBlock, readBranches, readDefaultBranch } from './branches.ts';
import { negate, predictOutput, runBuiltin, type Status } from './builtins.ts';
import { type Expansion, expandFields, expandPattern, expandText } from './expand-words.ts';
import {
  addCommand,
  callOnce,
  copyShell,
  descend,
  exportVariables,
  findFile,
  type Shell,
  spend,
  type Value,
} from './shell-state.ts';
import { findOpenQuote, MENTIONS_TOOL } from './sources.ts';
import {
  doubtVariables,
  isEdited,
  recordEdit,
  recordProgramEdits,
  withholdOutput,
  withholdVariables,
} from './unread-effects.ts';
import { isKnown, matchPattern, OTHER, removeUnknown, USER_ARGUMENTS } from './values.ts';

const ASSIGNMENT = /^([A-Za-z_]\w*)(\[[^\]]*\]|\+)?=/;
const DECLARATION = /^(export|local|declare|typeset|readonly)$/;
const WRAPPER = /^(sudo|time|exec|command|env|nohup|cross-env)$/;
/** These files only select the version of a tool. */
const TOOL_SETUP = /\/(bin\/activate|nvm\.sh)$/;

type Node<Kind> = Extract<Statement, { kind: Kind }>;

/** A condition's result, and the default that decided it, if any. */
interface Outcome {
  readonly status: Status;
  readonly byDefault?: string | undefined;
}

const UNDECIDED: Outcome = { status: undefined };
const SUCCESS: Outcome = { status: true };

export function runScript(text: string, shell: Shell): void {
  const { reader } = shell.run;
  let parsed = reader.scripts.get(text);
  if (parsed === undefined) {
    spend(shell.run, text.length / 8);
    parsed = parseShell(text);
    reader.scripts.set(text, parsed);
  }
  if (parsed.problem !== undefined && MENTIONS_TOOL.test(text))
    markUnread(reader.files, { path: shell.source.file, reason: parsed.problem });
  runStatement(parsed.body, shell);
}

/** Reads a script of the project in the given shell, as `source` does. */
export function runFile(file: string, shell: Shell, isSourced = false): void {
  const { run, source } = shell;
  if (file !== run.entry.file) run.reader.called.add(file);
  if (isSourced) run.reader.sourced.add(file);
  const text = run.reader.read(file);
  spend(run, text.length / 100);
  shell.hasUnreadVariables ||= text === '';
  const malformed = findOpenQuote(file, text);
  const unread = malformed && markUnread(run.reader.files, malformed);
  shell.source = { file, line: 1, stepId: source.stepId, unread, isSourced };
  runBody(file, shell, () => runScript(unread ? text.replace(/["']/g, '') : text, shell));
  if (text === '' || isEdited(shell, file)) doubtVariables(shell);
  shell.source = source;
  if (shell.jump === 'return') shell.jump = undefined;
}

export function callFunction(name: string, args: readonly string[], shell: Shell): Status {
  const definition = shell.functions.get(name);
  if (definition === undefined) return undefined;
  const saved = { args: shell.args, source: shell.source, hidden: shell.hidden };
  Object.assign(shell, { args, source: definition.source, hidden: new Map() });
  runBody(definition, shell, () => runStatement(definition.body, shell));
  restoreVariables(shell, shell.hidden);
  Object.assign(shell, saved);
  if (shell.jump !== 'exit') shell.jump = undefined;
  return undefined;
}

/** Reads a file or a function. A recursive call is not followed. */
function runBody(key: unknown, shell: Shell, read: () => void): void {
  const before = shell.source.isSourced ? new Map(shell.variables) : undefined;
  const printed = shell.output.length;
  if (shell.run.active.has(key)) doubtVariables(shell);
  readBlock(shell, ['return'], () => callOnce(shell.run, key, read));
  if (before === undefined) return;
  withholdVariables(shell, 'sourced', before);
  withholdOutput(shell, 'sourced', printed);
}

function restoreVariables({ variables }: Shell, saved: Shell['hidden']): void {
  for (const [name, value] of saved) {
    if (value === undefined) variables.delete(name);
    else variables.set(name, value);
  }
}

function toExpansion(shell: Shell): Expansion {
  const substitute = (body: Statement) => {
    const child = { ...copyShell(shell), output: [], departed: [] };
    runStatement(body, child);
    return child.output.join('').replace(/(?<!\n)\n+$/, '');
  };
  return { shell, substitute };
}

function runStatement(node: Statement, shell: Shell): Outcome {
  return shell.jump === undefined ? descend(shell.run, () => runNode(node, shell)) : UNDECIDED;
}

function toBranch(node: Statement): Branch {
  return (shell) => void runStatement(node, shell);
}

function runNode(node: Statement, shell: Shell): Outcome {
  switch (node.kind) {
    case 'command':
      return runCommand(node, shell);
    case 'list':
      return node.items.reduce((_, item) => runStatement(item, shell), SUCCESS);
    case 'subshell':
      return runStatement(node.body, copyShell(shell));
    case 'not': {
      const outcome = runStatement(node.body, shell);
      return { ...outcome, status: negate(outcome.status) };
    }
    case 'pipeline': {
      const { commands, reader } = shell.run;
      const start = commands.length;
      for (const item of node.items) runStatement(item, { ...copyShell(shell), output: [] });
      if (shell.run.hasLastPipe) doubtVariables(shell);
      shell.output.push(reader.origins.mark({ kind: 'output', commands: commands.slice(start) }));
      return UNDECIDED;
    }
    case 'chain':
      return runChain(node, shell);
    case 'redirect':
      return runRedirected(node, shell);
    case 'if':
      choose(runStatement(node.test, shell), toBranch(node.then), toBranch(node.otherwise), shell);
      return UNDECIDED;
    case 'while':
      runStatement(node.test, shell);
      runOpenLoop(node.body, shell);
      return UNDECIDED;
    case 'for':
      readBlock(shell, ['break'], () => runFor(node, shell));
      return UNDECIDED;
    case 'case':
      return runCase(node, shell);
    case 'function':
      shell.functions.set(node.name, { body: node.body, source: shell.source });
      return SUCCESS;
    default:
      return assertNever(node);
  }
}

function choose(
  { status, byDefault }: Outcome,
  then: Branch,
  otherwise: Branch,
  shell: Shell,
): void {
  const [selected, other] = status ? [then, otherwise] : [otherwise, then];
  if (status === undefined) readBranches(shell, [then, otherwise]);
  else if (byDefault === undefined) selected(shell);
  else readDefaultBranch(shell, byDefault, selected, [other]);
}

/** A program before `&&` is taken to succeed, but a test is not. */
function runChain({ items }: Node<'chain'>, shell: Shell): Outcome {
  let outcome = SUCCESS;
  let isAssumed = false;
  const printed = shell.output.length;
  let certain: Shell['variables'] | undefined;
  for (const { operator, body } of items) {
    const isAnd = operator === '&&';
    const status: Status = isAnd ? outcome.status : negate(outcome.status);
    const count = shell.run.commands.length;
    let next = UNDECIDED;
    const branch: Branch = (copy) => {
      next = runStatement(body, copy);
    };
    // The commands after the chain run if the program fails.
    isAssumed &&= !isJump(body);
    if (isAnd && isAssumed && status === undefined) certain ??= copyShell(shell).variables;
    choose(isAnd && isAssumed ? SUCCESS : { ...outcome, status }, branch, () => {}, shell);
    if (status === false) continue;
    isAssumed =
      isAnd &&
      (status === true || isAssumed) &&
      (shell.run.commands.length > count || next.status === true);
    outcome = status ? { ...next, byDefault: next.byDefault ?? outcome.byDefault } : UNDECIDED;
  }
  if (certain === undefined) return outcome;
  withholdVariables(shell, 'doubtful', certain);
  withholdOutput(shell, 'doubtful', printed);
  return outcome;
}

function isJump(node: Statement): boolean {
  if (node.kind === 'list') return node.items.some(isJump);
  const part = node.kind === 'command' ? node.words[0]?.[0] : undefined;
  return part?.kind === 'text' && /^(exit|return|break|continue)$/.test(part.text);
}

function runRedirected({ body, redirections }: Node<'redirect'>, shell: Shell): Outcome {
  const { output, input } = shell;
  let channel: string[] | undefined;
  for (const { operator, target } of redirections) {
    const text = expandText(target, toExpansion(shell));
    if (operator.startsWith('<<')) shell.input = text;
    if (!/^[1&]?>/.test(operator)) continue;
    shell.output = [];
    shell.run.writes?.push({ path: text, output: shell.output });
    recordEdit(shell, text);
    channel = shell.channels.get(shell.run.reader.origins.findUnsetName(text) ?? '');
  }
  const outcome = runStatement(body, shell);
  const written = channel ? shell.output.join('') : '';
  const { origins } = shell.run.reader;
  channel?.push(
    shell.isBranch
      ? written.replace(
          /^([\w-]+)=(.*)/gm,
          (_, name, text) => `${name}=${origins.withhold(name, text, 'doubtful')}`,
        )
      : written,
  );
  Object.assign(shell, { output, input });
  return outcome;
}

/** Returns whether the loop continues. */
function runIteration(body: Statement, shell: Shell): boolean {
  readBlock(shell, ['continue'], () => runStatement(body, shell));
  const { jump } = shell;
  if (jump === 'break' || jump === 'continue') shell.jump = undefined;
  return jump === undefined || jump === 'continue';
}

/** Reads a loop with any number of iterations, until a further one makes no more variables unknown. */
function runOpenLoop(body: Statement, shell: Shell): void {
  const { commands } = shell.run;
  const start = commands.length;
  for (let isSettled = false; !isSettled;) {
    const known = [...shell.variables].filter(([, value]) => isKnown(String(value)));
    commands.length = start;
    readBlock(shell, ['break'], () =>
      readBranches(shell, [() => {}, (copy) => runIteration(body, copy)]),
    );
    isSettled = known.every(([name]) => isKnown(String(shell.variables.get(name))));
  }
}

function runFor({ name, items, body }: Node<'for'>, shell: Shell): void {
  for (const item of items.flatMap((word) => expandFields(word, toExpansion(shell)))) {
    const isOpen = item === USER_ARGUMENTS || /[*?]|\{.*(,|\.\.)/.test(item.slice(0, 200));
    shell.variables.set(name, isOpen ? OTHER : item);
    if (isOpen || removeUnknown(revealSourced(item, shell) || '-') === '') runOpenLoop(body, shell);
    else if (!runIteration(body, shell)) break;
  }
}

function revealSourced(text: string, { run }: Shell): string {
  return run.reader.origins.reveal(text, 'sourced');
}

function runCase({ subject, clauses }: Node<'case'>, shell: Shell): Outcome {
  const context = toExpansion(shell);
  const text = revealSourced(expandText(subject, context), shell);
  const possible: Branch[] = [];
  const others: Branch[] = [];
  let isMatched = false;
  for (const { patterns, body } of clauses) {
    const results = patterns.map((pattern) => matchPattern(expandPattern(pattern, context), text));
    (isMatched || results.every((result) => result === false) ? others : possible).push(
      toBranch(body),
    );
    isMatched ||= results.includes(true);
  }
  if (!isMatched) possible.push(() => {});
  const selected: Branch = (copy) =>
    possible.length === 1 ? possible[0]?.(copy) : readBranches(copy, possible);
  if (shell.run.defaults.has(text)) readDefaultBranch(shell, text, selected, others);
  else selected(shell);
  return UNDECIDED;
}

function parseAssignment(
  [first, ...rest]: Word,
  context: Expansion,
): readonly [string, Value] | undefined {
  if (first?.kind !== 'text' || first.isQuoted) return undefined;
  const [start = '', name, operator] = ASSIGNMENT.exec(first.text) ?? [];
  if (name === undefined) return undefined;
  const value =
    rest[0]?.kind === 'array'
      ? rest[0].items.flatMap((item) => expandFields(item, context))
      : expandText([{ ...first, text: first.text.slice(start.length) }, ...rest], context);
  if (typeof value !== 'string' && value.some((item) => /^\[\S*\]=|^\{\w+(,|\.\.)/.test(item)))
    return [name, OTHER];
  if (Array.isArray(context.shell.variables.get(name)) && typeof value === 'string')
    return [name, OTHER];
  if (operator !== '+') return [name, operator === undefined ? value : OTHER];
  const { variables, doubtsDefaults } = context.shell;
  const before = variables.has(name) || !doubtsDefaults ? variables.get(name) : OTHER;
  spend(context.shell.run, (before?.length ?? 0) / 20);
  return [
    name,
    typeof value === 'string' ? `${before ?? ''}${value}` : [before ?? [], value].flat(),
  ];
}

function declare(program: string, words: readonly Word[], context: Expansion): void {
  const { variables, exported, hidden, run } = context.shell;
  let attributes = '';
  let isExported = program === 'export';
  let isLocal = !/^(export|readonly)$/.test(program);
  // All words are expanded before the first one is assigned.
  const items = words.flatMap((word): readonly (readonly [string, Value | undefined])[] => {
    const assignment = parseAssignment(word, context);
    return assignment
      ? [assignment]
      : expandFields(word, context)
          .map((field) => field.split(/=(.*)/s))
          .map(([name = '', value]) => [name, value]);
  });
  for (const [name, value] of items) {
    if (name.startsWith('-')) attributes += name;
    isExported ||= /^-\w*x/.test(name);
    isLocal &&= !/^-\w*g/.test(name);
    context.shell.hasUnreadVariables ||= !isKnown(name);
    if (!isKnown(name)) doubtVariables(context.shell);
    if (!/^\w+$/.test(name) || /[fFp]/.test(attributes)) continue;
    if (/[ilnu]/.test(attributes))
      run.untracked = [...new Set(run.untracked).add(name).add(String(value))];
    const isNewLocal = program === 'local' && !hidden.has(name);
    if (isLocal && !hidden.has(name)) hidden.set(name, variables.get(name));
    if (value !== undefined || isNewLocal) variables.set(name, value ?? null);
    else if (isLocal) variables.set(name, variables.has(name) ? OTHER : null);
    if (isExported) exported.add(name);
  }
}

function runCommand({ words, line }: SimpleCommand, shell: Shell): Outcome {
  const context = toExpansion(shell);
  const start = words.findIndex(
    ([part]) => part?.kind !== 'text' || part.isQuoted || !ASSIGNMENT.test(part.text),
  );
  const [first, ...rest] = start < 0 ? [] : words.slice(start);
  const [program = ''] = first?.[0]?.kind === 'text' && first.length === 1 ? [first[0].text] : [];
  if (DECLARATION.test(program)) {
    declare(program, rest, context);
    return SUCCESS;
  }
  const isTest = /^(\[\[?|test)$/.test(program);
  const fields = (first ? [first, ...rest] : [])
    .flatMap((word) =>
      program === '[[' ? expandPattern(word, context) : expandFields(word, context),
    )
    .map((field) => (isTest ? revealSourced(field, shell) : field));
  const saved: Shell['hidden'] = new Map();
  const { exported, run } = shell;
  const count = run.commands.length;
  if (start > 0) shell.exported = new Set(exported);
  for (const word of start < 0 ? words : words.slice(0, start)) {
    const [name, value] = parseAssignment(word, context) ?? ['', ''];
    if (start > 0 && !saved.has(name)) saved.set(name, shell.variables.get(name));
    if (start > 0 || shell.exportsAll) shell.exported.add(name);
    shell.variables.set(name, value);
  }
  if (fields.length === 0) return run.commands.length > count ? UNDECIDED : SUCCESS;
  const status = runProgram(fields, line, shell);
  restoreVariables(shell, saved);
  if (start > 0) shell.exported = exported;
  return {
    status,
    byDefault: isTest ? fields.find((field) => run.defaults.has(field)) : undefined,
  };
}

function runProgram(words: readonly string[], line: number, shell: Shell): Status {
  const { run, source } = shell;
  const [name = '', ...args] = words;
  const program = run.reader.origins.reveal(name);
  if (
    /^(time|builtin|command)$/.test(program) &&
    /^[^-]/.test(args[0] ?? '') &&
    !ASSIGNMENT.test(args[0] ?? '') &&
    (program === 'time' || !shell.functions.has(args[0] ?? ''))
  )
    return descend(run, () => runProgram(args, line, shell));
  if (shell.functions.has(program)) return callFunction(program, args, shell);
  const builtin = runBuiltin(words, shell);
  if (builtin !== undefined) return builtin.status;
  if (WRAPPER.test(program) && args.length > 0 && !args[0]?.startsWith('-')) {
    const end = args.findIndex((word) => !ASSIGNMENT.test(word));
    const child = copyShell(shell);
    exportVariables(
      child,
      args
        .slice(0, end)
        .map((word) => word.split(/=(.*)/s))
        .map(([name = '', value = '']) => [name, value]),
    );
    return descend(run, () => runProgram(args.slice(end), line, child));
  }
  if (program === 'source' || program === '.') {
    const file = findFile(shell, args[0] ?? '');
    const saved = shell.args;
    if (args.length > 1) shell.args = args.slice(1);
    if (file !== undefined) runFile(file, shell, true);
    else if (!TOOL_SETUP.test(args[0] ?? '')) doubtVariables(shell);
    if (args.length > 1) shell.args = saved;
    return true;
  }
  shell.source = { ...source, line: source.line + line };
  if (program === 'eval') runScript(args.join(' '), shell);
  const isFollowed = program === 'eval' || run.reader.follow([program, ...args], shell);
  shell.source = source;
  if (
    program === 'eval' &&
    args.some((word) => !isKnown(word.split('=')[0] ?? '')) &&
    !MENTIONS_TOOL.test(args.join(' '))
  )
    doubtVariables(shell);
  if (isFollowed) return undefined;
  run.hasComputedCall ||= !isKnown(program);
  const output = predictOutput(words, shell);
  const command = addCommand(shell, words, line);
  if (program === 'printf' && args[0] === '-v')
    runBuiltin(['read', args[1]?.split('[')[0] ?? ''], shell);
  recordProgramEdits(words, shell);
  // A computed name can be that of any function. An unread file can define further ones.
  const mayBeFunction = isKnown(program)
    ? shell.doubtsDefaults && /^\w+$/.test(program) && /[_A-Z]/.test(program)
    : shell.functions.size > 0 && !program.includes('/') && !MENTIONS_TOOL.test(args.join(' '));
  if (mayBeFunction || DECLARATION.test(program)) doubtVariables(shell);
  for (const [variable, channel] of shell.channels) {
    const mentions = (word: string) => {
      const file = /\.(py|[cm]?[jt]s|rb)$/.test(word) ? findFile(shell, word) : undefined;
      return (
        file ? run.reader.read(file) : (run.reader.origins.findUnsetName(word) ?? word)
      ).includes(variable);
    };
    if (!/^(cat|echo|grep)$/.test(program) && [...words, shell.input].some(mentions))
      channel.push(OTHER);
  }
  shell.output.push(output ?? run.reader.origins.mark({ kind: 'output', commands: [command] }));
  return output === undefined ? undefined : true;
}
