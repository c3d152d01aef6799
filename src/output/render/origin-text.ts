import { describeOrigin, isGuess, type Origin } from '../../base/common/index.ts';
import type { FindingResult, ResultDocument } from '../result/index.ts';
import { sanitizeText } from './text.ts';

const ORIGINS_SHOWN = 4;

/** Says what a finding rests on, except for the guesses that `VALUE-INVENTED` has in its title. */
export function formatOrigins({ restsOn = [], code, severity }: FindingResult): string | undefined {
  const shown = restsOn.filter((origin) => code !== 'VALUE-INVENTED' || !isGuess(origin));
  const all = [...new Set(shown.map(describeInput))];
  const label = shown.length < restsOn.length ? 'Also rests on' : 'Rests on';
  if (all.length === 0) return undefined;
  const more = all.length > ORIGINS_SHOWN ? `; ${all.length - ORIGINS_SHOWN} more` : '';
  // A default is often a sample that every real deployment overrides.
  const defaults = restsOn.filter(({ kind }) => kind === 'default' && severity === 'error');
  // No option reaches the parameter of a nested stack, which is the only default with a source.
  const overrides = defaults
    .filter(({ source }) => source === undefined)
    .slice(0, ORIGINS_SHOWN)
    .map(({ name }) => `${name}=<value>`);
  const advice =
    overrides.length === 0
      ? ''
      : `. If you deploy with another value, pass --parameter-overrides ${overrides.join(' ')}`;
  return sanitizeText(`${label}: ${all.slice(0, ORIGINS_SHOWN).join('; ')}${more}${advice}`);
}

function describeInput(origin: Origin): string {
  const { kind, input, name, source } = origin;
  if (origin.inferred)
    return `${source}, inferred to build the image of ${name} because nothing else does (if it does not, list the images in overcast-cfn.yml)`;
  if (kind !== 'discovered' || input !== 'link') return describeOrigin(origin);
  return `stack ${name}${source === undefined ? '' : ` (${source})`}, which provides the value`;
}

/** A rejected template has no `inventions`, so its findings name its placeholders. */
export function listPlaceholders({ inventions, diagnosis }: ResultDocument) {
  const traced = diagnosis
    .flatMap(({ restsOn = [] }) => restsOn)
    .filter(({ kind, value }) => kind === 'invented' && value !== undefined)
    .filter(({ input, name }) => !inventions.some((one) => one.kind === input && one.name === name))
    .map(({ input, name, value }) => ({ kind: input, name, value }));
  return [...inventions, ...traced];
}

export function describePlaceholders(result: ResultDocument): readonly string[] {
  const all = listPlaceholders(result);
  return [...new Set(all.map(({ kind, name, value }) => `${kind} ${name} = ${value}`))];
}

/** A value that another stack really provides is in no doubt. */
export function omitProvidedValues(finding: FindingResult): FindingResult {
  const restsOn = (finding.restsOn ?? []).filter(
    ({ kind, input }) => kind !== 'given' || !['export', 'output'].includes(input),
  );
  return { ...finding, restsOn };
}
