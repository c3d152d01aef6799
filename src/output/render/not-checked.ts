// The one label and the words for what a verdict does not cover. Every format uses them.

import type { ResultDocument } from '../result/index.ts';
import { describeUncheckedEntries } from './checklist-text.ts';
import type { TextOptions } from './render-context.ts';
import { listUncheckedChanges, SHOWN_CHANGES } from './unchecked-changes.ts';
import { listUncheckedFacts } from './unchecked-facts.ts';

export const NOT_CHECKED = 'Not checked';

/** Lists the work that the command left undone. These items come first under the label. */
export function listSkippedWork(result: ResultDocument, options?: TextOptions): string[] {
  return [
    ...describeUncheckedEntries(result),
    ...listUncheckedFacts(result, options),
    ...listUncheckedChanges(result, options?.verbose ? undefined : SHOWN_CHANGES),
    ...(result.base?.unreproduced ?? []),
  ];
}

export function markAssumption(text: string): string {
  return `assumed: ${text}`;
}

export function markPlaceholder(text: string): string {
  return `placeholder: ${text}`;
}
