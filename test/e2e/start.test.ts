import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createTempDir } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

/** Creates a package with the real launcher and a bundle that prints a word and exits. */
function createPackage(word: string, t: TestContext) {
  const folder = createTempDir(t);
  cpSync(join(ROOT, 'bin'), join(folder, 'bin'), { recursive: true });
  const writeBundle = (text: string) => {
    mkdirSync(join(folder, 'dist/cli'), { recursive: true });
    const main = `exports.main = async (argv) => { console.log('${text}'); return Number(argv[1]); };`;
    writeFileSync(join(folder, 'dist/cli/main.js'), main);
  };
  writeBundle(word);
  const start = (...argv: string[]) => {
    const bin = join(folder, 'bin/overcast-cfn.js');
    const { stdout, stderr, status } = spawnSync(process.execPath, [bin, ...argv]);
    return { output: `${stdout}${stderr}`.trim(), status };
  };
  return { cacheDir: join(folder, 'dist/compiled'), writeBundle, start, folder };
}

test('compiled code is cached per command', (t) => {
  const { cacheDir, start } = createPackage('one', t);
  for (let run = 0; run < 2; run += 1) {
    assert.deepEqual(start('deploy', '0'), { output: 'one', status: 0 });
    assert.deepEqual(readdirSync(cacheDir, { recursive: true }), [
      'deploy',
      join('deploy', 'main.js'),
    ]);
  }
});

test('YAML input has a separate code cache', (t) => {
  const { cacheDir, start } = createPackage('one', t);
  for (const file of ['web.json', 'web.yml', 'web.yaml']) start('deploy', '0', file);
  assert.deepEqual(readdirSync(cacheDir), ['deploy', 'deploy-yaml']);
});

test('all code that the launcher decodes as Latin-1 is ASCII', () => {
  const code = ['dist/cli', 'dist/schema-pack'].flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.c?js$/.test(name))
      .map((name) => join(ROOT, folder, name)),
  );
  assert.ok(code.length > 100);
  const others = code.filter((file) => readFileSync(file).some((byte) => byte > 0x7f));
  assert.deepEqual(others, []);
});

test('a chunk that is larger than the read buffer is loaded and cached', (t) => {
  const { start } = createPackage(`one' /*${' '.repeat(5_000_000)}*/ + 'two`, t);
  for (let run = 0; run < 2; run += 1) assert.equal(start('deploy', '0').output, 'onetwo');
});

test('a usage error writes no cache', (t) => {
  const { cacheDir, start } = createPackage('one', t);
  assert.equal(start('deploy', '2').status, 2);
  assert.equal(existsSync(cacheDir), false);
});

test('a cache for different source of the same length is ignored', (t) => {
  const { writeBundle, start } = createPackage('one', t);
  start('deploy', '0');
  writeBundle('two');
  assert.equal(start('deploy', '0').output, 'two');
});

test('a corrupt cache is ignored and rewritten', (t) => {
  const { cacheDir, start } = createPackage('one', t);
  start('deploy', '0');
  const file = join(cacheDir, 'deploy/main.js');
  const intact = readFileSync(file);
  for (const damaged of [intact.map((byte, at) => (at < 200 ? byte : 0)), intact.subarray(0, 6)]) {
    writeFileSync(file, damaged);
    assert.deepEqual(start('deploy', '0'), { output: 'one', status: 0 });
    assert.deepEqual(readFileSync(file).length, intact.length);
  }
});

test('the CLI runs when the cache is not writable', (t) => {
  const { cacheDir, start } = createPackage('one', t);
  writeFileSync(cacheDir, 'no folder');
  assert.deepEqual(start('deploy', '1'), { output: 'one', status: 1 });
});

test('an unbuilt clone prints the build command', (t) => {
  const { folder, start } = createPackage('one', t);
  rmSync(join(folder, 'dist'), { recursive: true });
  const { output, status } = start('deploy', '0');
  assert.match(output, /run "npm ci"/);
  assert.equal(status, 2);
});

test('validate loads no slow Node.js modules', (t) => {
  const slow = ['crypto', 'fs/promises', 'readline', 'http', 'child_process'];
  const names = slow.map((name) => `NativeModule ${name}`);
  const program = join(createTempDir(t), 'start.cjs');
  writeFileSync(
    program,
    `process.on('exit', () => {
      const loaded = ${JSON.stringify(names)}.filter((name) => process.moduleLoadList.includes(name));
      process.stderr.write(loaded.join());
    });
    require(${JSON.stringify(join(ROOT, 'bin/overcast-cfn.js'))});`,
  );
  const template = join(ROOT, 'templates/web-service.yml');
  const { stdout, stderr } = spawnSync(process.execPath, [program, 'validate', template]);
  assert.match(String(stdout), /^NOT DEPLOYED/m);
  assert.equal(String(stderr), '');
});

test('deploy loads only the fast YAML parser for ordinary YAML, and no YAML parser for JSON', (t) => {
  const cwd = createTempDir(t);
  writeFileSync(
    join(cwd, 'start.cjs'),
    `const fs = require('node:fs');
    const { openSync } = fs;
    const names = [];
    fs.openSync = (file, ...options) => {
      names.push(require('node:path').basename(String(file)));
      return openSync(file, ...options);
    };
    process.on('exit', () => fs.writeFileSync('read.txt', names.join()));
    require(${JSON.stringify(join(ROOT, 'bin/overcast-cfn.js'))});`,
  );
  const listParsers = (template: string) => {
    const args = [
      'deploy',
      template,
      '--runtime',
      'simulation',
      '--capabilities',
      'CAPABILITY_IAM',
    ];
    assert.equal(spawnSync(process.execPath, ['start.cjs', ...args], { cwd }).status, 0);
    const names = readFileSync(join(cwd, 'read.txt'), 'utf8').split(',');
    return ['js-yaml.js', 'yaml.js'].filter((name) => names.includes(name));
  };
  const Resources = { Cluster: { Type: 'AWS::ECS::Cluster' } };
  writeFileSync(join(cwd, 'cluster.json'), JSON.stringify({ Resources }));
  assert.deepEqual(listParsers('cluster.json'), []);
  assert.deepEqual(listParsers(join(ROOT, 'templates/web-service.yml')), ['js-yaml.js']);
});

test('a deployment loads the code of neither the reports nor the other commands', (t) => {
  const folder = createTempDir(t);
  const listLoaded = (name: string, ...args: string[]) => {
    const coverage = join(folder, name);
    const env = { ...process.env, NODE_V8_COVERAGE: coverage };
    const { status } = spawnSync(process.execPath, ['bin/overcast-cfn.js', ...args], {
      cwd: ROOT,
      env,
    });
    assert.equal(status, 0);
    const text = readdirSync(coverage)
      .map((file) => readFileSync(join(coverage, file), 'utf8'))
      .join();
    const code = (text.match(/dist\/cli\/[\w-]+\.js/g) ?? [])
      .map((file) => readFileSync(join(ROOT, file), 'utf8'))
      .join();
    return ['renderHtmlReport', 'addMigrateCommands'].filter((one) =>
      code.includes(`function ${one}(`),
    );
  };
  const template = 'templates/web-service.yml';
  assert.deepEqual(
    listLoaded('deploy', 'deploy', template, '--runtime', 'simulation', '--ephemeral'),
    [],
  );
  const report = ['--report', `html=${join(folder, 'report.html')}`];
  assert.equal(listLoaded('validate', 'validate', template, ...report).length, 2);
});
