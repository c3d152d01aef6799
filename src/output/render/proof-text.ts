import { quoteShellWord } from '../../base/common/index.ts';
import type { AreaCoverage, NextStep, Proof, ProofArea } from '../result/index.ts';
import { sanitizeText } from './text.ts';

const AREA_NAMES: { readonly [Area in ProofArea]: string } = {
  requests: 'requests',
  permissions: 'permissions to start tasks',
  network: 'network',
  capacity: 'capacity',
  'container-start': 'container start',
  health: 'health',
};

const SHOWN_NAMES = 3;
/** Shorter sentences have too little in common to count as repeats. */
const MIN_SHARED_WORDS = 5;

/** Groups the areas by status, with one item for those that have the same reasons. */
export function describeCoverage(
  proof: Proof | undefined,
): Record<'checked' | 'unchecked', string[]> {
  const list = (status: AreaCoverage['status']): string[] => {
    const names = new Map<string, string[]>();
    for (const item of proof?.areas.filter((area) => area.status === status) ?? []) {
      const why = item.reasons.length === 0 ? '' : ` (${item.reasons.join('; ')})`;
      names.set(why, [...(names.get(why) ?? []), AREA_NAMES[item.area]]);
    }
    return [...names].map(([why, areas]) => `${areas.join(', ')}${why}`);
  };
  return {
    checked: list('checked'),
    unchecked: [...list('unchecked'), ...list('partial').map((text) => `part of the ${text}`)],
  };
}

export function describeNextStep({ purpose, options, command }: NextStep) {
  const lead = command === undefined ? `To ${purpose}, add these options:` : `To ${purpose}:`;
  const code = command ?? options.map(quoteShellWord).join(' ');
  return { lead: sanitizeText(lead), code: sanitizeText(code) };
}

/** Folds sentences that differ in at most two words into the first of them. */
export function foldRepeats(sentences: readonly string[]): readonly string[] {
  const groups: { readonly words: readonly string[]; readonly others: string[][] }[] = [];
  for (const sentence of sentences) {
    const words = sentence.split(' ');
    const group = groups.find((candidate) => isRepeat(candidate.words, words));
    if (group === undefined) groups.push({ words, others: [] });
    else group.others.push(listDifferences(group.words, words));
  }
  return groups.map(({ words, others }) => `${words.join(' ')}${describeRepeats(others)}`);
}

function listDifferences(first: readonly string[], words: readonly string[]): string[] {
  return words.filter((word, index) => word !== first[index]);
}

function isRepeat(first: readonly string[], words: readonly string[]): boolean {
  if (first.length !== words.length) return false;
  const count = listDifferences(first, words).length;
  return count <= 2 && words.length - count >= MIN_SHARED_WORDS;
}

function describeRepeats(others: readonly (readonly string[])[]): string {
  if (others.length === 0) return '';
  if (others.some((words) => words.length !== 1)) return `; likewise ${others.length} more`;
  const omitted = others.length - SHOWN_NAMES;
  const names = others.slice(0, SHOWN_NAMES).join(', ');
  return `; likewise ${names}${omitted > 0 ? ` and ${omitted} more` : ''}`;
}
