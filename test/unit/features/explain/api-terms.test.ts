import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Finding, FixCandidate } from '../../../../src/base/findings/index.ts';
import { toApiTerms } from '../../../../src/features/explain/api-terms.ts';

const service = { serviceName: 'web', healthCheckGracePeriodSeconds: 120, desiredCount: 2 };
const set = (property: string, value: number): FixCandidate => ({
  summary: '',
  edits: [{ path: ['Resources', 'web', 'Properties', property], value }],
});

function restate(hint: string, remedies: FixCandidate[] = [], hasEnded = false) {
  const finding = { title: '', evidence: [], hint, remedies } as unknown as Finding;
  return toApiTerms(finding, { service, definition: undefined, hasEnded }).hint;
}

describe('advice for a service without a stack', () => {
  it('suggests only a grace period that is longer than the current one', () => {
    const remedies = [60, 120, 300].map((value) => set('HealthCheckGracePeriodSeconds', value));
    assert.equal(
      restate('Raise HealthCheckGracePeriodSeconds.', remedies),
      'Raise healthCheckGracePeriodSeconds. Suggested fix, not verified: set healthCheckGracePeriodSeconds to 300 on the service.',
    );
  });

  it('never suggests fewer tasks', () => {
    assert.equal(restate('Push the image.', [set('DesiredCount', 0)]), 'Push the image.');
  });

  it('keeps the names of the load balancer API, and names in paths', () => {
    const hint = 'Set HealthCheckPath of Memory-api to /Command.';
    assert.equal(restate(hint), hint);
  });

  it('promises no further attempt after the deployment has ended', () => {
    const hint = 'Create it now, and ECS will use it on the next attempt.';
    assert.deepEqual([restate(hint), restate(hint, [], true)], [hint, 'Create it now.']);
  });
});
