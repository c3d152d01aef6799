import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert, isObject } from '../src/base/common/index.ts';
import type { PropertyFinding } from './compare-findings.ts';

/** A finding that only one validator reports. */
export interface Difference extends PropertyFinding {
  readonly side: 'ours' | 'theirs';
}

export function findDifferences(
  own: readonly PropertyFinding[],
  theirs: readonly PropertyFinding[],
): readonly Difference[] {
  const missing =
    (from: readonly PropertyFinding[], side: Difference['side']) => (finding: PropertyFinding) =>
      from.some((other) => isSame(finding, other)) ? [] : [{ ...finding, side }];
  return [...own.flatMap(missing(theirs, 'ours')), ...theirs.flatMap(missing(own, 'theirs'))];
}

function isSame(a: PropertyFinding, b: PropertyFinding): boolean {
  return a.logicalId === b.logicalId && a.path === b.path && a.kind === b.kind;
}

/** Returns the documented reason for a difference, or undefined if it has not been reviewed. */
export type ReasonLookup = (difference: Difference) => string | undefined;

/**
 * Reads `data/validator-differences.json`. Each entry applies to one side and kind, and may be
 * limited by a location pattern (`at`), matched against paths such as `AWS::S3::Bucket/Tags/0`.
 */
export function readReasons(root: string): ReasonLookup {
  const file = join(root, 'data/validator-differences.json');
  const entries: unknown = JSON.parse(readFileSync(file, 'utf8'));
  assert(Array.isArray(entries), 'The known differences must be a list');
  const known = entries.map((entry: unknown) => {
    assert(
      isObject(entry) && typeof entry['reason'] === 'string',
      'A difference must have a reason',
    );
    return { entry, reason: entry['reason'] };
  });
  return ({ side, kind, type, path }) =>
    known.find(
      ({ entry }) =>
        entry['side'] === side &&
        entry['kind'] === kind &&
        new RegExp(String(entry['at'] ?? '')).test(type + path),
    )?.reason;
}
