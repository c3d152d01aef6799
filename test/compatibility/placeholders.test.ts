import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { writeFiles } from '../integration/check/sample-project.ts';
import { createTempDir, overcast, overcastJson } from '../support/command.ts';

const TEMPLATE = `Parameters: { QueueLabel: { Type: String } }
Resources:
  Queue:
    Type: AWS::SQS::Queue
    Properties:
      QueueName: !Ref QueueLabel
      Tags: [{ Key: owner, Value: !ImportValue OwningTeam }]
`;

test('an unchanged stack keeps the placeholders that another release generated', (t) => {
  const directory = writeFiles(createTempDir(t), { 'queue.yml': TEMPLATE });
  const args = ['queue.yml', '--invent'];
  assert.equal(overcast(['deploy', ...args], directory).code, 0);
  const file = join(directory, '.overcast-cfn/world.json');
  const state = readFileSync(file, 'utf8').replace(/queue-label|owning-team/g, '$&-old');
  assert.match(state, /queue-label-old.*owning-team-old/);
  writeFileSync(file, state);
  assert.equal(overcast(['diff', ...args, '--fail'], directory).code, 0);
  assert.equal(
    overcastJson(['deploy', ...args], directory).result.stacks[0]?.status,
    'CREATE_COMPLETE',
  );
  const given = ['--parameter-overrides', 'QueueLabel=orders'];
  assert.equal(overcast(['diff', ...args, '--fail', ...given], directory).code, 1);
});
