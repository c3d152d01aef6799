// Prints entries for the configuration.

import type { JsonValue } from '../../../base/common/index.ts';

export interface ConfigEntry {
  readonly path: readonly string[];
  readonly value: JsonValue;
  /** Set if the user must choose the value. The entry is then a comment. */
  readonly isOpen?: true;
}

/** Returns YAML that is valid as it is. Of two entries for one path, the first counts. */
export function formatEntries(entries: readonly ConfigEntry[], depth = 0): readonly string[] {
  return [...new Set(entries.map(({ path }) => path[depth] ?? ''))].flatMap((key) => {
    const own = entries.filter(({ path }) => path[depth] === key);
    const leaf = own.find(({ path }) => path.length === depth + 1);
    const isOpen = leaf ? leaf.isOpen : own.every((one) => one.isOpen);
    const start = `${isOpen ? '# ' : ''}${'  '.repeat(depth)}${toYamlKey(key)}:`;
    return leaf ? `${start} ${formatValue(leaf.value)}` : [start, ...formatEntries(own, depth + 1)];
  });
}

function formatValue(value: JsonValue): string {
  if (!Array.isArray(value) || value.some((item) => typeof item === 'object'))
    return JSON.stringify(value);
  return `[${value.map((item) => toYamlKey(String(item))).join(', ')}]`;
}

function toYamlKey(name: string): string {
  return /^[A-Za-z_][\w/-]*$/.test(name) && !/^(true|false|null)$/i.test(name)
    ? name
    : JSON.stringify(name);
}
