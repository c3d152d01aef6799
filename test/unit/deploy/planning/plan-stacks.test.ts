import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectNoEchoValues } from '../../../../src/deploy/planning/plan-stacks.ts';
import type { StackTarget } from '../../../../src/deploy/targets/targets.ts';
import { stripDigest } from '../../../../src/input/language/index.ts';
import { createStackTarget, createTestDeployContext } from '../../../support/deploy-context.ts';
import { createSession } from '../../../support/world.ts';

const PIN = `
Parameters: { Pin: { Type: String, NoEcho: true, Default: '0000' } }
Resources: { Topic: { Type: AWS::SNS::Topic, Properties: { TopicName: !Ref Pin } } }
Outputs: { Topic: { Value: !Ref Topic, Export: { Name: topic } } }
`;
const IMPORTS = `
Parameters: { Pin: { Type: String, NoEcho: true } }
Resources: { Topic: { Type: AWS::SNS::Topic, Properties: { TopicName: !ImportValue topic } } }
`;
const BROKEN = 'Resources: { Topic: { Type: No::Such::Type } }';

const rows: readonly { what: string; targets: readonly StackTarget[]; expected: object }[] = [
  {
    what: 'a value',
    targets: [createStackTarget('web', PIN, { Pin: '1234' })],
    expected: { 'web/Pin': '1234' },
  },
  {
    what: "the template's default",
    targets: [createStackTarget('web', PIN)],
    expected: { 'web/Pin': '0000' },
  },
  {
    what: 'a stack that imports a pending export',
    targets: [createStackTarget('web', PIN), createStackTarget('api', IMPORTS, { Pin: '1234' })],
    expected: { 'web/Pin': '0000', 'api/Pin': '1234' },
  },
  {
    what: 'a stack deployed with an invalid template',
    targets: [createStackTarget('bad', BROKEN), createStackTarget('web', PIN)],
    expected: { 'web/Pin': '0000' },
  },
];

for (const { what, targets, expected } of rows) {
  test(`collects NoEcho values before planning: ${what}`, () => {
    const deploying = createTestDeployContext(createSession());
    collectNoEchoValues(deploying, targets);
    const known = Object.entries(deploying.known.hidden);
    assert.deepEqual(
      Object.fromEntries(known.map(([name, value]) => [stripDigest(name), value])),
      expected,
    );
  });
}
