import type { Brand } from './identifiers.ts';

/** Milliseconds since the Unix epoch on the world's clock, which may be simulated. */
export type EpochMs = Brand<number, 'EpochMs'>;

/** See decisions.md#simulated-time. */
export const SIMULATION_START_MS = Date.UTC(2000, 0, 1) as EpochMs;

export const SECOND_MS = 1_000;
export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;

export function addMs(at: EpochMs, ms: number): EpochMs {
  return (at + ms) as EpochMs;
}

/** Formatting a date is slow, and consecutive events are usually in the same second. */
let lastSecond = { startMs: Number.NaN, text: '' };

/** RFC 3339 in UTC with milliseconds: `2000-01-01T00:00:05.000Z`. */
export function toRfc3339(at: EpochMs): string {
  const ms = Math.trunc(at);
  const startMs = Math.floor(ms / SECOND_MS) * SECOND_MS;
  if (startMs !== lastSecond.startMs) {
    lastSecond = { startMs, text: new Date(startMs).toISOString().slice(0, -'000Z'.length) };
  }
  return `${lastSecond.text}${String(ms - startMs).padStart(3, '0')}Z`;
}

/** Formats an ISO 8601 duration with hours as the largest unit, such as `PT36H` or `PT1M30.5S`. */
export function toIsoDuration(ms: number): string {
  const hours = Math.floor(ms / HOUR_MS);
  const minutes = Math.floor((ms % HOUR_MS) / MINUTE_MS);
  const seconds = (ms % MINUTE_MS) / SECOND_MS;
  const text =
    (hours > 0 ? `${hours}H` : '') +
    (minutes > 0 ? `${minutes}M` : '') +
    (seconds > 0 ? `${seconds}S` : '');
  return text === '' ? 'PT0S' : `PT${text}`;
}

/** Parses `500ms`, `90s`, `1h30m` or ISO 8601 (`PT5M`). Returns undefined if invalid. */
export function parseDurationMs(text: string): number | undefined {
  // Only days are accepted before the T, because months have no fixed length.
  const iso = /^P(\d+(?:\.\d+)?D)?(?:T((?:\d+(?:\.\d+)?[HMS])+))?$/i.exec(text);
  const plain = iso === null ? text : `${iso[1] ?? ''}${iso[2] ?? ''}`;
  const units: Readonly<Record<string, number>> = {
    ms: 1,
    s: SECOND_MS,
    m: MINUTE_MS,
    h: HOUR_MS,
    d: 24 * HOUR_MS,
  };
  if (!/^(\d+(\.\d+)?(ms|[smhd]))+$/i.test(plain)) return undefined;
  let total = 0;
  for (const [, amount, unit] of plain.matchAll(/(\d+(?:\.\d+)?)(ms|[smhd])/gi)) {
    total += Number(amount) * (units[(unit ?? '').toLowerCase()] ?? Number.NaN);
  }
  return total;
}
