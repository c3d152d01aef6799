/** Which names lead to another name, and which names a certificate or a custom domain covers. */
import { listAncestors, normalizeName, type RecordSet } from './records.ts';

/** A wildcard in a certificate or a custom domain stands for exactly one label. */
export function coversName(patterns: readonly string[], name: string): boolean {
  return patterns.includes(name) || patterns.includes(name.replace(/^[^.]+/, '*'));
}

type RecordsByName = ReadonlyMap<string, readonly RecordSet[]>;

export function groupRecords(sets: readonly RecordSet[]): RecordsByName {
  const groups = new Map<string, RecordSet[]>();
  for (const set of sets) groups.set(set.name, [...(groups.get(set.name) ?? []), set]);
  return groups;
}

/** Lists a name and every name that its CNAME and alias records can lead to, up to `end`. */
export function followName(records: RecordsByName, start: string, end: string): readonly string[] {
  const reached = new Set([start]);
  for (const name of reached) {
    if (name === end) continue;
    for (const { type, values, alias } of findAnswers(records, name)) {
      if (!['A', 'AAAA', 'CNAME'].includes(type)) continue;
      const targets = alias ? [alias.dnsName] : type === 'CNAME' ? values : [];
      for (const target of targets) reached.add(normalizeName(target));
    }
  }
  return [...reached];
}

/** A name without records has those of the closest wildcard in its zone. */
function findAnswers(records: RecordsByName, name: string): readonly RecordSet[] {
  const own = records.get(name);
  if (own) return own;
  for (const parent of listAncestors(name).slice(1)) {
    const wildcard = records.get(`*.${parent}`);
    if (wildcard) return wildcard;
    if (records.get(parent)?.some(({ type }) => type === 'NS')) break;
  }
  return [];
}
