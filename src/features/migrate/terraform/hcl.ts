/** Writes HCL in the layout of `terraform fmt`. A string is always literal text. */

/** Source text, such as a reference. It must never contain a user's value. */
export class Expression {
  readonly source: string;
  constructor(source: string) {
    this.source = source;
  }
}

/** A call of `jsonencode`. */
export class Encoded {
  readonly value: HclValue;
  constructor(value: HclValue) {
    this.value = value;
  }
}

export type HclValue =
  string | number | boolean | null | Expression | Encoded | readonly HclValue[] | Attributes;

/** An undefined value is omitted. */
export interface Attributes {
  readonly [name: string]: HclValue | undefined;
}

export interface Block {
  /** The type and the labels. */
  readonly header: readonly string[];
  readonly attributes: Attributes;
  readonly blocks: readonly Block[];
}

/** A falsy nested block is omitted. */
type Nested = Block | false | undefined;

export function block(type: string, attributes: Attributes, ...nested: Nested[]): Block {
  return { header: [type], attributes, blocks: nested.filter((item): item is Block => !!item) };
}

/** Creates a block with labels, such as `provider "aws"`. */
export function labeled(
  header: readonly string[],
  attributes: Attributes,
  ...nested: Nested[]
): Block {
  return { ...block('', attributes, ...nested), header };
}

export function resource(address: string, attributes: Attributes, ...nested: Nested[]): Block {
  return labeled(['resource', ...address.split('.')], attributes, ...nested);
}

export function reference(...parts: readonly string[]): Expression {
  return new Expression(parts.join('.'));
}

export function importBlock(address: string, id: string): Block {
  return block('import', { to: reference(address), id });
}

/** Removes a resource from the state and leaves it in the account. */
export function forgetBlock(address: string): Block {
  return block('removed', { from: reference(address) }, block('lifecycle', { destroy: false }));
}

export function formatHcl(blocks: readonly Block[], comment?: string): string {
  const heading = comment?.split(/\r\n?|\n/).map((line) => `# ${line}`.trimEnd());
  const sections = [...(heading ? [heading] : []), ...blocks.map(formatBlock)];
  return sections.map((lines) => `${lines.join('\n')}\n`).join('\n');
}

function formatBlock({ header: [type, ...labels], attributes, blocks }: Block): string[] {
  const sections = [formatAttributes(attributes), ...blocks.map(formatBlock)];
  const body = sections.filter(({ length }) => length > 0).flatMap((lines) => ['', ...lines]);
  return enclose([type, ...labels.map(quote), '{'].join(' '), body.slice(1), '}');
}

/** Aligns the equals signs of consecutive single-line attributes. */
function formatAttributes(attributes: Attributes, formatName = (name: string) => name): string[] {
  const entries = Object.entries(attributes).flatMap(([name, value]) =>
    value === undefined ? [] : [{ name: formatName(name), lines: formatValue(value) }],
  );
  let run = { width: 0 };
  const runs = entries.map(({ name, lines }) => {
    if (lines.length > 1) {
      run = { width: 0 };
      return { width: 0 };
    }
    run.width = Math.max(run.width, name.length);
    return run;
  });
  return entries.flatMap(({ name, lines: [first, ...rest] }, index) => [
    `${name.padEnd(runs[index]?.width ?? 0)} = ${first}`,
    ...rest,
  ]);
}

function formatValue(value: HclValue): string[] {
  if (typeof value === 'string') return [quote(value)];
  if (value === null || typeof value !== 'object') return [String(value)];
  if (value instanceof Expression) return [value.source];
  if (value instanceof Encoded)
    return `jsonencode(${formatValue(value.value).join('\n')})`.split('\n');
  if (!Array.isArray(value))
    return enclose('{', formatAttributes(value as Attributes, formatKey), '}');
  const items = value.map(formatValue);
  if (items.every(({ length }) => length === 1)) return [`[${items.join(', ')}]`];
  return enclose(
    '[',
    items.flatMap((lines) => `${lines.join('\n')},`.split('\n')),
    ']',
  );
}

function enclose(open: string, lines: readonly string[], close: string): string[] {
  if (lines.length === 0) return [open + close];
  return [open, ...lines.map((line) => line && `  ${line}`), close];
}

/** A bare `for` would start a `for` expression. Escapes keep each character one column wide. */
function formatKey(name: string): string {
  if (/^(?!(for|null|true|false)$)[a-z_]\w*$/i.test(name)) return name;
  return quote(name).replace(/[^ -~]/gu, escapeCharacter);
}

/** A `$` or `%` in a run before `{` is written as a code point, so that it starts no template. */
export function quote(text: string): string {
  const escaped = text
    .replace(/["\\]/g, '\\$&')
    .replace(/[$%]+\{?/g, (run) => {
      if (!run.endsWith('{')) return run;
      return run.length === 2 ? run.charAt(0) + run : run.replace(/[$%]/g, escapeCharacter);
    })
    .replace(/[\p{Cc}\p{Zl}\p{Zp}\uFEFF]/gu, (character) =>
      character === '\n' ? '\\n' : escapeCharacter(character),
    );
  return `"${escaped}"`;
}

function escapeCharacter(character: string): string {
  const code = (character.codePointAt(0) ?? 0).toString(16);
  return code.length > 4 ? `\\U${code.padStart(8, '0')}` : `\\u${code.padStart(4, '0')}`;
}
