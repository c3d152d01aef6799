/** The lowest and the highest number of each field. */
const CRON_FIELDS = [
  [0, 59],
  [0, 23],
  [1, 31],
  [1, 12],
  [1, 7],
  [1970, 2199],
] as const;

export const SCHEDULE_HINTS = {
  rate: 'Use a rate such as rate(1 hour) or rate(5 minutes). The unit is singular only for 1.',
  fields: 'Use six cron fields: minutes, hours, day of month, month, day of week and year.',
  days: 'Use ? for either the day of month or the day of week, and a value or * for the other.',
  range:
    'Use minutes 0-59, hours 0-23, days of the month 1-31, months 1-12, days of the week 1-7 (1 is Sunday) and years 1970-2199.',
  form: 'Use rate(…) or cron(…).',
} as const;

/** @param units - accepted rate units; by default, singular for 1 and plural otherwise */
export function findScheduleError(
  text: string,
  units?: RegExp,
): keyof typeof SCHEDULE_HINTS | undefined {
  const [, kind, inner = ''] = /^(rate|cron)\((.*)\)$/.exec(text.trim()) ?? [];
  if (kind === undefined) return 'form';
  const parts = inner.trim().split(/\s+/);
  if (kind === 'rate') return isRate(parts, units) ? undefined : 'rate';
  if (parts.length !== CRON_FIELDS.length) return 'fields';
  const [, , dayOfMonth, , dayOfWeek] = parts;
  if ((dayOfMonth === '?') === (dayOfWeek === '?')) return 'days';
  const fits = CRON_FIELDS.every(([min, max], index) =>
    listNumbers(parts[index] ?? '').every((value) => value >= min && value <= max),
  );
  return fits ? undefined : 'range';
}

/** Lists the plain values and the ends of ranges. What AWS accepts in other terms, such as `0/2`, is not documented. */
function listNumbers(field: string): readonly number[] {
  return field
    .split(',')
    .flatMap((term) => (/^\d+(-\d+)?$/.test(term) ? term.split('-').map(Number) : []));
}

function isRate(
  [value = '', unit = '', ...others]: readonly string[],
  units = Number(value) === 1 ? /^(minute|hour|day)$/ : /^(minute|hour|day)s$/,
): boolean {
  return others.length === 0 && /^[1-9]\d*$/.test(value) && units.test(unit);
}
