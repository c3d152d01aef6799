import { stringify } from 'yaml';

/** Serializes without folding long lines. */
export function stringifyYaml(value: object): string {
  return stringify(value, { lineWidth: 0 });
}
