import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  describeCoverage,
  describeNextStep,
  foldRepeats,
} from '../../../../src/output/render/proof-text.ts';
import { setEnvironment } from '../../../support/environment.ts';

test('the same sentence for five images folds into one line', () => {
  const images = ['a', 'b', 'c', 'd', 'e'].map((name) => `Image ${name} starts and keeps running`);
  assert.deepEqual(foldRepeats([...images, 'Role r exists', 'Subnet s exists']), [
    'Image a starts and keeps running; likewise b, c, d and 1 more',
    'Role r exists',
    'Subnet s exists',
  ]);
});

test('a next step without a command shows its options, quoted', (t) => {
  setEnvironment(t, { OVERCAST_CFN_SHELL: 'posix' });
  assert.deepEqual(describeNextStep({ purpose: 'infer', options: ['--dockerfile', 'a=my dir'] }), {
    lead: 'To infer, add these options:',
    code: "--dockerfile 'a=my dir'",
  });
});

test('the start and the health of containers are one question, unless a run has other limits for each', () => {
  const describe = (start: string, reason: string) =>
    describeCoverage({
      assumptionKinds: {},
      areas: [
        { area: 'requests', status: 'checked', reasons: [] },
        { area: 'container-start', status: 'partial', reasons: [start] },
        { area: 'health', status: 'unchecked', reasons: [reason] },
      ],
    }).unchecked;
  assert.deepEqual(describe('inferred from a Dockerfile', 'containers not run'), [
    'whether the containers start and stay healthy (containers not run)',
  ]);
  assert.deepEqual(describe('placeholder image', 'no health check'), [
    'whether all containers start (placeholder image)',
    'whether the containers stay healthy (no health check)',
  ]);
});
