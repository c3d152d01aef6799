import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { createTempDir, overcast } from '../../support/command.ts';
import { spawnCli } from '../../support/spawn-cli.ts';
import { NETWORK, PROJECT, TABLE, WEB, writeFiles } from './sample-project.ts';
import { check, createApp, createRepository, git } from './sample-repository.ts';

const REKEYED = WEB.replaceAll(': id', ': sku');

describe('check --base', () => {
  test('finds no change in an unchanged project with placeholders', (t) => {
    const { verdict, changes, base } = check(createRepository(t, PROJECT));
    assert.deepEqual([verdict, base], ['stable', { target: 'HEAD', deployed: true }]);
    assert.deepEqual(changes, ['network UPDATE 0', 'web UPDATE 0']);
  });

  test('with --no-synth, an app that did not run blocks only a change in its directory', (t) => {
    const app = Object.entries(createApp("'id'")).map(([path, text]) => [`cdk/${path}`, text]);
    const files = { ...PROJECT, ...Object.fromEntries(app) };
    const results = ['src/main.js', 'cdk/NOTES.md', 'cdk/app.js', 'cdk/new.js'].map((path) =>
      check(createRepository(t, files, { [path]: '1' }), '--only-new', '--no-synth'),
    );
    assert(results.every(({ verdict }) => verdict === 'undetermined'));
    assert.deepEqual(
      results.map((one) => one.failsLikeBase),
      [true, true, undefined, undefined],
    );
  });

  test('reports data loss, also for a project below the top of the repository', (t) => {
    const directory = createRepository(t, PROJECT, { 'infra/web.yml': REKEYED });
    for (const { changes, losesData } of [check(directory), check(directory, 'infra')])
      assert.deepEqual([changes.at(-1), losesData], ['web UPDATE 1', true]);
  });

  test('pairs renamed templates, and keeps their imports', (t) => {
    const removed = { 'infra/web.yml': null, 'infra/network.yml': null };
    const added = { 'aws/shop.yml': REKEYED, 'aws/shared.yml': NETWORK };
    const { changes, losesData } = check(createRepository(t, PROJECT, { ...removed, ...added }));
    assert.deepEqual([changes, losesData], [['shared UPDATE 0', 'shop UPDATE 1'], true]);
  });

  test('creates the stack of a new template, and updates one that gains or loses its service', (t) => {
    const network = { 'infra/network.yml': NETWORK };
    const withoutService = { ...network, 'infra/web.yml': TABLE };
    assert.deepEqual(check(createRepository(t, network, PROJECT)).changes, [
      'network UPDATE 0',
      'web CREATE 3',
    ]);
    assert.equal(
      check(createRepository(t, withoutService, PROJECT)).changes.at(-1),
      'web UPDATE 2',
    );
    assert.equal(
      check(createRepository(t, PROJECT, withoutService)).changes.at(-1),
      'web UPDATE 2',
    );
  });

  test('gives each side its own parameters, and both those that only the work tree knows', (t) => {
    const file = 'infra/web.parameters.json';
    const values = (count: number) => `{ "Count": "${count}", "TableName": "orders" }`;
    const changed = createRepository(t, { ...PROJECT, [file]: values(2) }, { [file]: values(3) });
    assert.equal(check(changed).changes.at(-1), 'web UPDATE 1');
    for (const added of [
      { [file]: values(1) },
      { 'overcast-cfn.yml': 'parameters: { Count: 2, Token: a }' },
    ])
      assert.equal(check(createRepository(t, PROJECT, added)).changes.at(-1), 'web UPDATE 0');
  });

  test('is undetermined if the base is malformed, and names its file by the revision', (t) => {
    const broken = { ...PROJECT, 'infra/web.yml': `${WEB}  [` };
    const { verdict, diagnosis } = check(createRepository(t, broken, PROJECT));
    assert.deepEqual([verdict, diagnosis[0]?.code], ['undetermined', 'BASE-FAILED']);
    assert.equal(diagnosis[1]?.where?.file, 'HEAD:/infra/web.yml');
  });

  test("synthesizes the base's app with the installed packages, and prints its command", (t) => {
    const app = (key: string) => `require('synthesize')('${key}');`;
    const directory = createRepository(
      t,
      {
        'cdk/cdk.json': '{ "app": "node app.js" }',
        'cdk/app.js': app('id'),
        '.gitignore': 'node_modules',
      },
      {
        'cdk/app.js': app('sku'),
        'overcast-cfn.yml': 'parameters: { NetworkStack: shared, Unrelated: a }',
        'node_modules/synthesize/index.js': `module.exports = (key) => {
          const write = (name, text) => require('fs').writeFileSync(process.env.CDK_OUTDIR + '/' + name, text);
          const Web = { type: 'aws:cloudformation:stack', properties: { templateFile: 'web.yml' } };
          write('manifest.json', JSON.stringify({ version: '36.0.0', artifacts: { Web } }));
          write('web.yml', ${JSON.stringify(WEB)}.replace(/AWS::ECS::Service/, '"$&"').replaceAll(': id', ': ' + key));
        };`,
      },
    );
    const { changes, losesData, stderr } = check(directory);
    assert.deepEqual([changes, losesData], [['Web UPDATE 1'], true]);
    assert.match(stderr, /base: .*node app.js/);
    assert(existsSync(join(directory, 'node_modules/synthesize/index.js')));
  });

  test('uses the merge base for three dots, and says when HEAD is behind another revision', (t) => {
    const directory = createRepository(t, PROJECT, { 'infra/web.yml': REKEYED });
    git(directory, 'branch', '--move', 'trunk');
    git(directory, 'branch', 'feature');
    git(directory, 'commit', '--all', '--message', 'Change the key... again');
    git(directory, 'checkout', 'feature');
    git(directory, 'commit', '--allow-empty', '--message', 'Start the feature');
    const advice = /HEAD is 1 commit behind.*"--base trunk\.\.\."/;
    const tip = check(directory, '--base=trunk');
    assert.equal(tip.losesData, true);
    assert.match(tip.stderr, advice);
    assert.match(tip.project?.choices[0]?.reason ?? '', advice);
    for (const name of ['trunk...', 'trunk...HEAD', '...trunk', 'trunk^']) {
      const { losesData, base, stderr } = check(directory, `--base=${name}`);
      assert.deepEqual([losesData, base?.target], [false, name]);
      assert.doesNotMatch(stderr, /behind/);
    }
    writeFiles(directory, { 'infra/web.yml': REKEYED });
    assert.equal(check(directory, '--base=trunk...').losesData, true);
  });

  test('needs the history for the merge base, and claims nothing without it', (t) => {
    const origin = createRepository(t, PROJECT);
    git(origin, 'branch', 'trunk');
    git(origin, 'commit', '--allow-empty', '--message', 'Start the feature');
    const clone = createTempDir(t);
    git(clone, 'clone', '--depth=1', '--no-single-branch', `file://${origin}`, '.');
    assert.doesNotMatch(check(clone, '--base=origin/trunk').stderr, /behind/);
    const { code, stderr } = overcast(['check', '--base=origin/trunk...'], clone);
    assert.equal(code, 2);
    assert.match(stderr, /no common commit in this shallow clone.*git fetch --unshallow/s);
    git(clone, 'fetch', '--unshallow');
    assert.equal(check(clone, '--base=origin/trunk...').base?.deployed, true);
  });

  test('locates a removed resource and an error of the base in the template, in SARIF', (t) => {
    const file = join(createTempDir(t), 'result.sarif');
    const extra = WEB.replace('Resources:', 'Resources:\n  Old: { Type: AWS::S3::Bucket }');
    for (const [old, code] of [
      [extra, 'DATA-LOSS'],
      [`${WEB}  [`, undefined],
    ] as const) {
      const directory = createRepository(t, { ...PROJECT, 'infra/web.yml': old }, PROJECT);
      overcast(['check', '--base=HEAD', '--report', `sarif=${file}`], directory);
      const { results } = JSON.parse(readFileSync(file, 'utf8')).runs[0];
      const found = results.findLast(
        ({ ruleId }: { ruleId: string }) => ruleId === (code ?? ruleId),
      );
      assert.equal(found.locations[0].physicalLocation.artifactLocation.uri, 'infra/web.yml');
    }
  });

  test('changes no file, and applies no filter or attribute', (t) => {
    const attributes = { '.gitattributes': '*.yml filter=mark export-ignore' };
    const directory = createRepository(
      t,
      { ...PROJECT, ...attributes },
      { 'infra/web.yml': REKEYED },
    );
    for (const key of ['filter.mark.smudge', 'filter.mark.clean', 'core.fsmonitor'])
      git(directory, 'config', key, 'touch ran; cat');
    const list = () =>
      readdirSync(directory, { recursive: true, encoding: 'utf8' }).map(
        (path) => `${path} ${statSync(join(directory, path)).mtimeMs}`,
      );
    const before = list();
    assert.equal(check(directory).losesData, true);
    assert.deepEqual(list(), before);
  });

  test('explains a missing repository, revision, history, object or Git', (t) => {
    const directory = createRepository(t, PROJECT);
    const clone = (...options: string[]) => {
      const target = createTempDir(t);
      git(target, 'clone', '--quiet', ...options, `file://${directory}`, '.');
      return target;
    };
    git(directory, 'config', 'uploadpack.allowFilter', 'true');
    writeFiles(directory, { 'infra/web.yml': REKEYED });
    git(directory, 'commit', '--quiet', '--all', '--message', 'Change the key');
    for (const [cwd, base, message] of [
      [writeFiles(createTempDir(t), PROJECT), 'HEAD', /not in a Git work tree/],
      [directory, 'mian', /"mian" is not a revision/],
      [directory, 'mian...', /"mian" is not a revision/],
      [directory, '--all', /"--all" is not a revision/],
      [directory, 'HEAD\nHEAD', /is not a revision/],
      [directory, '', /is not a revision/],
      [directory, 'infra/web.yml', /deploy --base/],
      [clone('--depth=1'), 'HEAD^', /shallow clone/],
      [clone('--filter=blob:none'), 'HEAD^', /partial clone/],
    ] as const) {
      const { code, stderr } = overcast(['check', `--base=${base}`], cwd);
      assert.equal(code, 2, base);
      assert.match(stderr, message);
    }
    assert.match(
      spawnCli(['check', '--base=HEAD'], directory, { PATH: directory }).stderr,
      /cannot run Git/,
    );
  });
});
