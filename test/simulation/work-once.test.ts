import assert from 'node:assert/strict';
import { test } from 'node:test';
import { writeProjectWithHistory } from '../../scripts/bench/projects.ts';
import { nextInt, seedRandom } from '../../src/base/common/index.ts';
import { runWithReuse } from '../../src/base/host/index.ts';
import { compileOnce } from '../../src/deploy/planning/compile-once.ts';
import { compile } from '../../src/input/language/index.ts';
import { parseTemplate } from '../../src/input/template/index.ts';
import { createTempDir, listLastOperations, overcast } from '../support/command.ts';
import { listSeeds } from '../support/seeds.ts';
import { INPUTS, LOOKUPS } from '../unit/input/language/compiled.ts';

const TEMPLATE = `
Parameters:
  Stage: { Type: String }
  Owner: { Type: 'AWS::SSM::Parameter::Value<String>', Default: /owner }
Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties: { TopicName: !Sub '\${Stage}-\${Owner}', DisplayName: !ImportValue title }
`;

test('a template is compiled once for each set of values, with the result of a new compilation', async () => {
  const template = parseTemplate(TEMPLATE, 'topic.yml');
  for (const seed of listSeeds(10))
    await runWithReuse(async () => {
      const random = seedRandom(`compile ${seed}`);
      const [requests, results] = [new Set(), new Set()];
      for (let step = 0; step < 20; step++) {
        const [Stage, value, title] = [0, 1, 2].map(() => 'ab'[nextInt(random, 2)]);
        const inputs = { ...INPUTS, parameters: { Stage } };
        const lookups = {
          ...LOOKUPS,
          ssmParameter: () => ({ type: 'String', value }),
          exportValue: () => title,
        };
        const result = compileOnce(template, inputs, lookups);
        assert.deepEqual(result.model, compile(template, inputs, lookups).model, `SEED=${seed}`);
        requests.add(Stage + value + title);
        results.add(result);
      }
      assert.equal(results.size, requests.size, `SEED=${seed}`);
    });
});

test('the trials of a blocked change share the replay of a faulty base', (t) => {
  const root = createTempDir(t);
  writeProjectWithHistory(root);
  const { code, stdout } = overcast(['check', '--base', 'HEAD', '--only-new'], root);
  assert.equal(code, 1, stdout);
  const operations = listLastOperations();
  assert.deepEqual([...new Set(operations)].sort(), ['shared', 'web1', 'web8']);
  // A replay for each trial would take over 400.
  assert.ok(operations.length <= 180, `${operations.length} operations`);
  assert.equal(stdout.match(/^error\[/gm)?.length, 1, stdout);
});
