import assert from 'node:assert/strict';
import type { Finding } from '../../src/base/findings/index.ts';

const EMPTY_TITLE = /^(Stack \S+|\S+ \(\S+\)) failed$|subschema|validation constraint/;

type Checked = Pick<Finding, 'severity' | 'title' | 'hint'> & { readonly where: object | null };

/** Checks that each finding, of any severity, has a cause, a location and an instruction. */
export function assertActionable(findings: readonly Checked[]): void {
  for (const { severity, title, where, hint } of findings) {
    assert.doesNotMatch(title, EMPTY_TITLE);
    assert.ok(where, `the ${severity} "${title}" has a location`);
    assert.ok(hint, `the ${severity} "${title}" has a hint`);
  }
}
