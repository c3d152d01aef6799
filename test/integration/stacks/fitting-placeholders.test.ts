// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Fn::Sub uses this syntax
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createStackFolder, summarizeResult } from '../../support/stack-folder.ts';

const TEXT = { Type: 'String' };
const VALUE = { Ref: 'Setting' };
const REMOTE = nest('https://templates.s3.amazonaws.com/shared/v3.yaml');

function nest(TemplateURL: string, Parameters = {}) {
  return { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL, Parameters } };
}

function queue(Properties: object) {
  return { Type: 'AWS::SQS::Queue', Properties };
}

for (const [subject, Resources, expected] of [
  ['a value that fits', { Jobs: queue({ DelaySeconds: VALUE }) }, /^30$/],
  [
    'a range and a list of values',
    {
      Jobs: queue({ MessageRetentionPeriod: VALUE }),
      Logs: { Type: 'AWS::Logs::LogGroup', Properties: { RetentionInDays: VALUE } },
    },
    /^60$/,
  ],
  [
    'the pattern and length of a name with other text',
    {
      Images: {
        Type: 'AWS::ECR::Repository',
        Properties: { RepositoryName: { 'Fn::Sub': `${'a'.repeat(250)}/\${Setting}` } },
      },
    },
    /^[a-z]{1,5}$/,
  ],
  [
    'two items of one list',
    {
      Jobs: queue({
        MessageRetentionPeriod: { 'Fn::Select': [0, { 'Fn::Split': [',', VALUE] }] },
        SqsManagedSseEnabled: { 'Fn::Select': [1, { 'Fn::Split': [',', VALUE] }] },
      }),
    },
    /^60,false$/,
  ],
] as const) {
  test(`a placeholder satisfies all its uses: ${subject}`, async (t) => {
    const template = { Parameters: { Setting: TEXT }, Resources };
    const { verdict, inventions } = await createStackFolder(t).validate(template, { invent: true });
    assert.match(inventions[0]?.value ?? '', expected);
    assert.equal(verdict, 'stable');
  });
}

for (const [subject, Items, expected] of [
  [
    'the output of a sibling has any number of items',
    { 'Fn::GetAtt': ['Network', 'Outputs.Ids'] },
    'stable',
  ],
  ['a literal has only its own items', 'one', 'failed'],
] as const) {
  test(`before a nested stack is deployed, ${subject}`, async (t) => {
    const folder = createStackFolder(t);
    folder.write('network.json', {
      Resources: { Jobs: queue({}) },
      Outputs: { Ids: { Value: 'one,two' } },
    });
    folder.write('child.json', {
      Parameters: { Items: { Type: 'CommaDelimitedList' } },
      Resources: { Jobs: queue({ QueueName: { 'Fn::Select': [1, { Ref: 'Items' }] } }) },
    });
    const Resources = { Network: nest('network.json'), Child: nest('child.json', { Items }) };
    assert.equal((await folder.validate({ Resources })).verdict, expected);
  });
}

test('an error that rests on the output of an unavailable template is no failure', async (t) => {
  const folder = createStackFolder(t);
  // No number is within both ranges.
  const Jobs = queue({ DelaySeconds: VALUE, MaximumMessageSize: VALUE });
  folder.write('child.json', { Parameters: { Setting: TEXT }, Resources: { Jobs } });
  const Setting = { 'Fn::GetAtt': ['Platform', 'Outputs.Setting'] };
  const result = await folder.deploy({
    Resources: { Platform: REMOTE, Child: nest('child.json', { Setting }) },
  });
  assert.equal(result.verdict, 'undetermined');
  const finding = result.diagnosis.find(({ code }) => code === 'VALUE-INVENTED');
  assert.deepEqual(
    finding?.restsOn?.map(({ kind, name }) => `${kind} ${name}`),
    ['invented Platform.Setting'],
  );
});

test('a literal error beside the output of an unavailable template remains one', async (t) => {
  const Jobs = queue({
    MaximumMessageSize: { 'Fn::GetAtt': ['Platform', 'Outputs.Size'] },
    MessageRetentionPeriod: 1,
  });
  const result = await createStackFolder(t).deploy({ Resources: { Platform: REMOTE, Jobs } });
  assert.deepEqual(summarizeResult(result).slice(0, 2), ['failed', 'error PROPERTY-VALUE']);
});
