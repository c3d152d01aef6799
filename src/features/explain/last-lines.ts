// Shows how a pasted log ends, after all findings are ranked.

import { listObserved, type Observation } from '../../analysis/evidence/index.ts';
import { getMember } from '../../base/common/index.ts';
import { isServerLine } from '../../base/messages/index.ts';
import type { ResultDocument } from '../../output/result/index.ts';

const READ_LOG = /Check the container's last log lines, then c/;
const PROVIDE_LOG = / To find out which, also provide the output of "aws logs tail[^"]*"\./;

/** Also removes the requests for a log from the hints. */
export function addLastLines(
  result: ResultDocument,
  observations: readonly Observation[],
): ResultDocument {
  const lines = listObserved(observations, 'last-line');
  const last = lines.at(-1);
  if (last === undefined || result.verdict === 'stable') return result;
  const { fragment, assumptions } = result;
  // The heading of a ticket is no log.
  const hasLog =
    listObserved(observations, 'output').some(isServerLine) ||
    listObserved(observations, 'record')
      .flat()
      .some((item) => getMember(item, 'timestamp') !== undefined);
  const diagnosis = result.diagnosis.map((one) => {
    const hint = one.hint?.replace(READ_LOG, 'C');
    return hint ? { ...one, hint: hasLog ? hint.replace(PROVIDE_LOG, '') : hint } : one;
  });
  const shown = [
    ...(fragment?.messages ?? []),
    ...assumptions,
    ...diagnosis.flatMap(({ title, evidence }) => [title, ...evidence.map(({ text }) => text)]),
  ];
  const isShown = (line: string): boolean => shown.some((text) => text.includes(line));
  if (isShown(last)) return { ...result, diagnosis };
  const missing = lines.filter((line) => !isShown(line));
  const ending = `The text ends with: ${missing.join(' | ')}`;
  return fragment
    ? { ...result, diagnosis, fragment: { ...fragment, lastLines: missing } }
    : { ...result, diagnosis, assumptions: [...assumptions, ending] };
}
