// Law: the stack that a command changes is the one that it names first. It changes no second stack,
// and says before its first event if the stack came from another file or shares its name.

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { overcast } from '../support/command.ts';
import { createChooser } from '../support/generated-project.ts';
import { writeProjectFolder } from '../support/project-folder.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';

const toTemplate = (ids, marker) =>
  `Parameters: { Size: { Type: Number, Default: 30 } }\nResources:\n${ids
    .map(
      (id) =>
        `  ${id}: { Type: AWS::SQS::Queue, Properties: { VisibilityTimeout: !Ref Size, DelaySeconds: ${marker} } }\n`,
    )
    .join('')}`;

const RESOURCES = {
  'orders/template.yml': ['Orders', 'Returns', 'Shared'],
  'next/template.yml': ['Orders', 'Returns', 'Refunds'],
  'billing/template.yml': ['Invoices', 'Payments', 'Shared'],
};
const CONFIG = `stacks: { shop: { template: orders/template.yml } }
environments:
  eu: { region: eu-west-1 }
  large: { parameters: { Size: 60 } }
`;

function readStacks(directory) {
  const file = join(directory, '.overcast-cfn/world.json');
  const saved = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  const { stacks = {} } = (saved.world ?? saved).engine ?? {};
  return new Map(
    Object.values(stacks)
      .filter(({ deletedAtMs }) => deletedAtMs === null)
      .map(({ stackName, place, operations }) => [
        `${stackName} ${place.region}`,
        { operations: operations.length },
      ]),
  );
}

for (const seed of listSeeds(Math.ceil(SEEDS / 5)))
  test(`a command changes only the stack that it names first (SEED=${seed})`, (t) => {
    const { one } = createChooser(seed);
    const directory = writeProjectFolder(t, {
      ...Object.fromEntries(
        Object.entries(RESOURCES).map(([file, ids], index) => [file, toTemplate(ids, index)]),
      ),
      'overcast-cfn.yml': CONFIG,
    });
    const paths = Object.fromEntries(Object.keys(RESOURCES).map((file) => [file, file]));
    const sources = new Map();
    const history = [];
    const run = (argv, file) => {
      history.push(argv.join(' '));
      const before = readStacks(directory);
      const { code, stderr } = overcast(argv, directory);
      const after = readStacks(directory);
      const context = `${history.join('\n')}\n${stderr}`;
      const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
        (key) => before.get(key)?.operations !== after.get(key)?.operations,
      );
      assert.ok(changed.length <= (code === 2 ? 0 : 1), context);
      const [key] = changed;
      if (key === undefined) return { code, stderr, context };
      const [name, region] = key.split(' ');
      const [preface, firstEvent] = stderr.split(/^\d\d:\d\d/m);
      assert.match(firstEvent, RegExp(`_IN_PROGRESS +${name} `), context);
      const [, named = name, where] = /uses stack (\S+) in ([\w-]+)/.exec(preface) ?? [];
      assert.equal(named, name, context);
      const isShared = [...before.keys()].some(
        (other) => other !== key && other.startsWith(`${name} `),
      );
      if (isShared || where) assert.equal(where, region, context);
      if (isShared && !after.has(key)) assert.match(preface, / remains\./, context);
      const source = sources.get(key);
      if (file && before.has(key) && source.file !== file) {
        assert.match(preface, /was deployed from .*The update is from/, context);
        const isAccident =
          existsSync(join(directory, source.path)) &&
          name === 'template' &&
          !argv.includes('--stack-name');
        assert.ok(!isAccident, context);
      }
      sources.set(key, { file, path: paths[file] });
      return { code, stderr, context };
    };
    for (let step = 0; step < 8; step++) {
      const file = one(Object.keys(RESOURCES));
      const place = one([[], [], ['--region', one(['us-east-1', 'eu-west-1', 'us-west-2'])]]);
      const action = one(['deploy', 'deploy', 'deploy', 'select', 'delete', 'move']);
      if (action === 'delete') run(['delete', one(['template', 'shop']), ...place]);
      else if (action === 'select') {
        const option = one([
          ['--config', 'overcast-cfn.yml'],
          ['--environment', one(['eu', 'large'])],
        ]);
        run(['deploy', 'orders/template.yml', ...option], 'orders/template.yml');
      } else if (action === 'move' && file !== 'orders/template.yml') {
        const moved = `moved-${step}/template.yml`;
        mkdirSync(dirname(join(directory, moved)));
        renameSync(join(directory, paths[file]), join(directory, moved));
        paths[file] = moved;
      } else {
        const { code, stderr, context } = run(['deploy', paths[file], ...place], file);
        if (code === 0) continue;
        const commands = [...stderr.matchAll(/run: .*? (deploy .*)/g)].map(([, line]) => line);
        assert.equal(commands.length, 2, context);
        const followed = run(one(commands).split(' '), file);
        assert.equal(followed.code, 0, followed.context);
      }
    }
  });
