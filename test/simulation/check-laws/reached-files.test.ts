// @slow
// Law: a change has the same exit code, however the project reaches the changed file.
import assert from 'node:assert/strict';
import { rmSync, symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import { test } from 'node:test';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { commitProject, createRepository } from '../../integration/check/sample-repository.ts';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { listSeeds } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const createTable = (key) => ({
  Type: 'AWS::DynamoDB::Table',
  Properties: {
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: [{ AttributeName: key, AttributeType: 'S' }],
    KeySchema: [{ AttributeName: key, KeyType: 'HASH' }],
  },
});
const deploy = (options) =>
  `aws cloudformation deploy --stack-name shop --template-file root.json ${options}\n`;

/** Each names a file that has the key of a table, and writes that file. */
const USES = {
  'nested template': {
    name: (path) => ({
      Resources: {
        Data: { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: path } },
      },
    }),
    write: (key) => ({ Resources: { Orders: createTable(key) } }),
  },
  'included file': {
    name: (Location) => ({
      Resources: { 'Fn::Transform': { Name: 'AWS::Include', Parameters: { Location } } },
    }),
    write: (key) => ({ Orders: createTable(key) }),
  },
  'parameter file': {
    name: () => ({
      Parameters: { Key: { Type: 'String' } },
      Resources: { Orders: createTable({ Ref: 'Key' }) },
    }),
    script: (path) => deploy(`--parameter-overrides file://${path}`),
    write: (key) => [{ ParameterKey: 'Key', ParameterValue: key }],
  },
};

/** Each has the path in `infra`, and the directory in which the check runs. */
const ROUTES = {
  'a sibling directory': { path: '../one/part.json', cwd: 'infra' },
  'a link': { path: 'current/part.json', cwd: 'infra' },
  'a redirected link': { path: 'current/part.json', cwd: '.', redirects: true },
};
const CASES = Object.keys(USES).flatMap((use) => Object.keys(ROUTES).map((route) => [use, route]));

for (const seed of listSeeds(CASES.length * 2)) {
  const [use, route] = CASES[seed % CASES.length];
  const hasService = seed > CASES.length;
  const { name, script, write } = USES[use];
  const { path, cwd, redirects } = ROUTES[route];

  test(`SEED=${seed}: the ${use} behind ${route} is checked${hasService ? ' with a service' : ''}`, (t) => {
    const root = name(path);
    const Resources = { ...(hasService && createServiceResources()), ...root.Resources };
    const directory = writeFiles(createTempDir(t), {
      'infra/root.json': JSON.stringify({ ...root, Resources }),
      'infra/deploy.sh': `cd "$(dirname "$0")"\n${script?.(path) ?? deploy('--capabilities CAPABILITY_AUTO_EXPAND')}`,
      'one/part.json': JSON.stringify(write('id')),
      'same/part.json': JSON.stringify(write('id'), null, 2),
      'other/part.json': JSON.stringify(write('name')),
    });
    const link = join(directory, 'infra/current');
    symlinkSync('../one', link, 'dir');
    commitProject(directory);
    const codes = [
      ['same', JSON.stringify(write('id'), null, 2)],
      ['other', JSON.stringify(write('name'))],
    ].map(([folder, text]) => {
      if (redirects) {
        rmSync(link);
        symlinkSync(`../${folder}`, link, 'dir');
      } else writeFiles(directory, { 'one/part.json': text });
      return overcastJson(['check', '--base', 'HEAD', '--only-new'], join(directory, cwd)).code;
    });
    assert.deepEqual(codes, [0, 6]);
  });
}

test('an included file that Git ignores does not hide the update', (t) => {
  const create = (key, Description) => {
    const { Resources } = USES['included file'].name('made/part.json');
    const own = { ...createServiceResources(), ...Resources, Users: createTable(key) };
    return { 'root.json': JSON.stringify({ Description, Resources: own }) };
  };
  const part = JSON.stringify(USES['included file'].write('id'));
  const base = { ...create('id', 'Old'), 'made/part.json': part, '.gitignore': 'made\n' };
  const codes = ['id', 'name'].map((key) => {
    const directory = createRepository(t, base, create(key, 'New'));
    const { code, result } = overcastJson(['check', '--base', 'HEAD', '--only-new'], directory);
    assert.match(JSON.stringify(result.project.choices), /Git ignores the file/);
    return code;
  });
  assert.deepEqual(codes, [0, 6]);
  const run = (changes) =>
    overcastJson(['check', '--base', 'HEAD', '--only-new'], createRepository(t, base, changes))
      .code;
  assert.equal(run({ ...create('name', 'New'), '.gitignore': '' }), 6);
  assert.equal(run({ ...create('name', 'New'), 'made/part.json': null }), 5);
});

test('a project that is named through a link has its base', (t) => {
  const create = (key) => ({
    'root.json': JSON.stringify({
      Resources: { ...createServiceResources(), Orders: createTable(key) },
    }),
  });
  for (const [key, expected] of [
    ['id', 0],
    ['name', 6],
  ]) {
    const outside = createTempDir(t);
    const link = join(outside, 'shop');
    symlinkSync(createRepository(t, create('id'), create(key)), link, 'dir');
    const codes = [
      ['check', link],
      ['deploy', join(link, 'root.json'), '--runtime', 'simulation'],
    ].map((command) => overcastJson([...command, '--base', 'HEAD', '--only-new'], outside).code);
    assert.deepEqual(codes, [expected, expected]);
  }
});

test('a stack that includes a file from outside the repository does not pass unchecked', (t) => {
  const { name, write } = USES['included file'];
  const create = (Description) => ({
    'root.json': JSON.stringify({
      Description,
      Resources: { ...createServiceResources(), ...name('shared/part.json').Resources },
    }),
  });
  const part = { 'part.json': JSON.stringify(write('id')) };
  const codes = [false, true].map((isOutside) => {
    const directory = writeFiles(createTempDir(t), create('Old'));
    const folder = writeFiles(isOutside ? createTempDir(t) : join(directory, 'own'), part);
    symlinkSync(relative(directory, folder), join(directory, 'shared'), 'dir');
    writeFiles(commitProject(directory), create('New'));
    return overcastJson(['check', '--base', 'HEAD', '--only-new'], directory).code;
  });
  assert.deepEqual(codes, [0, 5]);
});
