import { formatElapsed } from '../time-text.ts';

/**
 * Gaps up to this length are drawn roughly to scale; longer ones are compressed logarithmically.
 */
const SCALE_MS = 10_000;
/** As a fraction of the axis length. */
const MIN_LABEL_GAP = 0.12;

export interface TimeAxis {
  /** Maps a timestamp to a position from 0 to 1. */
  locate(at: string): number;
  readonly labels: readonly { readonly fraction: number; readonly text: string }[];
}

/**
 * Creates an axis that compresses long waits, so that seconds remain visible next to 36 hours.
 *
 * @param instants - every ISO 8601 timestamp that will be drawn, in any order
 */
export function createTimeAxis(instants: readonly string[]): TimeAxis {
  const times = [...new Set(instants.map((at) => Date.parse(at)))].sort((a, b) => a - b);
  const [first = 0] = times;
  const offsets = new Map<number, number>();
  let length = 0;
  let previous = first;
  for (const time of times) {
    length += Math.log1p((time - previous) / SCALE_MS);
    offsets.set(time, length);
    previous = time;
  }
  const toFraction = (time: number) => (length === 0 ? 0 : (offsets.get(time) ?? 0) / length);
  const labels: { fraction: number; text: string }[] = [];
  for (const time of times) {
    const fraction = toFraction(time);
    const last = labels.at(-1);
    if (last !== undefined && fraction < last.fraction + MIN_LABEL_GAP) continue;
    labels.push({ fraction, text: formatElapsed(time - first) });
  }
  return { locate: (at) => toFraction(Date.parse(at)), labels };
}
