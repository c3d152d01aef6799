import type { ResultDocument } from '../result/index.ts';
import { pluralize, sanitizeText } from './text.ts';

export const UNCHECKED_CHANGE = 'Changed but not simulated';
export const SHOWN_CHANGES = 10;

/** Returns `file (reason)` for each changed file that no simulation covers. */
export function listUncheckedChanges(
  { project }: ResultDocument,
  limit = Number.POSITIVE_INFINITY,
): string[] {
  const all = project?.uncheckedChanges ?? [];
  const shown = all.slice(0, limit).map(({ file, reason }) => sanitizeText(`${file} (${reason})`));
  return all.length > limit ? [...shown, pluralize(all.length - limit, 'more file')] : shown;
}

/** Starts each entry with the label, for a format that has no headings. */
export function listChangeMessages(result: ResultDocument): string[] {
  return listUncheckedChanges(result).map((text) => `${UNCHECKED_CHANGE}: ${text}`);
}

/** Returns the remark for a headline, if one is needed. */
export function countUncheckedChanges({ project }: ResultDocument): string[] {
  const count = project?.uncheckedChanges?.length ?? 0;
  return count === 0 ? [] : [`${pluralize(count, 'changed file')} not simulated`];
}

/** Describes a stack that the update left as it was. */
export function describeUnchanged({ base, project }: ResultDocument): string {
  if (base?.unreproduced) return 'Changes unknown';
  const isChanged = project?.uncheckedChanges ?? project?.services?.some((one) => one.affected);
  return isChanged ? 'Not updated' : 'No changes';
}
