// Packs a clone of the work tree under Wine, with CRLF line endings and in a path with spaces.
// Compares the package with the one from Linux, and runs it. See with-wine.sh for the requirements.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT, run } from './package/project.mjs';

const CLI = 'bin/overcast-cfn.js';

/** `Sum` ends a row of `data/service-values.tsv`. */
const ALARM = `  Backlog:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Namespace: Shop
      MetricName: WaitingOrders
      Statistic: Sum
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 50
      Period: 300
      EvaluationPeriods: 2
`;

const scratch = mkdtempSync(join(tmpdir(), 'overcast wine '));
const clone = join(scratch, 'my clone');
console.log(`Working in ${scratch}, which is kept after a failure`);
for (const step of [createClone, convertToCrlf, install, pack, compare, deploy, checkProjects]) {
  await step();
  console.log(`${step.name}: passed after ${process.uptime().toFixed(0)} s`);
}
rmSync(scratch, { recursive: true });

/** Clones with the default of Git for Windows, which `.gitattributes` must override. */
async function createClone() {
  await run(scratch, 'git', ['init', '--bare', 'origin']);
  const origin = [`--git-dir=${join(scratch, 'origin')}`, '--work-tree=.'];
  const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  await run(ROOT, 'git', [...origin, 'add', '--all']);
  await run(ROOT, 'git', [...origin, ...author, 'commit', '--quiet', '--message=Work tree']);
  await run(scratch, 'git', ['clone', '--config=core.autocrlf=true', 'origin', clone]);
  const endings = await run(clone, 'git', ['ls-files', '--eol']);
  assert.equal(endings.match(/^i\/lf +w\/crlf.*/gm), null);
}

/** An editor or an older clone can still have CRLF. */
async function convertToCrlf() {
  const endings = await run(clone, 'git', ['ls-files', '--eol', 'data', 'scripts', 'src']);
  for (const [, name] of endings.matchAll(/^i\/lf.*\t(.*)/gm)) {
    writeCrlf(join(clone, name), readFileSync(join(clone, name), 'utf8'));
  }
}

/** Runs on Linux, because Wine has no network here and is slow to write many files. */
async function install() {
  const windows = ['--os=win32', '--cpu=x64', '--ignore-scripts', '--no-bin-links'];
  const options = ['--workspaces=false', '--prefer-offline', '--no-audit', '--no-fund'];
  await run(clone, 'npm', ['ci', ...windows, ...options]);
}

async function pack() {
  const args = ['pack', '--no-update-notifier', '--loglevel=error'];
  const outputs = {
    linux: [scratch, await run(ROOT, 'npm', [...args, '--pack-destination', scratch])],
    windows: [clone, await runWine(clone, 'cmd', '/c', 'npm.cmd', ...args)],
  };
  for (const [name, [directory, output]] of Object.entries(outputs)) {
    const tarball = join(directory, output.split('\n').at(-1));
    await run(scratch, 'tar', ['-xf', tarball, `--one-top-level=${name}`]);
  }
}

/** What the build generates must be identical. The other files keep their line endings. */
async function compare() {
  const diff = (path, ...options) =>
    run(scratch, 'diff', ['--recursive', ...options, `linux/${path}`, `windows/${path}`]);
  await diff('package/dist', '--brief');
  await diff('package', '--strip-trailing-cr');
}

async function deploy() {
  const readme = readFileSync(join(clone, 'README.md'), 'utf8');
  const [command] = /node bin\/overcast-cfn\.js deploy .*/.exec(readme);
  assert.match(await runWine(clone, 'cmd', '/c', ...command.split(' ')), /^STABLE /m);
}

async function checkProjects() {
  const project = join(scratch, 'my project');
  const template = join(project, 'infra/web.yml');
  const service = readFileSync(join(ROOT, 'templates/web-service.yml'), 'utf8');
  const sound = service.replace(/^Resources:\n/m, `$&${ALARM}`);
  const check = () => runWine(project, 'node', `../my clone/${CLI}`, 'check', '--output', 'json');
  mkdirSync(join(project, 'infra'), { recursive: true });

  writeCrlf(template, sound);
  assert.equal(JSON.parse(await check()).verdict, 'stable');

  writeCrlf(template, sound.replace('Statistic: Sum', 'Statistic: Summ'));
  await assert.rejects(check, ({ code, stdout }) => {
    assert.deepEqual([code, JSON.parse(stdout).verdict], [1, 'failed']);
    assert.match(stdout, /Did you mean \\"Sum\\"\?/);
    return true;
  });
}

function runWine(directory, ...command) {
  return run(directory, join(ROOT, 'scripts/with-wine.sh'), command);
}

function writeCrlf(file, text) {
  writeFileSync(file, text.replaceAll('\n', '\r\n'));
}
