// Law: the name of an output, a condition, a mapping or a resource is no secret, and makes nothing secret.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextInt, seedRandom } from '../../../src/base/common/index.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createStackFolder } from '../../support/stack-folder.ts';

const NAMES = ['ApiKey', 'GetPassword', 'DbSecret', 'V2Token', 'AccessKey'];
const TEXTS = ['k3x9a7b2c1', 'aws ssm get-parameter --name /shop/v2', 'https://example.com/v2'];
const [CONDITION, MAPPING, RESOURCE] = ['IsRegion1', 'Logins2', 'Login3F2A'];
const PASSWORD = 'Hx7-kq29Zp';

/** Expressions that give the text. */
const FORMS: ((text: string) => unknown)[] = [
  (text) => text,
  (text) => ({ 'Fn::Sub': text }),
  (text) => ({ 'Fn::Join': ['', [text, '']] }),
  (text) => ({ 'Fn::If': [CONDITION, text, { Ref: 'AWS::NoValue' }] }),
  (text) => ({ 'Fn::If': [CONDITION, { 'Fn::If': [CONDITION, text, ''] }, ''] }),
];

for (const seed of listSeeds(SEEDS / 20)) {
  test(`outputs are masked only for the secrets that they hold (SEED=${seed})`, async (t) => {
    const random = seedRandom(`names ${seed}`);
    const pick = <T>(items: readonly T[]) => items[nextInt(random, items.length)] as T;
    const [name, text] = [pick(NAMES), pick(TEXTS)];
    const names = [CONDITION, MAPPING, RESOURCE];
    const { stacks } = await createStackFolder(t).deploy({
      Conditions: { [CONDITION]: { 'Fn::Equals': ['a', 'a'] } },
      Mappings: { [MAPPING]: { prod: { Secret: pick(names) } } },
      Resources: {
        [RESOURCE]: {
          Type: 'AWS::SecretsManager::Secret',
          Properties: { SecretString: pick(FORMS)(PASSWORD) },
        },
      },
      Outputs: {
        [name]: { Value: pick(FORMS)(text) },
        Names: { Value: names.join(' ') },
        Known: { Value: pick(FORMS)(PASSWORD) },
        Labeled: { Value: pick(FORMS)('redis://app:w4Qm-81x@cache') },
        Variable: { Value: { 'Fn::Sub': [`app \${Password}`, { Password: 'r5Tn-62y' }] } },
      },
    });
    assert.deepEqual(stacks[0]?.outputs, {
      [name]: text,
      Names: names.join(' '),
      Known: '****',
      Labeled: 'redis://app:****@cache',
      Variable: 'app ****',
    });
  });
}

test('a line that chooses a password with an undefined condition is shown, unless it has the password', async (t) => {
  for (const value of ['!Ref AWS::NoValue', PASSWORD]) {
    const line = `      SecretString: !If [${CONDITION}, ${value}, !Ref AWS::NoValue]`;
    const { diagnosis } = await createStackFolder(t).validate(
      `Resources:\n  Login:\n    Type: AWS::SecretsManager::Secret\n    Properties:\n${line}\n`,
    );
    const shown = JSON.stringify(diagnosis);
    assert.deepEqual(
      [CONDITION, line, PASSWORD].map((one) => shown.includes(one)),
      [true, value !== PASSWORD, false],
    );
  }
});
