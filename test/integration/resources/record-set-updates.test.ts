import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Session } from '../../../src/deploy/workspace/transaction.ts';
import { createSession, deployText, ENV_KEY } from '../../support/world.ts';

const template = (record: string) => `
Resources:
  Record: { Type: AWS::Route53::RecordSet, Properties: { TTL: 60, ${record} } }
  Host: { Type: AWS::SSM::Parameter, Properties: { Type: String, Value: !Ref Record } }
`;
const OUTPUT = 'Outputs: { Host: { Value: !GetAtt Host.Value } }';
const BROKEN =
  '  Broken: { Type: AWS::SQS::Queue, DependsOn: Host, Properties: { QueueNme: a } }\n';
const PLAIN = 'HostedZoneId: Z1, Name: a.example.com, Type: A, ResourceRecords: [192.0.2.1]';

function records({ world }: Session): readonly string[] {
  return Object.keys(world.accounts[ENV_KEY]?.other.resources['AWS::Route53::RecordSet'] ?? {});
}

const rows: readonly [what: string, record: string, identifier: string][] = [
  ['name', PLAIN.replace('a.example', 'b.example'), 'b.example.com|Z1|A'],
  [
    'type',
    'HostedZoneId: Z1, Name: a.example.com, Type: CNAME, ResourceRecords: [example.org]',
    'a.example.com|Z1|CNAME',
  ],
  // The replacement has the same physical ID.
  ['zone', PLAIN.replace('Z1', 'Z2'), 'a.example.com|Z2|A'],
  ['set', `${PLAIN}, SetIdentifier: blue, Weight: 1`, 'a.example.com|Z1|A|blue'],
];

for (const [what, record, identifier] of rows) {
  test(`changing the ${what} of a record updates its identifier and can be reverted`, async () => {
    const session = createSession();
    await deployText(session, template(PLAIN) + OUTPUT);
    const { result } = await deployText(session, template(record) + OUTPUT);
    assert.deepEqual(records(session), [identifier]);
    assert.equal(result.outputs['Host'], identifier.split('|')[0]);
    const { stack } = await deployText(session, template(PLAIN) + OUTPUT);
    assert.equal(stack.status, 'UPDATE_COMPLETE');
    assert.deepEqual(records(session), ['a.example.com|Z1|A']);
  });

  test(`L37: a rollback restores the ${what} of a record`, async () => {
    const session = createSession();
    await deployText(session, template(PLAIN));
    const { stack } = await deployText(session, template(record) + BROKEN);
    assert.equal(stack.status, 'UPDATE_ROLLBACK_COMPLETE');
    assert.equal(Object.values(stack.resources)[0]?.physicalId, 'a.example.com');
    assert.deepEqual(records(session), ['a.example.com|Z1|A']);
  });
}
