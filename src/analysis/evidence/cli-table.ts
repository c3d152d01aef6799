import type { JsonValue } from '../../base/common/index.ts';

type Item = { [member: string]: JsonValue };

interface Section {
  readonly depth: number;
  readonly title: string;
  /** A row without cells is a rule. */
  readonly rows: string[][];
}

/**
 * Parses the AWS CLI's `--output table` into the objects and rows that it shows. Returns undefined
 * if the text is not such a table.
 */
export function parseCliTable(text: string): JsonValue | undefined {
  if (!text.trimStart().startsWith('----')) return undefined;
  const lines = text.split('\n').flatMap((line) => line.trim() || []);
  if (!/^-+$/.test(lines[0] ?? '') || !lines[1]?.startsWith('|')) return undefined;
  const root: JsonValue[] = [];
  const parents: Item[] = [];
  for (const { depth, title, rows } of splitSections(lines.slice(1))) {
    const items = readItems(rows);
    const parent = parents[depth - 1];
    if (parent === undefined) root.push(...items);
    else if (!title.endsWith('s')) parent[title] = items[0] ?? null;
    else parent[title] = [...[parent[title] ?? []].flat(), ...items];
    const last = items.at(-1);
    parents[depth] = Array.isArray(last) ? {} : (last ?? {});
  }
  return root;
}

/** A title is the only cell of its row, and the number of bars before it is its depth. */
function splitSections(lines: readonly string[]): readonly Section[] {
  const sections: Section[] = [];
  for (const line of lines) {
    const depth = line.search(/[^|]/);
    const isRule = /^[-+|]*$/.test(line);
    const cells = isRule ? [] : line.slice(depth, -depth).split('|');
    const [first = '', ...others] = cells.map((cell) => cell.trim());
    const section = sections.at(-1);
    const startsSection = section?.depth !== depth || section.rows.at(-1)?.length === 0;
    if (cells.length === 1 && startsSection && /^\w+$/.test(first))
      sections.push({ depth, title: first, rows: [] });
    else section?.rows.push(isRule ? [] : [first, ...others]);
  }
  return sections;
}

/** A table has a header and one item per row, one member per row, or rows without names. */
function readItems(all: readonly string[][]): readonly (Item | string[])[] {
  const rows = all.filter(({ length }) => length > 0);
  const [header = [], ...body] = rows;
  if (body.length > 0 && all[all.indexOf(header) + 1]?.length === 0)
    return body.map((row) => toItem(header.map((name, index) => [name, row[index] ?? ''])));
  const isVertical = rows.every(
    ([name = '', value]) => /^[a-z]+$/i.test(name) && value !== undefined,
  );
  return isVertical && (rows.length === 0 || rows.some(({ length }) => length === 2))
    ? [toItem(rows.map(([name = '', ...value]) => [name, value.join('|')]))]
    : rows;
}

function toItem(members: readonly (readonly [string, string])[]): Item {
  return Object.fromEntries(members.filter(([, value]) => value !== '' && value !== 'None'));
}
