import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { applyPatch } from 'diff';
import { formatFix } from '../../src/output/render/fix-text.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { createRoutes, type RouteFiles, type RouteOptions } from './routes.ts';

/**
 * Deploys the files, applies each printed diff as a user would, and deploys again. Every fix must
 * change something and stabilize the stack. A verified one must also hold with AWS timing, and leave
 * no error and no warning that is new or has the code of the fixed finding.
 *
 * @param deployed - The result of the first deployment, if the caller has it
 */
export async function checkOfferedFixes(
  t: TestContext,
  files: RouteFiles,
  options: RouteOptions = {},
  deployed?: ResultDocument,
) {
  const { diagnosis } = deployed ?? (await createRoutes(t, files, options).deploy());
  const offered = [];
  for (const finding of diagnosis) {
    const { code, fix, suggestedFix, where } = finding;
    const change = fix ?? suggestedFix;
    if (change === undefined) continue;
    const file = change.file ?? where?.file ?? '';
    const name = [...files.keys()].find((one) => file.endsWith(`/${one}`)) ?? '';
    const before = files.get(name) ?? assert.fail(`${file} is an input`);
    const printed = formatFix(finding)?.lines.filter((line) => !line.includes('--parameter-'));
    const text = change.diff === '' ? before : applyPatch(before, `${printed?.join('\n')}\n`);
    assert.ok(text !== false, `the diff applies to ${name}`);
    assert.ok(text !== before || change.parameters !== undefined, 'the fix changes something');
    const parameterOverrides = { ...options.parameterOverrides, ...change.parameters };
    const fixed = new Map([...files, [name, text]]);
    const result = await createRoutes(t, fixed, { ...options, parameterOverrides }).deploy();
    assert.equal(result.verdict, 'stable', change.summary);
    if (fix !== undefined) {
      assert.equal(result.stacks[0]?.onAws?.verdict, 'stable');
      const isUnrelated = (other: string) =>
        other !== code && diagnosis.some((one) => one.code === other);
      const remaining = result.diagnosis.filter(
        (one) => one.severity === 'error' || (one.severity === 'warning' && !isUnrelated(one.code)),
      );
      assert.deepEqual(
        remaining.map(({ title }) => title),
        [],
      );
    }
    const label = suggestedFix === undefined ? 'verified' : `suggested (${suggestedFix.reason})`;
    offered.push({ line: `${label}: ${change.summary}`, text, finding });
  }
  return offered;
}
