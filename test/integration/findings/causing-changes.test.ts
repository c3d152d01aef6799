import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deploy } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';

/** Deploys the templates to one stack in order and returns the last result. */
async function deployInOrder(t: TestContext, texts: readonly string[], scenario = '{}') {
  const folder = createTempDir(t);
  const target = join(folder, 'web.yml');
  const scenarioFile = join(folder, 'scenario.yml');
  writeFileSync(scenarioFile, scenario);
  const common = { target, scenario: scenarioFile, stateDir: join(folder, 'state') };
  const results = [];
  for (const resources of texts) {
    writeFileSync(target, `Resources:${resources}`);
    results.push((await deploy({ ...common, predict: false })).result);
  }
  const last = results.at(-1);
  assert(last !== undefined);
  return { result: last, status: last.stacks[0]?.status };
}

const queue = (id: string, more = '') => `
  ${id}: { Type: AWS::SQS::Queue, Properties: { QueueName: jobs${more} } }`;
const subnet = (vpc: string) => `
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: ${vpc} } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }`;

const rows: readonly { what: string; texts: readonly string[]; expected: RegExp }[] = [
  {
    what: 'a changed logical ID',
    texts: [queue('Jobs'), queue('Orders')],
    expected: /^This update removes Jobs, but only after creating Orders$/,
  },
  {
    what: 'a property that causes a cascading replacement',
    texts: [subnet('10.0.0.0/16'), subnet('10.1.0.0/16')],
    expected:
      /^Changing CidrBlock replaces Vpc and therefore Attachment; the old resource remains until/,
  },
];

for (const { what, texts, expected } of rows) {
  test(`R19: the evidence names ${what}`, async (t) => {
    const { result, status } = await deployInOrder(t, texts);
    assert.equal(status, 'UPDATE_ROLLBACK_COMPLETE');
    const lines = result.diagnosis.flatMap(({ evidence }) =>
      evidence.filter(({ source }) => source === 'template').map(({ text }) => text),
    );
    assert(
      lines.some((text) => expected.test(text)),
      JSON.stringify(result.diagnosis, null, 2),
    );
  });
}

test('L39: a rollback failure explains how to continue', async (t) => {
  const custom = (size: number) => `
  Seed: { Type: Custom::Seed, Properties: { ServiceToken: arn:aws:lambda:us-east-1:000000000000:function:seed, Size: ${size} } }`;
  const scenario = 'world: { functions: { seed: { responds: { Update: failed } } } }';
  const { result, status } = await deployInOrder(t, [custom(1), custom(2)], scenario);
  assert.equal(status, 'UPDATE_ROLLBACK_FAILED');
  const rollback = result.diagnosis.find(({ title }) => title.startsWith('Rollback failed: '));
  assert.match(rollback?.hint ?? '', /continue-rollback\. .* --resources-to-skip Seed\./);
});
