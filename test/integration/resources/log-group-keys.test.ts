import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSession, deployText } from '../../support/world.ts';

// An update validates a log group's key only if the key changes.

const template = (key: string, group: string) => `
Resources:
  Key:
    Type: AWS::KMS::Key
    Properties:
      ${key}
      KeyPolicy:
        Statement:
          - { Effect: Allow, Principal: { AWS: '000000000000', Service: logs.us-east-1.amazonaws.com }, Action: 'kms:*', Resource: '*' }
  Log:
    Type: AWS::Logs::LogGroup
    DependsOn: Key
    Properties: { LogGroupName: web, ${group} }
`;

const updates = [
  { what: 'that drops its disabled key', group: 'RetentionInDays: 7' },
  { what: 'that keeps its disabled key', group: 'RetentionInDays: 7, KmsKeyId: !GetAtt Key.Arn' },
];

for (const { what, group } of updates) {
  test(`a log group ${what} is updated`, async () => {
    const session = createSession();
    const before = template('Enabled: true', 'KmsKeyId: !GetAtt Key.Arn');
    assert.equal((await deployText(session, before)).result.status, 'CREATE_COMPLETE');
    const { result } = await deployText(session, template('Enabled: false', group));
    assert.equal(result.status, 'UPDATE_COMPLETE', result.failure?.reason);
  });
}

test('adding a disabled key to a log group fails', async () => {
  const session = createSession();
  await deployText(session, template('Enabled: true', 'RetentionInDays: 7'));
  const given = template('Enabled: false', 'KmsKeyId: !GetAtt Key.Arn');
  const { result } = await deployText(session, given);
  assert.match(result.failure?.reason ?? '', /KMS key is marked as disabled/);
});
