import { HOUR_MS, MINUTE_MS, parseDurationMs, SECOND_MS } from '../../base/common/index.ts';
import type { Prediction } from '../result/index.ts';

/** From here on, a prediction is stated in hours. */
const LONG_MINUTES = 120;

/** For example, `00:12.5`, `36:00:00` or `-00:12.5`. */
export function formatElapsed(ms: number): string {
  if (ms < 0) return `-${formatElapsed(-ms)}`;
  const hours = Math.floor(ms / HOUR_MS);
  const minutes = padTwoDigits(Math.floor((ms % HOUR_MS) / MINUTE_MS));
  const seconds = padTwoDigits(Math.floor((ms % MINUTE_MS) / SECOND_MS));
  if (hours > 0) return `${hours}:${minutes}:${seconds}`;
  return `${minutes}:${seconds}.${Math.floor((ms % SECOND_MS) / 100)}`;
}

/** Uses at most two units: `41.5 s`, `2 min 5 s`, `36 h`, `1 h 5 min`. */
export function formatShortDuration(ms: number): string {
  const tenths = Math.round(ms / 100);
  if (tenths < 600) return `${tenths / 10} s`;
  const seconds = Math.round(ms / SECOND_MS);
  if (seconds < 3600) return joinUnits(Math.floor(seconds / 60), 'min', seconds % 60, 's');
  const minutes = Math.round(ms / MINUTE_MS);
  return joinUnits(Math.floor(minutes / 60), 'h', minutes % 60, 'min');
}

/** Returns an unparsable duration unchanged. */
export function formatIsoDuration(iso: string): string {
  const ms = parseDurationMs(iso);
  return ms === undefined ? iso : formatShortDuration(ms);
}

function joinUnits(large: number, largeUnit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${large} ${largeUnit}` : `${large} ${largeUnit} ${small} ${smallUnit}`;
}

function padTwoDigits(value: number): string {
  return String(value).padStart(2, '0');
}

/** For example, `up to 3 min`, `3 to 6 min` or `2 h 20 min to 2 h 24 min`. */
export function formatMinuteRange({ low, high }: Prediction['minutes']): string {
  const to = formatMinutes(high);
  if (low === 0) return `up to ${to}`;
  if (low === high) return to;
  return `${high < LONG_MINUTES ? low : formatMinutes(low)} to ${to}`;
}

/** For example, `45 min` or `3 h`. */
export function formatRoughMinutes(minutes: number): string {
  return formatMinutes(minutes < LONG_MINUTES ? minutes : Math.round(minutes / 60) * 60);
}

function formatMinutes(minutes: number): string {
  return minutes < LONG_MINUTES ? `${minutes} min` : formatShortDuration(minutes * MINUTE_MS);
}
