// @slow
// A value of a sound template moves into SSM or a custom resource, where `check` cannot see it.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, type TestContext, test } from 'node:test';
import { parseTemplate } from '../../../src/input/template/index.ts';
import { checkProject, createChooser, listNewCodes } from '../../support/generated-project.ts';
import { toFiles } from '../../support/guessed-stacks.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const FILE = 'templates/web-service.yml';
const SOUND = JSON.stringify(parseTemplate(readFileSync(FILE, 'utf8'), FILE).body);
const STORED = '{{resolve:ssm:/shop/value}}';
const LOOKUP = {
  Type: 'Custom::Lookup',
  Properties: { ServiceToken: 'arn:aws:lambda:us-east-1:123456789012:function:lookup' },
};
const SOURCES = [STORED, { 'Fn::GetAtt': ['Lookup', 'Value'] }];

/** The properties that move together, and whether any value of them is assumed to work. */
const MOVES: readonly (readonly [RegExp, boolean])[] = [
  [/^(Container|From|To|)Port$/, true],
  [/^(Container|)Port$/, true],
  [/^CidrBlock$/, true],
  [/^(Cpu|Memory)$/, true],
  [/^Image$/, true],
  [/^LaunchType$/, false],
  [/^AssignPublicIp$/, false],
  [/^IpProtocol$/, false],
  [/^TargetType$/, false],
  [/^NetworkMode$/, false],
];

function check(t: TestContext, names: RegExp, source: unknown, more = {}, edit = (text) => text) {
  const body = JSON.parse(edit(SOUND), (key, value) =>
    names.test(key) && typeof value !== 'object' ? source : value,
  );
  body.Resources.Lookup = LOOKUP;
  return checkProject(t, toFiles({ 'web.json': body, ...more })).result;
}

describe('a value that only the account knows gives no error', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 200) * MOVES.length)) {
    const [names, isAssumed] = MOVES[seed % MOVES.length] ?? assert.fail();
    test(`${names.source} (SEED=${seed})`, (t) => {
      for (const source of new Set([STORED, createChooser(seed).one(SOURCES)])) {
        const { verdict } = check(t, names, source);
        assert.ok(verdict === 'stable' || (!isAssumed && verdict === 'undetermined'), verdict);
      }
    });
  }

  test('a fault beside it is still an error', (t) => {
    const close = (text: string) => text.replace('"ENABLED"', '"DISABLED"');
    const result = check(t, /^(Container|)Port$/, STORED, {}, close);
    assert.deepEqual([result.verdict, listNewCodes(result)[0]], ['failed', 'TASK-CANNOT-REACH']);
  });

  test('a security group that opens no port blocks with any port', (t) => {
    const close = (text: string) => {
      const body = JSON.parse(text);
      body.Resources.TaskSecurityGroup.Properties.SecurityGroupIngress = [];
      return JSON.stringify(body);
    };
    for (const source of SOURCES) {
      const { verdict, diagnosis } = check(t, /^(Container|)Port$/, source, {}, close);
      assert.equal(verdict, source === STORED ? 'failed' : 'undetermined');
      assert.doesNotMatch(JSON.stringify(diagnosis), /NaN/);
    }
  });

  test('a parameter that is missing, or has a wrong value, is an error', (t) => {
    for (const world of ['{ missing: { ssm: [/shop/value] } }', '{ ssm: { /shop/value: EC2 } }']) {
      const files = { 'overcast-cfn.yml': 'scenario: facts.yml', 'facts.yml': `world: ${world}` };
      assert.match(check(t, /^LaunchType$/, STORED, files).verdict, /^(failed|invalid)$/, world);
    }
  });
});
