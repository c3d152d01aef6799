import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { deployFargateStack } from '../../support/fargate-stack.ts';

const REGISTRY = '123456789012.dkr.ecr.us-east-1.amazonaws.com';
const ExecutionRoleArn = 'arn:aws:iam::123456789012:role/execution';

const ROWS: readonly (readonly [string, JsonObject, string, RegExp])[] = [
  [
    '1.201: an empty working directory',
    { WorkingDirectory: '' },
    'failed',
    /^error ECS-REQUEST Task workingDirectory/,
  ],
  [
    '1.203: an image that is only a digest',
    { Image: `@sha256:${'c'.repeat(64)}` },
    'failed',
    /^error ECS-REQUEST Task .*only a digest/,
  ],
  ['6.140: an empty digest', { Image: 'shop/web@sha256:' }, 'would-hang', /The digest is empty/],
  [
    '6.140: a registry without a repository',
    { Image: REGISTRY },
    'would-hang',
    /Add the repository/,
  ],
  [
    '6.140: a registry without a region',
    { Image: `${REGISTRY.replace('us-east-1', '')}/web` },
    'would-hang',
    /invalid image reference/,
  ],
  [
    '1.204: an empty secret reference',
    { Secrets: [{ Name: 'KEY', ValueFrom: '' }] },
    'would-hang',
    /^error TASK-LACKS \w+ ValueFrom is empty for KEY/,
  ],
  [
    '1.204: empty registry credentials',
    { RepositoryCredentials: { CredentialsParameter: '' } },
    'stable',
    /^warning MAY-BE-REJECTED Task CredentialsParameter is empty/,
  ],
  [
    '1.200: an unknown ulimit',
    { Ulimits: [{ Name: 'NOFILE', SoftLimit: 1, HardLimit: 1 }] },
    'failed',
    /^error \S+ Task .*Did you mean "nofile"/,
  ],
];

for (const [title, container, expected, finding] of ROWS) {
  test(`${title} gives the verdict ${expected}`, async (t) => {
    const { verdict, findings } = await deployFargateStack(t, {
      container,
      task: { ExecutionRoleArn },
    });
    assert.equal(verdict, expected);
    assert.match(findings, finding);
  });
}

test('1.201: --invent keeps the empty default of a working directory', async (t) => {
  const { verdict } = await deployFargateStack(t, {
    sections: { Parameters: { Folder: { Type: 'String', Default: '' } } },
    container: { WorkingDirectory: { Ref: 'Folder' } },
  });
  assert.equal(verdict, 'failed');
});
