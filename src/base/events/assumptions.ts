import type { EpochMs } from '../common/index.ts';
import type { AssumptionEvent, AssumptionSubkind, AssumptionTopic } from './event.ts';

/** The narrowest description of an assumption. */
export type AssumptionKind = AssumptionTopic | AssumptionSubkind;

const TOPICS: { readonly [Subkind in AssumptionSubkind]: AssumptionTopic } = {
  'stored-value': 'dependency',
  'readable-dependency': 'dependency',
  handler: 'custom-resource',
  'runnable-handler': 'custom-resource',
};

export function toAssumptionTopic(kind: AssumptionKind): AssumptionTopic {
  return isSubkind(kind) ? TOPICS[kind] : kind;
}

export function createAssumptionEvent(
  atMs: EpochMs,
  text: string,
  kind?: AssumptionKind,
): AssumptionEvent {
  const event = { type: 'assumption', atMs, text } as const;
  if (kind === undefined) return event;
  return { ...event, kind: toAssumptionTopic(kind), ...(isSubkind(kind) && { subkind: kind }) };
}

function isSubkind(kind: AssumptionKind): kind is AssumptionSubkind {
  return Object.hasOwn(TOPICS, kind);
}
