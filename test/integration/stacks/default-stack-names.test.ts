import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { validate } from '../../../src/features/index.ts';

const TEMPLATE = `Resources:
  Role:
    Type: AWS::IAM::Role
    Properties:
      RoleName: !Sub '\${AWS::StackName}-that-lets-tasks-read-their-queue'
      AssumeRolePolicyDocument:
        Statement: { Effect: Allow, Action: 'sts:AssumeRole', Principal: { AWS: '*' } }
`;
const FILE_NAME = 'environment-with-everything-in-it';

test('a resource name is not rejected for length if the stack name comes from the file name', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'overcast-'));
  try {
    const target = join(folder, `${FILE_NAME}.yml`);
    writeFileSync(target, TEMPLATE);
    const request = { target, stateDir: folder, capabilities: ['CAPABILITY_NAMED_IAM'] };
    const derived = await validate(request);
    assert.equal(derived.result.verdict, 'stable');
    const explicit = await validate({ ...request, stackName: FILE_NAME });
    assert.equal(explicit.result.verdict, 'failed');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
