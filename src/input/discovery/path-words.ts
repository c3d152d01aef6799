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
/** These name an environment less often, and have no order. */
const RARE_ENVIRONMENT =
  /^(alpha|beta|gamma|blue|green|canary|preview|integration|acceptance|sit|perf|nonprod|(dev|test|qa|uat|staging|stage|stg|prod)\d+)$/;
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

/** Returns the own words of a file's name, or else of the nearest folder that has any. */
export function findOwnWords(path: string): readonly string[] {
  const names = [getStem(path), ...listFolders(path).toReversed()];
  return names.map(listOwnWords).find((words) => words.length > 0) ?? [];
}

/** Whether a word marks what all environments have. */
export function isGeneralWord(word: string): boolean {
  return /^(defaults?|common|shared|base|global|main)$/.test(word);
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
  return splitNames(path).findLast((word) => rankEnvironment(word) >= 0);
}

/** Also finds a rarer name, such as `beta` or `dev2`. */
export function findEnvironmentName(path: string): string | undefined {
  return (
    findEnvironmentWord(path) ?? splitNames(path).findLast((word) => RARE_ENVIRONMENT.test(word))
  );
}

/** Returns the position of any environment in the order of preference. */
export function orderEnvironment(name: string): number {
  const rank = rankEnvironment(findEnvironmentWord(name) ?? '');
  return rank < 0 ? ENVIRONMENTS.length : rank;
}

/** Whether two names are spellings of one environment, or both are missing. */
export function isSameName(a: string | undefined, b: string | undefined): boolean {
  return a === b || (!!a && !!b && toNameKey(a) === toNameKey(b));
}

/** Returns the same text for all spellings of an environment. */
export function toNameKey(name: string): string {
  return (
    splitNames(name)
      .map((word) => listSpellings(word)[0])
      .join('') || name
  );
}

/** Keeps `pre-prod` and `non-prod` from naming production. */
function splitNames(text: string): readonly string[] {
  return splitWords(
    text.replace(
      /(?<![a-z])(pre|non)[-_]?prod(uction)?/gi,
      (_, start: string) => `${start.toLowerCase()}prod`,
    ),
  );
}

export function listSpellings(environment: string): readonly string[] {
  return ENVIRONMENTS[rankEnvironment(environment)] ?? [environment];
}

/** Whether a path or name has all words of an environment's name, in any usual spelling. */
export function namesEnvironment(text: string, environment: string): boolean {
  const normalize = (word: string) => ENVIRONMENTS[rankEnvironment(word)]?.[0] ?? word;
  const words = splitNames(text).map(normalize);
  const wanted = splitNames(environment);
  return wanted.length > 0 && wanted.every((word) => words.includes(normalize(word)));
}

/** Returns the items with the highest score. */
export function keepBest<T>(items: readonly T[], score: (item: T) => number): readonly T[] {
  const scores = items.map(score);
  const best = scores.reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY);
  return items.filter((_, index) => scores[index] === best);
}
