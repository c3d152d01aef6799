import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { listFailures } from '../../../../src/analysis/evidence/failure-details.ts';
import { explainEvidence } from '../../../support/evidence-alone.ts';
import { COMPOUND_MESSAGES, listKnownMessages } from '../../../support/known-messages.ts';

async function explain(standardInput: string) {
  const { result } = await explainEvidence({ evidence: ['-'], standardInput });
  const [first] = result.diagnosis;
  // A hint quotes the last sentence, and values that a part lacks are placeholders.
  const advice = first?.hint?.replace(/^The message ends with ".*?"\. /, '');
  return {
    ...result,
    first,
    cause: `${first?.code}: ${advice}`.replace(/ink-\w+|<name>|80/g, '_'),
  };
}

function wrap(message: string, width: number): string {
  return message.replace(new RegExp(`(.{1,${width}}|\\S+)(?: |$)`, 'g'), '$1\n');
}

test('a known message that is wrapped at any word has the same cause', async () => {
  const cases = fc.tuple(fc.constantFrom(...listKnownMessages()), fc.nat(), fc.nat(60));
  for (const [message, word, width] of await fc.sample(cases, { seed: 1, numRuns: 40 })) {
    const words = message.split(' ');
    const at = 1 + (word % (words.length - 1));
    const { cause } = await explain(message);
    for (const text of [
      `${words.slice(0, at).join(' ')}\n${words.slice(at).join(' ')}`,
      wrap(message, 30 + width),
    ])
      assert.equal((await explain(text)).cause, cause, text);
  }
});

test('a cause in a later sentence survives a wrap after each sentence', async () => {
  for (const message of COMPOUND_MESSAGES) {
    const { cause } = await explain(message);
    assert.match(cause, /iam:PassRole|sts:AssumeRole/);
    for (const width of [40, 72, 400]) {
      const text = message
        .split(/(?<=\.) /)
        .map((sentence) => wrap(sentence, width))
        .join('');
      assert.equal((await explain(text)).cause, cause, text);
    }
  }
});

test('a part that fits only one message has the cause of that message', async () => {
  const templates = [...new Set(listFailures().map(({ template }) => template))];
  const parts = templates
    .filter((template) => !template.includes('{') && !/CODE_DEPLOY|^Invalid request/.test(template))
    .flatMap((template) => {
      const words = template.split(' ');
      return words.slice(7).map((_, index) => [template, words.slice(index, index + 8).join(' ')]);
    })
    .filter(([, part = '']) => templates.filter((other) => other.includes(part)).length === 1);
  for (const [message = '', part] of await fc.sample(fc.constantFrom(...parts), {
    seed: 2,
    numRuns: 40,
  })) {
    const { cause } = await explain(message);
    for (const text of [`${part}`, `It fails with "… ${part} …". Any idea?`])
      assert.equal((await explain(text)).cause, cause, text);
  }
});

test('a part keeps its values, and the result says that the rest is assumed', async () => {
  const { first, assumptions } = await explain('ink-web does not have an associated load balancer');
  assert.match(first?.title ?? '', /^The target group with targetGroupArn ink-web does not have/);
  assert.match(assumptions.join('\n'), /taken for a part of a known message/);
});

test('a harmless line has no cause, even with the words of a known message', async () => {
  for (const text of [
    'Availability Zone Rebalancing',
    'Availability Zone Rebalancing does support maximumPercent <= 200 % as deployment configuration',
    'The target group with targetGroupArn ink does have an associated load balancer',
    'The service was updated because the task definition has a new revision',
    'Make sure you have given the team permission to read the logs',
    'does not exist',
    '(service ink) has reached a steady state.',
  ])
    assert.equal((await explain(text)).first, undefined, text);
});

test('the heading of a known message states its cause', async () => {
  const messages = fc.constantFrom(...listKnownMessages());
  for (const message of await fc.sample(messages, { seed: 3, numRuns: 60 }))
    assert.doesNotMatch(
      (await explain(message)).first?.title ?? '',
      /^The resource (?:failed|could not be deleted$)/,
      message,
    );
});
