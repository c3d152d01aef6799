// Keeps a failure from being certain if a stand-in for an input of a CDK app can have caused it.

import { isObject, type JsonValue } from '../../../base/common/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { ResultDocument, Verdict } from '../../../output/result/index.ts';
import { judgeResult } from '../../../output/result/index.ts';
import { formatAssignment, type Supplied, type SuppliedValue } from './supplied.ts';

const FAILURES: readonly Verdict[] = ['failed', 'would-hang', 'invalid'];
/** A shorter text, or a number, occurs in templates by chance. */
const TRACEABLE = /^(?!\d+$).{6}/;
/** Properties whose text decides nothing, unless a finding quotes it. */
const INERT_KEYS = [
  'Environment',
  'RuntimeEnvironmentVariables',
  'Tags',
  'Description',
  'Image',
  'Metadata',
];

/** Turns the errors that can rest on a stand-in into warnings that name it. */
export function qualifyFailures(
  result: ResultDocument,
  stacks: readonly StackTarget[],
  supplied: Supplied | undefined,
): ResultDocument {
  if (supplied === undefined || !FAILURES.includes(result.verdict)) return result;
  const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
  const quoted = JSON.stringify(errors.map(({ title, hint, evidence }) => [title, hint, evidence]));
  // AWS rejects a withdrawn version or runtime whatever the other values are.
  const isWithdrawn =
    errors.length > 0 &&
    errors.every(({ code, firstCreationOnly }) => code === 'SERVICE-REQUEST' && firstCreationOnly);
  const causes = supplied.values.filter(
    (one) =>
      one.isStandIn &&
      (isWithdrawn ? isQuotedOrShort(one, quoted) : canDecide(one, stacks, quoted)),
  );
  if (causes.length === 0) return result;
  const names = causes.map(({ name }) => name).join(', ');
  const options = causes.map((one) => formatAssignment(one, '<value>')).join(' ');
  const caveat = `This can result from the stand-in for ${names}. To be certain, run the check with ${options}.`;
  const origins = causes.map(
    ({ kind, name }) => ({ kind: 'invented', input: kind, name }) as const,
  );
  return judgeResult({
    ...result,
    diagnosis: result.diagnosis.map((finding) => {
      if (finding.severity !== 'error') return finding;
      // A fix that was verified with a stand-in can be wrong for the real value.
      const { fix, cdkFix, command, hint, ...kept } = finding;
      const restsOn = [...(finding.restsOn ?? []), ...origins];
      return { ...kept, restsOn, severity: 'warning', hint: hint ? `${caveat}\n${hint}` : caveat };
    }),
  });
}

/** A short value, such as `dev` or `false`, can also select among the app's settings. */
function isQuotedOrShort({ value }: SuppliedValue, quoted: string): boolean {
  return !TRACEABLE.test(value) || quoted.includes(value);
}

/** What the app did with a value is unknown, unless the templates have it only where it is inert. */
function canDecide(
  supplied: SuppliedValue,
  stacks: readonly StackTarget[],
  quoted: string,
): boolean {
  if (isQuotedOrShort(supplied, quoted)) return true;
  const { value } = supplied;
  const isUsed = stacks.some(({ template }) => template.text.includes(value));
  return !isUsed || stacks.some(({ template }) => hasEffect(template.body, value));
}

function hasEffect(node: JsonValue | undefined, value: string): boolean {
  if (Array.isArray(node)) return node.some((item) => hasEffect(item, value));
  if (!isObject(node)) return typeof node === 'string' && node.includes(value);
  return Object.entries(node).some(
    ([key, item]) => !INERT_KEYS.includes(key) && hasEffect(item, value),
  );
}
