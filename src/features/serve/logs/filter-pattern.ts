import { ApiError } from '../protocol/index.ts';

/**
 * Parses a filter pattern for unstructured events: terms and quoted phrases, which are required,
 * optional (`?`) or excluded (`-`). Optional terms are ignored in combination with other terms.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/FilterAndPatternSyntax.html
 */
export function parseFilterPattern(pattern: string): (message: string) => boolean {
  const terms = [...pattern.matchAll(/([?-]?)(?:"([^"]*)"|(\S+))/g)].map(
    ([, operator, phrase, word = '']) => {
      if (!/^[[{%]/.test(word)) return { operator, text: phrase ?? word };
      throw new ApiError(
        'InvalidParameterException',
        'overcast-cfn does not support JSON, space-delimited or regular expression filter patterns. Use terms or quoted phrases.',
      );
    },
  );
  const strict = terms.filter(({ operator }) => operator !== '?');
  if (strict.length === 0 && terms.length > 0) {
    return (message) => terms.some(({ text }) => message.includes(text));
  }
  return (message) =>
    strict.every(({ operator, text }) => message.includes(text) !== (operator === '-'));
}
