const CRON_FIELDS = 6;

export const SCHEDULE_HINTS = {
  rate: 'Use a rate such as rate(1 hour) or rate(5 minutes). The unit is singular only for 1.',
  fields: 'Use six cron fields: minutes, hours, day of month, month, day of week and year.',
  days: 'Use ? for either the day of month or the day of week, and a value or * for the other.',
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
  if (parts.length !== CRON_FIELDS) return 'fields';
  const [, , dayOfMonth, , dayOfWeek] = parts;
  return (dayOfMonth === '?') === (dayOfWeek === '?') ? 'days' : undefined;
}

function isRate(
  [value = '', unit = '', ...others]: readonly string[],
  units = Number(value) === 1 ? /^(minute|hour|day)$/ : /^(minute|hour|day)s$/,
): boolean {
  return others.length === 0 && /^[1-9]\d*$/.test(value) && units.test(unit);
}
