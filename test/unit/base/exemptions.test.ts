import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { findExemption, isSuppressed, listWaivers } from '../../../src/base/findings/index.ts';

const TARGET = fc.record(
  {
    finding: fc.constantFrom('DATA-LOSS', 'NOT-CHECKED'),
    subject: fc.constantFrom('web', 'web/Service'),
    environment: fc.constantFrom('prod', 'test'),
    change: fc.constantFrom('a', 'b'),
  },
  { requiredKeys: ['finding', 'subject', 'change'] },
);

test('each form of exemption covers exactly the targets that agree with what it names', async () => {
  const property = fc.property(TARGET, TARGET, (named, target) => {
    const hasCode = named.finding === target.finding;
    const hasSubject = named.subject === target.subject;
    const metadata = { 'overcast-cfn': { ignore: [named.finding] } };
    assert.equal(isSuppressed(target.finding, [named.finding]), hasCode);
    assert.equal(isSuppressed(target.finding, [], [{ metadata }]), hasCode);
    assert.equal(
      findExemption(listWaivers({ [named.subject]: 'Agreed' }), target)?.reason,
      target.finding === 'NOT-CHECKED' && hasSubject ? 'Agreed' : undefined,
    );
    assert.equal(
      findExemption([named], target) !== undefined,
      hasCode &&
        hasSubject &&
        named.change === target.change &&
        named.environment === target.environment,
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
