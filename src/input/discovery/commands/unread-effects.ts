// What the reader stops knowing after something that it does not follow.

import { findFile, type Shell, spend, spendText } from './shell-state.ts';
import type { Reservation } from './values.ts';

/** Withholds the text of each variable that differs from `before`. */
export function withholdVariables(
  { run, variables }: Shell,
  reason: Reservation,
  before?: Shell['variables'],
): void {
  spend(run, variables.size / 10);
  for (const [name, value] of variables) {
    if (value === before?.get(name) || name === 'IFS' || (value === null && reason === 'sourced'))
      continue;
    const withhold = (text: string) => run.reader.origins.withhold(name, text, reason);
    variables.set(
      name,
      typeof value === 'string' || value === null ? withhold(value ?? '') : value.map(withhold),
    );
  }
}

/** Withholds what was printed from the position `start` on. */
export function withholdOutput({ run, output }: Shell, reason: Reservation, start: number): void {
  const text = spendText(run, output.splice(start).join(''));
  if (text !== '') output.push(run.reader.origins.withhold('', text, reason));
}

/** Records that something unread may have assigned any variable. */
export function doubtVariables(shell: Shell): void {
  shell.doubtsDefaults = true;
  withholdVariables(shell, 'doubtful');
}

export function recordEdit(shell: Shell, written: string, replaced = ''): void {
  const { run } = shell;
  const path = findFile(shell, written);
  if (path === undefined) return;
  run.edits = [...(run.edits ?? []), { path, replaced }];
  spend(run, run.edits.length / 20);
}

/** Records the files of the project that a program overwrites. */
export function recordProgramEdits([program = '', ...args]: readonly string[], shell: Shell): void {
  const operands = args.filter((word) => /^[^-]/.test(word));
  if (/^(cp|mv|ln|install|rsync)$/.test(program) || (program === 'aws' && args.includes('cp')))
    recordEdit(
      shell,
      operands[program === 'aws' ? operands.indexOf('cp') + 2 : operands.length - 1] ?? '',
    );
  for (const [index, word] of args.entries())
    if (/^(-o|--out(put)?(-file)?)$/.test(word)) recordEdit(shell, args[index + 1] ?? '');
  const isInPlace =
    /^(g?sed|perl|yq)$/.test(program) && args.some((word) => /^-\w*i|^--in-?place/.test(word));
  if (!isInPlace && !/^(tee|sponge)$/.test(program)) return;
  const scripts = operands.filter((word) => findFile(shell, word) === undefined);
  const tokens = scripts.map((script) => /^s([/|#~,])([\w<>%@{}$-]+)\1[^;\n]*$/.exec(script)?.[2]);
  spend(shell.run, operands.length * tokens.length);
  for (const path of operands)
    for (const token of tokens.length > 0 ? tokens : ['']) recordEdit(shell, path, token);
}

export function isEdited({ run }: Shell, file: string): boolean {
  return run.edits?.some(({ path }) => path === file) === true;
}
