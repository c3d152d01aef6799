// @slow
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { check } from '../../../src/features/index.ts';
import { matchers } from '../../../src/testing/matchers.ts';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { add, GATE, NO_POLICY, RESTART, set, writeService } from './logged-service.ts';
import { writeFiles } from './sample-project.ts';
import { createRepository } from './sample-repository.ts';

const OUTSIDE = set('Service', { TaskDefinition: 'shop:7' });
const DEPLOY = ['deploy', 'web.json', '--runtime', 'simulation'];

function run(argv: readonly string[], directory: string) {
  const { code, stdout, stderr } = overcast(argv, directory);
  const last = stdout.split('\n').findLast((line) => /^\S/.test(line));
  return { end: `${code} ${last?.split('  ')[0]}`, text: (stdout + stderr).replace(/\s+/g, ' ') };
}

for (const command of [['check'], [...DEPLOY, '--ephemeral', '--config', 'overcast-cfn.yml']]) {
  test(`${command[0]} --strict fails on an unseen task definition, until it is given or waived`, (t) => {
    const directory = writeFiles(createTempDir(t), { 'web.json': writeService(OUTSIDE) });
    const runWith = (settings: string, ...options: string[]) =>
      run([...command, ...options], writeFiles(directory, { 'overcast-cfn.yml': settings }));
    assert.equal(runWith('{}').end, '0 NOT CHECKED (verdict STABLE)');
    const { end, text } = runWith('waivers: { api: Another stack }', '--strict');
    assert.equal(end, '5 NOT CHECKED');
    assert.match(text, /task definition of Service is outside the project.*taskDefinitions/);
    const waiver = /waivers: \{.*?\}/.exec(text)?.[0] ?? '';
    const waived = runWith(waiver.replace('<reason>', 'Another team owns it'), '--strict');
    assert.equal(waived.end, '0 NOT CHECKED (verdict STABLE)');
    assert.match(waived.text, /waived: Another team owns it/);
    assert.match(runWith(waiver.replace('<reason>', '" "'), '--strict').end, /^2 /);

    const definition = {
      family: 'shop',
      networkMode: 'awsvpc',
      requiresCompatibilities: ['FARGATE'],
      cpu: '256',
      memory: '512',
      containerDefinitions: [{ name: 'web', image: 'shop/web:1' }],
    };
    writeFiles(directory, { 'task.json': JSON.stringify(definition) });
    const given = runWith('taskDefinitions: [{ file: task.json, service: Service }]', '--strict');
    assert.equal(given.end, '0 STABLE', given.text);
  });
}

test('a waiver excuses no finding of its stack', (t) => {
  const files = { 'web.json': writeService(), 'overcast-cfn.yml': 'waivers: { web: Accepted }' };
  const ends = [[RESTART], [NO_POLICY], [NO_POLICY, RESTART]].map(
    (edits) =>
      run([...GATE, '--strict'], createRepository(t, files, { 'web.json': writeService(...edits) }))
        .end,
  );
  assert.deepEqual(ends, ['0 STABLE', '6 SERVICE AT RISK', '1 FAILED']);
});

test('an old obstacle fails --strict only if the change affects its stack', (t) => {
  const refused = add('Outputs', { Old: { Value: { Ref: 'Nothing' } } });
  for (const obstacle of [OUTSIDE, refused]) {
    const base = { 'web.json': writeService(obstacle), 'api.json': writeService() };
    const results = [
      { 'api.json': writeService(RESTART) },
      { 'web.json': writeService(obstacle, set('Service', { DesiredCount: 2 })) },
    ].map((change) => {
      const directory = createRepository(t, base, change);
      const { code, result } = overcastJson([...GATE, '--strict'], directory);
      return [
        overcast(GATE, directory).code,
        code,
        result.checklist?.find(({ subject }) => subject === 'web')?.status,
      ];
    });
    assert.deepEqual(results, [
      [0, 0, 'unaffected'],
      [0, 5, 'unchecked'],
    ]);
  }
});

test('every report names an unchecked stack', (t) => {
  const directory = writeFiles(createTempDir(t), { 'web.json': writeService(OUTSIDE) });
  const reports = {
    markdown: /^# \S+ NOT CHECKED/,
    html: /<h1>.*NOT CHECKED/,
    junit: /<failure type="unchecked"/,
    sarif: /"level": ?"error"/,
  };
  for (const [format, pattern] of Object.entries(reports)) {
    assert.equal(
      overcast(['check', '--strict', '--report', `${format}=report`], directory).code,
      5,
    );
    const text = readFileSync(join(directory, 'report'), 'utf8');
    assert.match(text, pattern);
    assert.match(text, /outside the project/);
  }
  for (const option of ['--output=brief', '--quiet', '--verbose', '--report=github']) {
    const { text } = run(['check', '--strict', option], directory);
    assert.match(text, /NOT CHECKED/, option);
    assert.match(text, /outside the project/, option);
  }
});

test('the library and the matchers apply strict', async (t) => {
  const directory = writeFiles(createTempDir(t), { 'web.json': writeService(OUTSIDE) });
  const { result } = await check({ directory });
  const { result: strict } = await check({ directory, strict: true });
  const outcomes = [
    matchers.toStabilize(result),
    matchers.toStabilize(result, { strict: true }),
    matchers.toStabilize(strict),
  ];
  assert.deepEqual(
    outcomes.map(({ pass }) => pass),
    [true, false, false],
  );
  assert.match(outcomes[1]?.message() ?? '', /outside the\s+project/);
});

test('a command that deploys nothing says so', (t) => {
  const directory = writeFiles(createTempDir(t), { 'web.json': writeService() });
  assert.equal(run(['validate', 'web.json'], directory).end, '0 NOT DEPLOYED (verdict STABLE)');
});

test('a repeated deployment keeps the fault and the status, until the fault is corrected', (t) => {
  const directory = createTempDir(t);
  const deploy = (template: string) =>
    run([...DEPLOY, '--strict'], writeFiles(directory, { 'web.json': template }));
  const [sound, broken] = [writeService(), writeService(NO_POLICY)];
  const runs = [sound, broken, broken, sound, sound].map(deploy);
  const atRisk = '6 SERVICE AT RISK';
  assert.deepEqual(
    runs.map(({ end }) => end),
    ['0 STABLE', atRisk, atRisk, '0 STABLE', '0 STABLE'],
  );
  deploy(broken);
  assert.equal(overcastJson(DEPLOY, directory).result.stacks[0]?.status, 'UPDATE_COMPLETE');
});

test('a stack whose dependency fails names it in the checklist and in skippedStacks', (t) => {
  const toArtifact = (name: string, dependencies: string[]) => ({
    type: 'aws:cloudformation:stack',
    environment: 'aws://unknown-account/unknown-region',
    properties: { templateFile: `${name}.json` },
    dependencies,
  });
  const artifacts = { api: toArtifact('api', []), web: toArtifact('web', ['api']) };
  const directory = writeFiles(createTempDir(t), {
    'manifest.json': JSON.stringify({ version: '36.0.0', artifacts }),
    'api.json': writeService(NO_POLICY),
    'web.json': writeService(),
  });
  const { result } = overcastJson(['deploy', '.', '--all', '--runtime', 'simulation'], directory);
  assert.deepEqual(result.skippedStacks, [
    { stackName: 'web', reason: 'dependency', blockedBy: 'api' },
  ]);
  assert.match(
    JSON.stringify(result.checklist?.[1]),
    /"unchecked".*"it needs api, which did not deploy"/,
  );
});

test('an app that cannot be synthesized blocks every change but one of documents', (t) => {
  const base = {
    'cdk.json': '{"app": "node app.js"}',
    'app.js': 'require("fs").readFileSync("about.md"); process.exit(1)',
  };
  const ends = ['README.md', 'lib.js', 'about.md'].map((path) =>
    run([...GATE, '--strict'], createRepository(t, base, { [path]: 'text' })),
  );
  assert.deepEqual(
    ends.map(({ end }) => end[0]),
    ['0', '5', '5'],
  );
  assert.doesNotMatch(ends[1]?.text ?? '', /accept:/);
});
