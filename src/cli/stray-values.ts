// Rejects the rest of a mistyped `Name=Value`. As a path or a stack name, it would be printed, and it can be a secret.

import { existsSync } from 'node:fs';
import { mayBeCutShort, UserError } from '../base/common/index.ts';

const ASSIGNMENT = /^(--parameter-overrides|--base-parameters|--context)=([^=]*)=(.*)$/s;
const TEMPLATE_FILE = /\.(ya?ml|json|template|out)$/;

/** @param argv - The arguments, with each value of a variadic option joined to it */
export function rejectStrayValues(argv: readonly string[]): void {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  for (const [at, arg] of argv.slice(0, end).entries()) {
    const isContext = /^(-c|--context)$/.test(argv[at - 1] ?? '');
    const [, option, name = '', value = ''] =
      ASSIGNMENT.exec(isContext ? `--context=${arg}` : arg) ?? [];
    const [word = '-', next = ''] = argv.slice(at + 1);
    if (!option || word.startsWith('-') || TEMPLATE_FILE.test(word) || existsSync(word)) continue;
    const isAssignment = word.includes('=') || next.startsWith('=');
    if (!isAssignment && (!mayBeCutShort(name, value) || maySelectStack(word, argv))) continue;
    throw new UserError(
      'InvalidOption',
      `${option}: the argument after ${name} is neither Name=Value nor an existing path`,
      {
        hint: 'Write Name=Value without spaces around the sign, and quote a value that has spaces. The argument is not shown, because it can be a secret.',
      },
    );
  }
}

/** The error for a stack that an assembly lacks does not quote such a word either. */
function maySelectStack(word: string, [command, ...args]: readonly string[]): boolean {
  if (command === 'check' || command === 'explain') return command === 'explain';
  const isAssembly = (path: string): boolean =>
    existsSync(`${path}/manifest.json`) || existsSync(`${path}/cdk.json`);
  return (
    args.some((arg) => /^(-a|--app)(=|$)/.test(arg) || isAssembly(arg)) ||
    (isAssembly('.') && !word.includes('.'))
  );
}
