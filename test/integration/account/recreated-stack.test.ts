// @slow
// Laws of the base that is recreated from a deployed stack. `SEED=3` repeats a run, and `SEEDS=50` runs more.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HEX, nextInt, nextString, seedRandom } from '../../../src/base/common/index.ts';
import { createGroup, type Item, toArn, trust, VPC } from './account-state.ts';
import { checkSetup, createSetup } from './scenarios.ts';

const { SEED, SEEDS = 2 } = process.env;
const seeds = SEED ? [Number(SEED)] : Array.from({ length: Number(SEEDS) }, (_, at) => at + 1);
const WORDS = ['–', 'é', '本番', '開発', '🚀', '?', 'web', ' '];

for (const seed of seeds) {
  test(`each resource has its real physical ID (seed ${seed})`, async (t) => {
    const random = seedRandom(String(seed));
    const hex = (length: number) => nextString(random, length, HEX);
    const name = (id: string) => `web-${id}-${hex(12)}`;
    const { account, template, ...setup } = createSetup();
    const kinds: [string, Item, string][] = [
      ['EC2::VPC', { CidrBlock: '10.1.0.0/16' }, `vpc-${hex(seed % 2 ? 17 : 8)}`],
      ['EC2::SecurityGroup', { GroupDescription: 'Web', VpcId: VPC }, `sg-${hex(17)}`],
      ['ECR::Repository', {}, `web-repository-${hex(12)}`],
      ['ECS::Cluster', {}, name('Cluster')],
      ['IAM::Role', { AssumeRolePolicyDocument: trust('ecs.amazonaws.com') }, name('Role')],
      ['Logs::LogGroup', {}, name('Logs')],
      ['SNS::Topic', {}, toArn('sns', name('Topic'))],
      ['SecretsManager::Secret', {}, toArn('secretsmanager', `secret:Key-${hex(12)}-${hex(6)}`)],
      [
        'ElasticLoadBalancingV2::TargetGroup',
        { VpcId: VPC, Port: 80, Protocol: 'HTTP' },
        toArn('elasticloadbalancing', `targetgroup/${name('Targe')}/${hex(16)}`),
      ],
    ];
    const ids: Record<string, string> = {};
    template.Outputs = {};
    for (const [index, [type, Properties, id]] of kinds.entries()) {
      template.Resources[`R${index}`] = { Type: `AWS::${type}`, Properties };
      template.Outputs[`R${index}`] = { Value: { Ref: `R${index}` } };
      ids[`R${index}`] = id;
    }
    account.logGroups.push(ids['R5'] ?? '');
    account.groups.push(createGroup(ids['R1'] ?? ''));
    account.stacks['web'] = { template: structuredClone(template), ids };
    setup.service.DesiredCount = 2;
    const { stacks } = await checkSetup(t, { account, template, ...setup });
    assert.deepEqual(stacks[0]?.outputs, ids);
  });

  test(`characters that GetTemplate loses are no change, and an edit is one (seed ${seed})`, async (t) => {
    const random = seedRandom(String(seed));
    const word = () => WORDS[nextInt(random, WORDS.length)];
    for (const isEdited of [false, true]) {
      const setup = createSetup();
      const { account, template, container } = setup;
      container.Command = [0, 1, 2].map(() => `${word()}${WORDS[nextInt(random, 5)]}${word()}`);
      const text = JSON.stringify(template, null, nextInt(random, 3));
      account.stacks['web'] = { template: text.replace(/[^\0-\x7f]/gu, '?') };
      if (isEdited) container.Command[nextInt(random, 3)] += word();
      const { stacks } = await checkSetup(t, setup);
      assert.equal(stacks[0]?.changes !== 0, isEdited);
    }
  });
}
