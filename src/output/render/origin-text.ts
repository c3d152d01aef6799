import { describeOrigin } from '../../base/common/index.ts';
import type { FindingResult } from '../result/index.ts';
import { sanitizeText } from './text.ts';

const ORIGINS_SHOWN = 4;

/** Says what a finding rests on, except for what its title already names. */
export function formatOrigins({
  restsOn = [],
  title,
  severity,
}: FindingResult): string | undefined {
  const all = restsOn.map(describeOrigin).filter((text) => !title.includes(text));
  if (all.length === 0) return undefined;
  const more = all.length > ORIGINS_SHOWN ? `; ${all.length - ORIGINS_SHOWN} more` : '';
  // A default is often a sample that every real deployment overrides.
  const defaults = restsOn.filter(({ kind }) => kind === 'default' && severity === 'error');
  const overrides = defaults.slice(0, ORIGINS_SHOWN).map(({ name }) => `${name}=<value>`);
  const advice =
    overrides.length === 0
      ? ''
      : `. If you deploy with another value, pass --parameter-overrides ${overrides.join(' ')}`;
  return sanitizeText(`Rests on: ${all.slice(0, ORIGINS_SHOWN).join('; ')}${more}${advice}`);
}
