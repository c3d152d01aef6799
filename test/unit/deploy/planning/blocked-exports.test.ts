import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy, diff } from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';

const shop = (properties: string, name = 'topic') => `
Resources: { Topic: { Type: AWS::SNS::Topic, Properties: { ${properties} } } }
Outputs: { Topic: { Value: !Ref Topic, Export: { Name: ${name} } } }
`;
const WEB = `
Resources: { Queue: { Type: AWS::SQS::Queue, Properties: { QueueName: !Select [5, !Split [':', !ImportValue topic]] } } }
`;
const CHANGES: readonly (readonly [string, template: string, expected: RegExp | undefined])[] = [
  ['its resource is replaced', shop('TopicName: b'), /Cannot update export topic .* by web\.$/],
  [
    'it has the name of a new resource',
    shop('TopicName: a')
      .replace('} }\n', '}, Other: { Type: AWS::SNS::Topic } }\n')
      .replace('!Ref Topic', "!Join [',', [!Ref Topic, !Ref Other]]"),
    /Cannot update export topic .* by web\.$/,
  ],
  ['it goes', shop('TopicName: a', 'other'), /Cannot delete export topic .* by web\.$/],
  ['its resource changes in place', shop('TopicName: a, DisplayName: b'), undefined],
];

test('C12: diff predicts that an update fails if it changes an export that is in use', async (t) => {
  const folder = createTempDir(t);
  const stateDir = join(folder, 'state');
  const fileOf = (name: string, text: string) => {
    const file = join(folder, `${name}.yml`);
    writeFileSync(file, text);
    return file;
  };
  await deploy({ target: fileOf('shop', shop('TopicName: a')), stateDir, predict: false });
  await deploy({ target: fileOf('web', WEB), stateDir, predict: false });
  for (const [name, template, expected] of CHANGES) {
    const notes: string[] = [];
    const note = (text: string) => notes.push(text);
    await diff({ target: fileOf('shop', template), stateDir, note });
    const [why] = notes.filter((text) => text.startsWith('error: The update will fail: '));
    if (expected === undefined) assert.equal(why, undefined, name);
    else assert.match(why ?? '', expected, name);
  }
});
