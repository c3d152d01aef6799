import assert from 'node:assert/strict';
import { LINT_RULES } from '../../../../src/analysis/lint/registry.ts';
import type { LintInput } from '../../../../src/analysis/lint/rule.ts';
import { runLintRule } from '../../../../src/analysis/lint/run.ts';
import type { RawFinding } from '../../../../src/base/findings/index.ts';

/** Runs one registered rule. */
export function lintWith(id: string, input: LintInput): readonly RawFinding[] {
  const rule = LINT_RULES.find((candidate) => candidate.id === id);
  assert(rule !== undefined, `${id} is registered`);
  return runLintRule(rule, input);
}
