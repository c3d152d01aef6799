import { isIP } from 'node:net';
import type { RuleCondition } from '../../../aws/elbv2/index.ts';
import { toLiteralRegex, toWildcardRegex, toWord } from './haproxy-text.ts';

/** The request's host name without the port. The frontend sets it. */
export const HOST = 'var(txn.host)';

/** Returns ACL expressions, of which one must match. */
export function formatCondition(condition: RuleCondition): readonly string[] {
  const tests = listTests(condition);
  return tests.length > 0 ? tests : ['always_false'];
}

/** Only paths and methods are case-sensitive. */
function listTests(condition: RuleCondition): readonly string[] {
  switch (condition.field) {
    case 'host-header':
      return listRegexes(condition).map((regex) => matchRegex(`${HOST} -i`, regex));
    case 'path-pattern':
      return listRegexes(condition).map((regex) => matchRegex('path', regex));
    case 'http-header':
      if (!/^[\w.-]+$/.test(condition.name)) return [];
      return listRegexes(condition).map((regex) =>
        matchRegex(`req.fhdr(${condition.name}) -i`, regex),
      );
    case 'http-request-method':
      return condition.values.map((name) =>
        matchRegex('var(txn.method)', `^${toLiteralRegex(name)}$`),
      );
    case 'query-string':
      return condition.pairs.map(({ key, value }) => {
        const pair = `${toWildcardRegex(key, '[^&=]')}=${toWildcardRegex(value, '[^&]')}`;
        return matchRegex('query -i', `(^|&)${pair}(&|$)`);
      });
    case 'source-ip':
      return condition.values.filter(isCidr).map((cidr) => `src ${cidr}`);
  }
}

function matchRegex(sample: string, regex: string): string {
  return `${sample} -m reg ${toWord(regex)}`;
}

function listRegexes({
  values,
  regexes,
}: Extract<RuleCondition, { regexes: unknown }>): readonly string[] {
  return [
    ...values.map((pattern) => `^${toWildcardRegex(pattern)}$`),
    ...regexes.filter(isValidRegex).map((regex) => `(?:${regex})`),
  ];
}

function isValidRegex(regex: string): boolean {
  try {
    return /^[ -~]+$/.test(regex) && new RegExp(regex.replace(/^\(\?i\)/, '')) instanceof RegExp;
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

function isCidr(text: string): boolean {
  const [, address = '', bits] = /^([\da-f.:]+)\/(0|[1-9]\d*)$/i.exec(text) ?? [];
  const version = isIP(address);
  return version !== 0 && Number(bits) <= (version === 4 ? 32 : 128);
}
