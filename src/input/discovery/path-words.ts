// What the words of a path say about a file.

import { posix } from 'node:path';

/** In the order of preference. Each entry has the spellings of one environment. */
const ENVIRONMENTS = [
  ['production', 'prod', 'prd', 'live'],
  ['preprod'],
  ['staging', 'stage', 'stg'],
  ['development', 'dev', 'develop'],
  ['test', 'testing', 'tst'],
  ['qa'],
  ['uat'],
  ['sandbox'],
  ['demo'],
  ['local'],
];
const GENERIC_WORD =
  /^(templates?|cloudformation|cloud|formation|cfn?|cft|sam|stacks?|param(eter)?s?|overrides|config(uration)?s?|envs?|environments?|vars|values|deploy(ment)?s?|ya?ml|json|\d+)$/;

/** Splits at punctuation and before capitals. */
export function splitWords(text: string): readonly string[] {
  const spaced = text.replace(/([a-z\d])([A-Z])/g, '$1 $2').toLowerCase();
  return spaced.match(/[a-z\d]+/g) ?? [];
}

/** Lists the words that distinguish a file or directory from others of its kind. */
export function listOwnWords(name: string): readonly string[] {
  return splitWords(name).filter((word) => !GENERIC_WORD.test(word));
}

export function getStem(path: string): string {
  return posix.parse(path).name;
}

export function listFolders(path: string): readonly string[] {
  return path.split('/').slice(0, -1);
}

export function countSharedFolders(a: string, b: string): number {
  const [own, other] = [listFolders(a), listFolders(b)];
  const index = own.findIndex((folder, position) => folder !== other[position]);
  return index < 0 ? own.length : index;
}

/** Returns the position of an environment in the order of preference, or -1 for another word. */
export function rankEnvironment(word: string): number {
  return ENVIRONMENTS.findIndex((spellings) => spellings.includes(word));
}

/** Returns the usual name of an environment that is nearest to the end of a path. */
export function findEnvironmentWord(path: string): string | undefined {
  return splitWords(path).findLast((word) => rankEnvironment(word) >= 0);
}

export function listSpellings(environment: string): readonly string[] {
  return ENVIRONMENTS[rankEnvironment(environment)] ?? [environment];
}

/** Whether a path or name has all words of an environment's name, in any usual spelling. */
export function namesEnvironment(text: string, environment: string): boolean {
  const normalize = (word: string) => ENVIRONMENTS[rankEnvironment(word)]?.[0] ?? word;
  const words = splitWords(text).map(normalize);
  return splitWords(environment).every((word) => words.includes(normalize(word)));
}

/** Returns the items with the highest score. */
export function keepBest<T>(items: readonly T[], score: (item: T) => number): readonly T[] {
  const scores = items.map(score);
  const best = scores.reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY);
  return items.filter((_, index) => scores[index] === best);
}
