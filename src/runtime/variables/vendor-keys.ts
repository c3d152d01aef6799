// Finds the keys whose form names their vendor, and that are not marked for tests.

import { rules } from '@secretlint/secretlint-rule-preset-recommend';

/** The part of secretlint's rule interface that its scanners use. Its own engine is asynchronous. */
interface Scanner {
  readonly meta: { readonly id: string };
  create(
    context: {
      createTranslator(): () => undefined;
      report(found: { readonly range: readonly [number, number] }): void;
    },
    options: object,
  ): { file(source: { readonly content: string; readonly ext: string }): void };
}

/** These match an application's own keys, addresses, or AWS logins, which have their own rules. */
const GENERIC_RULE = /-(aws|basicauth|database-connection-string|filter-comments|privatekey)$/;
/** The payment keys of Stripe, Razorpay, Mollie, Stytch, Plaid and Braintree say that they are live. */
const LIVE_KEY =
  /(?<![\w-])(?:[a-z]{2,4}_live_[\w-]{4,}|(?:[a-z]{2,12}_){0,2}live_(?=[\w-]*[A-Z\d])[\w-]{16,}|(?:secret|key|sk|access)-(?:live|production)-[\w-]{8,}|access_token\$production\$[\w$]*)/g;
const TEST_MARK = /(?<![a-z\d])(test|sandbox)(?![a-z\d])/i;

export function listVendorKeys(content: string): readonly string[] {
  const keys = [...(content.match(LIVE_KEY) ?? [])];
  const context: Parameters<Scanner['create']>[0] = {
    createTranslator: () => () => undefined,
    report({ range }) {
      const key = content.slice(...range);
      if (!TEST_MARK.test(key)) keys.push(key);
    },
  };
  for (const rule of rules as readonly Scanner[])
    if (!GENERIC_RULE.test(rule.meta.id)) rule.create(context, {}).file({ content, ext: '.json' });
  return keys;
}
