// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { checkProject, createChooser } from '../../support/generated-project.ts';
import {
  CLUSTER_STACK,
  createImporter,
  toFiles,
  VALUE,
  withModes,
} from '../../support/guessed-stacks.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const STACKS: readonly (readonly [verdict: string, template: object])[] = [
  ['stable', createImporter({})],
  ['stable', withModes('bridge', 'awsvpc')],
  ['stable', withModes('bridge', 'host', 'none', 'awsvpc')],
  ['stable', createImporter({ AllowedValues: ['128', '64', '256'] }, { task: { Cpu: VALUE } })],
  [
    'stable',
    createImporter({}, { service: { TaskDefinition: { 'Fn::Join': [':', ['job', VALUE]] } } }),
  ],
  [
    'stable',
    {
      ...createImporter(
        { AllowedValues: ['a', 'b'] },
        { task: { Cpu: { 'Fn::FindInMap': ['Sizes', VALUE, 'Cpu'] } } },
      ),
      Mappings: { Sizes: { b: { Cpu: '256' } } },
    },
  ],
  ['undetermined', createImporter({ AllowedPattern: '[a-z]+' }, { task: { Cpu: VALUE } })],
  ['failed', withModes('bridge', 'host')],
  ['failed', createImporter({}, { task: { Cpu: '300', Family: VALUE } })],
  ['invalid', createImporter({}, { task: { Cpu: { Ref: 'Missing' } } })],
];

/** Some names start with another, as those of nested stacks do. */
const NAMES = ['api', 'api-jobs', 'api-jobs-late', 'mail', 'web', 'web-admin'];

describe('an invented value never decides a failure, whatever other stacks there are', () => {
  for (const seed of listSeeds(SEEDS / 10)) {
    test(`SEED=${seed}`, (t) => {
      const { one, some } = createChooser(seed);
      const stacks = some(NAMES, one([1, 2, 4, 6])).map((name) => [name, ...one(STACKS)] as const);
      const templates = Object.fromEntries(stacks.map(([name, , body]) => [`${name}.json`, body]));
      const { result } = checkProject(t, toFiles({ 'cluster.json': CLUSTER_STACK, ...templates }));
      const verdicts = new Map(result.stacks.map(({ stackName, verdict }) => [stackName, verdict]));
      assert.deepEqual(
        stacks.map(([name]) => `${name} ${verdicts.get(name)}`),
        stacks.map(([name, verdict]) => `${name} ${verdict}`),
      );
    });
  }
});
