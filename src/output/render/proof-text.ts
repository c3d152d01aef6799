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

const CONTAINER_QUESTIONS: { readonly [Area in ProofArea]?: string } = {
  'container-start': 'start',
  health: 'stay healthy',
};

interface NamedArea extends Pick<AreaCoverage, 'status' | 'reasons'> {
  readonly name: string;
}

/** Groups the areas by status, with one item for those that have the same reasons. */
export function describeCoverage(
  proof: Proof | undefined,
): Record<'checked' | 'unchecked', string[]> {
  const { areas = [] } = proof ?? {};
  const containers = areas.filter(
    ({ area, status }) => area in CONTAINER_QUESTIONS && status !== 'checked',
  );
  const named = [
    ...askAboutContainers(containers),
    ...areas.flatMap((one) =>
      containers.includes(one) ? [] : { ...one, name: AREA_NAMES[one.area] },
    ),
  ];
  const list = (status: AreaCoverage['status']): string[] => {
    const names = new Map<string, string[]>();
    for (const { name, reasons } of named.filter((one) => one.status === status)) {
      const why = reasons.length === 0 ? '' : ` (${reasons.join('; ')})`;
      names.set(why, [...(names.get(why) ?? []), name]);
    }
    return [...names].map(([why, listed]) => {
      const isAll =
        status === 'unchecked' &&
        listed.length > 1 &&
        listed.length === named.length &&
        areas.some(({ area }) => area === 'requests');
      return `${isAll ? 'the whole deployment' : listed.join(', ')}${why}`;
    });
  };
  return {
    checked: list('checked'),
    unchecked: [...list('unchecked'), ...list('partial').map((text) => `part of the ${text}`)],
  };
}

export function ranNoContainer(areas: readonly AreaCoverage[]): boolean {
  return areas.some(
    ({ status, reasons }) => status === 'unchecked' && reasons.includes('containers not run'),
  );
}

/** The two areas are one question if they have the same limits, or if no container ran. */
function askAboutContainers(areas: readonly AreaCoverage[]): readonly NamedArea[] {
  const [first, second] = areas;
  if (first === undefined) return [];
  const open = areas.filter(({ status }) => status === 'unchecked');
  const isOne =
    second === undefined ||
    ranNoContainer(areas) ||
    (first.status === second.status && `${first.reasons}` === `${second.reasons}`);
  if (!isOne) return areas.flatMap((one) => askAboutContainers([one]));
  const reasons = new Set((open.length > 0 ? open : areas).flatMap((one) => one.reasons));
  const verbs = areas.map(({ area }) => CONTAINER_QUESTIONS[area]).join(' and ');
  const name = `whether ${open.length > 0 ? 'the' : 'all'} containers ${verbs}`;
  return [{ name, status: 'unchecked', reasons: [...reasons] }];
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
