// Decides which lines of a project a result can show.

import { getMember, mayHoldSecret, UserError } from '../../base/common/index.ts';
import { findSecretLines, parseTemplate, type Template } from '../../input/template/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { getDeclarations } from '../workspace/stored-parameters.ts';

const RANDOM_TEXT = /[\w+]{32}/;

/** Lists the names and values of `NoEcho` parameters. */
export function listNoEchoTexts(stacks: readonly StackTarget[]): readonly string[] {
  return stacks.flatMap((stack) =>
    Object.entries(getDeclarations(stack))
      .filter(([, declared]) => /^true$/i.test(String(getMember(declared, 'NoEcho'))))
      .flatMap(([name]) => [name, stack.parameters[name] || name]),
  );
}

/** Returns a line of a file, unless it may hold a secret. */
export function readPublicLine(
  text: string,
  file: string,
  line: number,
  secrets: readonly string[],
): string | undefined {
  const shown = text.split(/\r?\n/)[line - 1] ?? '';
  const template = text.includes('Resources') ? readTemplate(text, file) : undefined;
  const isSecret = template
    ? findSecretLines(template).has(line) || secrets.some((secret) => shown.includes(secret))
    : mayShowSecret(shown, text, [{ line }], secrets) || mayShowDefault(shown, text);
  return isSecret ? undefined : shown;
}

export function mayShowSecret(
  excerpt: string,
  text: string,
  places: readonly { readonly line: number }[],
  secrets: readonly string[],
): boolean {
  // The name of a value can be on another line.
  const lines = text.split('\n');
  const names = places.flatMap(({ line }) =>
    /^\W*(\w*Value|Default)\b/i.test(lines[line - 1] ?? '') ||
    /[:=(]\s*$/.test(lines[line - 2] ?? '')
      ? lines.slice(Math.max(0, line - 2), line + 1)
      : [],
  );
  const shown = [excerpt, ...names].join('\n');
  return (
    mayHoldSecret(shown) ||
    RANDOM_TEXT.test(shown) ||
    secrets.some((secret) => shown.includes(secret))
  );
}

/** Without a parsed template, a default cannot be traced to its parameter. */
export function mayShowDefault(excerpt: string, text: string): boolean {
  return /NoEcho/.test(text) && /Default|AllowedValues/.test(excerpt);
}

export function readTemplate(text: string, file: string): Template | undefined {
  try {
    const template = parseTemplate(text, file);
    return 'Resources' in template.body && template.wrapper !== 'string' ? template : undefined;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return undefined;
  }
}
