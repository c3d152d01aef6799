import assert from 'node:assert/strict';
import { listShownEntries } from '../../src/output/render/checklist-text.ts';
import { renderCheck, renderResult } from '../../src/output/render/index.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';

/** Law: each view of a result has every error, warning and unchecked subject, and no value that failed to format. */
export function assertCompleteText(result: ResultDocument): void {
  const { project, ...deployed } = result;
  const inDocker = { ...deployed, runtime: { ...result.runtime, kind: 'docker' as const } };
  for (const width of [undefined, 100]) {
    const options = { color: 0, verbose: false, width } as const;
    for (const text of [
      renderCheck(result, options),
      renderResult(deployed, options),
      renderResult(inDocker, options),
    ]) {
      for (const { severity, code, where, constructPath } of result.diagnosis.filter(
        (one) => one.severity !== 'note',
      )) {
        assert.ok(text.includes(`${severity}[${code}]`), `${code}\n${text}`);
        if (where && !constructPath)
          assert.ok(
            text.includes(`${where.file}:${where.line}`),
            `${code} at ${where.line}\n${text}`,
          );
      }
      for (const { stackName, subject } of [
        ...listShownEntries(result),
        ...(result.skippedStacks ?? []),
      ])
        assert.ok(text.includes(stackName ?? subject), text);
      assert.doesNotMatch(
        text,
        /\bundefined\b(?! (resource|condition|parameter))|\bNaN\b|\[object Object]/,
      );
    }
  }
}
