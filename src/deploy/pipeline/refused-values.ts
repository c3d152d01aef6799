// Both versions get the parameter values of the command, and refuse a wrong one alike. That is no fault
// of the base. As an old one, it would pass every change.

import type { Origin } from '../../base/common/index.ts';
import { resolve } from '../../base/host/index.ts';
import {
  type FindingResult,
  findOwningStack,
  lacksParameterValues,
  type ResultDocument,
} from '../../output/result/index.ts';
import { markAge } from './new-findings.ts';

/** The values of which the base has no version of its own. */
export interface CommandValues {
  readonly overrides: { readonly [name: string]: string };
  readonly file: string | undefined;
  /** The stacks in which a refusal hides nothing, because the change leaves them alone. */
  readonly unchanged: readonly string[];
}

/** The start of AWS's messages about a value, also for an assertion under `Rules`. */
const REFUSED_VALUE = /^Parameter\b/;
const REASON = 'The command gives this value to both versions, so it is no old fault.';

/** Marks a refused or missing value as new. */
export function markRefusedValues(
  result: ResultDocument,
  { overrides, file, unchanged }: CommandValues,
): ResultDocument {
  // A key can start with the name of a stack.
  const names = Object.keys(overrides).map((key) => key.slice(key.lastIndexOf(':') + 1));
  const isOwnValue = ({ kind, name, source }: Origin): boolean =>
    kind === 'given' &&
    (source === undefined
      ? names.includes(name)
      : file !== undefined && resolve(source) === resolve(file));
  const mark = (finding: FindingResult): FindingResult => {
    const { severity, introduced, logicalId, where, hint, restsOn = [] } = finding;
    if (severity !== 'error' || introduced !== false || logicalId !== null) return finding;
    const owner = findOwningStack(finding, result.stacks);
    const stack = result.stacks.find(({ stackName }) => stackName === owner);
    if (!stack?.failure || unchanged.includes(owner)) return finding;
    if (REFUSED_VALUE.test(stack.failure.reason) && restsOn.some(isOwnValue))
      return markAge({ ...finding, hint: `${hint} ${REASON}` }, false);
    const isMissing = lacksParameterValues(stack) && where?.path === 'Parameters';
    return isMissing ? markAge(finding, false) : finding;
  };
  return { ...result, diagnosis: result.diagnosis.map(mark) };
}
