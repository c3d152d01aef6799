import { askAboutName, type Help } from './help.ts';
import { computeEditDistance, MAX_NAME_LENGTH, suggestName } from './user-error.ts';

const MAX_CHOICES = 8;

/** Lists the valid alternatives to a wrong name, closest first: `Role, Url and 3 more`. */
export function formatChoices(
  name: string,
  candidates: Iterable<string>,
  max = MAX_CHOICES,
): string {
  const sorted = [...new Set(candidates)]
    .map((candidate) => ({ candidate, distance: measureDistance(name, candidate) }))
    .sort((a, b) => a.distance - b.distance)
    .map(({ candidate }) => candidate);
  const more = sorted.length > max ? ` and ${sorted.length - max} more` : '';
  return `${sorted.slice(0, max).join(', ') || 'none'}${more}`;
}

/** Appends the choices, if there are any, to an instruction: `Declare it. Declared mappings: Sizes.` */
export function appendChoices(
  instruction: string,
  label: string,
  name: string,
  candidates: Iterable<string>,
): string {
  const all = [...candidates];
  return all.length === 0 ? instruction : `${instruction} ${label}: ${formatChoices(name, all)}.`;
}

/** Like `appendChoices`, but a probable misspelling replaces the instruction. */
export function suggestChoices(
  instruction: string,
  label: string,
  name: string,
  candidates: readonly string[],
): Help {
  const closest = suggestName(name, candidates);
  if (closest === undefined) return { hint: appendChoices(instruction, label, name, candidates) };
  const question = askAboutName(closest);
  const others = candidates.length > 1 ? candidates : [];
  return { ...question, hint: appendChoices(question.hint, label, name, others) };
}

/**
 * A name that contains the other is closer than any that does not. Only the ends of
 * long names are compared, because a template can have hundreds of wrong names and candidates.
 */
function measureDistance(name: string, candidate: string): number {
  if (name === '') return 0;
  const [a, b] = [name.slice(0, MAX_NAME_LENGTH).toLowerCase(), candidate.toLowerCase()];
  const longest = Math.max(a.length, b.length, 1);
  if (a.includes(b) || b.includes(a)) return Math.abs(a.length - b.length) / longest;
  return 1 + computeEditDistance(shorten(a), shorten(b));
}

function shorten(text: string): string {
  return text.length <= 32 ? text : text.slice(0, 16) + text.slice(-16);
}
