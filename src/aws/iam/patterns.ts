import { DEFAULT_ACCOUNT, DEFAULT_REGION, matchesGlob } from '../../base/common/index.ts';

/** Three-valued logic: `maybe` means that the result depends on something unknown. */
export type PolicyMatch = 'yes' | 'no' | 'maybe';

export function matchAny(results: readonly PolicyMatch[]): PolicyMatch {
  if (results.includes('yes')) return 'yes';
  return results.includes('maybe') ? 'maybe' : 'no';
}

export function matchAll(results: readonly PolicyMatch[]): PolicyMatch {
  if (results.includes('no')) return 'no';
  return results.includes('maybe') ? 'maybe' : 'yes';
}

export function negateMatch(answer: PolicyMatch): PolicyMatch {
  if (answer === 'maybe') return 'maybe';
  return answer === 'yes' ? 'no' : 'yes';
}

/** Policy variables and dynamic references, whose values are unknown. */
const VARIABLE = /\$\{[^}]*\}|\{\{resolve:[^}]*\}\}/g;

const WILDCARD = /[*?]/;

/**
 * Wildcards in the pattern match any characters, including colons and slashes. Wildcards in the
 * text mark unknown characters, except that the text `*` (no resource) matches only `*`. The
 * default account and region also count as unknown, in both the text and the pattern.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_resource.html
 */
export function matchPolicyPattern(pattern: string, text: string): PolicyMatch {
  const answer = matchText(pattern, text);
  if (answer !== 'no') return answer;
  if (!hasDefaultEnvironment(pattern) && !hasDefaultEnvironment(text)) return 'no';
  const own = substituteEnvironment(pattern, text);
  // A region on its own is a literal of the policy, even if it is the default one.
  const placed = pattern === DEFAULT_REGION ? pattern : substituteEnvironment(text, pattern);
  return matchText(placed, own) === 'no' ? 'no' : 'maybe';
}

function hasDefaultEnvironment(text: string): boolean {
  return text === DEFAULT_REGION || text.includes(DEFAULT_ACCOUNT);
}

const ACCOUNT = /^\d{12}$/;
const REGION = /^[a-z]{2,4}(-[a-z]+)+-\d$/;

/**
 * Replaces the default account and region in the text with those of the model. If the user chose an
 * account, the region counts as chosen too.
 */
function substituteEnvironment(model: string, text: string): string {
  const keepIfValid = (format: RegExp, expected = '') =>
    format.test(expected) ? expected : undefined;
  if (text === DEFAULT_ACCOUNT) return keepIfValid(ACCOUNT, model) ?? text;
  if (text === DEFAULT_REGION) return keepIfValid(REGION, model) ?? text;
  const [arn = '', partition, service, region = '', account = '', ...rest] = text.split(':');
  if (account !== DEFAULT_ACCOUNT) return text;
  const [, , , modelRegion, modelAccount] = model.split(':');
  const newRegion = region === DEFAULT_REGION ? keepIfValid(REGION, modelRegion) : undefined;
  const newAccount = keepIfValid(ACCOUNT, modelAccount) ?? account;
  return [arn, partition, service, newRegion ?? region, newAccount, ...rest].join(':');
}

function matchText(pattern: string, text: string): PolicyMatch {
  if (pattern === '*' || pattern === text) return 'yes';
  const glob = pattern.replace(VARIABLE, '*');
  if (!WILDCARD.test(glob) && !WILDCARD.test(text)) return 'no';
  if (glob === pattern && matchesGlob(pattern, text, false)) return 'yes';
  const isKnown = glob === pattern && !WILDCARD.test(text);
  return !isKnown && text !== '*' && matchesGlob(glob, text, true) ? 'maybe' : 'no';
}
