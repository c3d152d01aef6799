import type { Finding } from '../../base/findings/index.ts';

const MAX_LISTED = 5;

/**
 * Merges findings that differ only in their resource. An error in the body of a loop affects every
 * generated resource but is written once, so it is reported on the first and lists the others.
 */
export function deduplicateFindings(findings: readonly Finding[]): readonly Finding[] {
  const groups = new Map<string, Finding[]>();
  for (const finding of findings) {
    const key = toGroupKey(finding);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [finding]);
    else group.push(finding);
  }
  return [...groups.values()].flatMap(([first, ...others]) =>
    first === undefined
      ? []
      : [
          others.length === 0
            ? first
            : { ...mentionOthers(first, others), merged: [first, ...others] },
        ],
  );
}

function toGroupKey({ stackName, code, title, logicalId, where, evidence }: Finding): string {
  const messages = [title, ...evidence.map(({ text }) => text)];
  const texts = messages.map((text) =>
    logicalId === null ? text : text.replaceAll(logicalId, ''),
  );
  const location = where === null ? [logicalId] : [where.file, where.line, where.column];
  return JSON.stringify([stackName, code, ...location, ...texts]);
}

function mentionOthers(first: Finding, others: readonly Finding[]): Finding {
  const ids = [...new Set(others.flatMap(({ logicalId }) => logicalId ?? []))];
  const names = ids.filter((id) => id !== first.logicalId);
  if (names.length === 0) return first;
  const omitted = names.length - MAX_LISTED;
  const text = `Also applies to ${names.slice(0, MAX_LISTED).join(', ')}${omitted > 0 ? ` and ${omitted} more` : ''}`;
  return { ...first, evidence: [...first.evidence, { source: 'template', atMs: null, text }] };
}
