import { createHash } from 'node:crypto';
import type { V1ObjectMeta } from '@kubernetes/client-node';
import type { TaskId } from '../../base/common/index.ts';
import { type Labels, type StateIdentity, toBackingName } from '../containers/index.ts';

const MAX_LENGTH = 63;
const DNS_LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
/** A label's value, or its key without a prefix. */
const LABEL_TEXT = /^[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?$/;
const HASH_LENGTH = 10;
const HASH_SUFFIX = new RegExp(`-[0-9a-f]{${HASH_LENGTH}}$`);

/** Maps the name of a container, volume or object to a DNS label. Different names stay different. */
export function toDnsLabel(name: string): string {
  return keepOrHash(name, DNS_LABEL);
}

export function isDnsLabel(text: string): boolean {
  return DNS_LABEL.test(text);
}

/** Maps text to a valid label value, for a selector. `toMetadata` uses the same mapping. */
export function toLabelValue(value: string): string {
  return value === '' ? value : keepOrHash(value, LABEL_TEXT);
}

/** A value that is not valid in a label is hashed there, and kept whole in an annotation. */
export function toMetadata(labels: Labels): { labels: Labels; annotations: Labels } {
  const entries = Object.entries(labels).map(([key, value]) => [toLabelValue(key), value] as const);
  return {
    labels: Object.fromEntries(entries.map(([key, value]) => [key, toLabelValue(value)])),
    annotations: Object.fromEntries(entries.filter(([, value]) => toLabelValue(value) !== value)),
  };
}

/** Returns the value that was passed to `toMetadata`. */
export function readLabel(
  { metadata }: { readonly metadata?: V1ObjectMeta },
  label: string,
): string | undefined {
  const key = toLabelValue(label);
  return metadata?.annotations?.[key] ?? metadata?.labels?.[key];
}

export function toPodName(home: StateIdentity, task: TaskId): string {
  return toObjectName(home, task);
}

/** Names a pod, Secret, Service or claim. The name is deterministic and starts with a letter. */
export function toObjectName(home: StateIdentity, key: string): string {
  return toDnsLabel(toBackingName(home, key));
}

/** Text that resembles a hashed result is also hashed, so that it cannot collide with one. */
function keepOrHash(text: string, valid: RegExp): string {
  if (valid.test(text) && !HASH_SUFFIX.test(text)) return text;
  const hash = createHash('sha256').update(text).digest('hex').slice(0, HASH_LENGTH);
  const stem = text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, MAX_LENGTH - HASH_LENGTH - 1)
    .replace(/^-|-$/g, '');
  return `${stem || 'x'}-${hash}`;
}
