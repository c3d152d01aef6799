import { type ColorLevel, createPaint } from './paint.ts';

export interface PrintableCheck {
  readonly check: string;
  readonly ok: boolean;
  readonly detail: string;
  readonly hint?: string;
}

export function renderDoctorChecks(checks: readonly PrintableCheck[], color: ColorLevel): string {
  const paint = createPaint(color);
  const width = Math.max(0, ...checks.map(({ check }) => check.length));
  return checks
    .map(({ check, ok, detail, hint }) => {
      const mark = ok ? paint.good('✓') : paint.bad('✗');
      const advice = hint === undefined ? '' : `${' '.repeat(width + 4)}→ ${hint}\n`;
      return `${mark} ${check.padEnd(width)}  ${detail}\n${advice}`;
    })
    .join('');
}
