// Connects a finding of `check` with the failing line of a log, which names its file or its value.

import { quoteFinalError } from '../../../analysis/evidence/index.ts';
import { getAtPath, isScalar } from '../../../base/common/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { RankedFinding } from '../elimination/candidates.ts';
import { canPrint } from '../elimination/symptoms.ts';

/** A file, a path or a host. The name of a stack, service or container is none. */
const DOTTED_NAME = /[\w-]*[./][\w./-]*\w/g;
const NAME_PROPERTY = /Name$|^Family$/;

/** A fatal error outranks the other lines. */
export function listFailingLines(
  output: readonly string[],
  last: readonly string[],
): readonly string[] {
  const final = quoteFinalError(output);
  return final.length > 0 ? final : last;
}

/** Makes a fault a likely cause if it can produce one of the lines, and that line names it. */
export function supportByName(
  ranked: RankedFinding,
  lines: readonly string[],
  { template }: StackTarget,
): RankedFinding | undefined {
  const { fault } = ranked;
  const subjects = listSubjects(fault, template.body);
  const text = lines.find(
    (line) =>
      canPrint(fault, line) &&
      line.split(/[^\w./-]+/).some((word) => subjects.some((one) => isSame(word, one))),
  );
  if (text === undefined) return undefined;
  const quote = { source: 'container-log', atMs: null, text } as const;
  return {
    ...ranked,
    support: ranked.support === 'confirmed' ? 'confirmed' : 'consistent',
    fault: { ...fault, severity: 'error' },
    quote,
  };
}

function listSubjects(fault: Finding, body: StackTarget['template']['body']): readonly string[] {
  const { where, symptom } = fault;
  const value =
    where &&
    !NAME_PROPERTY.test(String(where.path.at(-1))) &&
    (getAtPath(body, where.path) ?? null);
  const own = isScalar(value) && typeof value !== 'boolean' && value ? [String(value)] : [];
  return [
    ...(symptom?.names?.join(' ').match(DOTTED_NAME) ?? []),
    ...(symptom?.port ? [`${symptom.port}`] : []),
    ...own,
  ];
}

/** A file has another directory in the image than in the project. */
function isSame(word: string, subject: string): boolean {
  const [printed = '', own = ''] = [word.replace(/\.$/, ''), subject];
  if (printed === own || (own.startsWith('/') && printed.startsWith(`${own}/`))) return true;
  const file = own.split('/').at(-1) ?? '';
  return file.includes('.') && printed.split('/').at(-1) === file;
}
