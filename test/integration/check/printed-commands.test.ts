import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { main } from '../../../src/cli/main.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { CLUSTER, toFargateService } from '../../support/deployed-text.ts';
import { ROOT } from '../../support/root.ts';
import { fakeTerminal } from '../../unit/cli/fakes.ts';

const SAMPLE = readFileSync(join(ROOT, 'templates/tutorial/web.yml'), 'utf8');

function writeProject(t: TestContext, template: string): string {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'web.yml'), template);
  return folder;
}

for (const option of ['--apply', '--fix']) {
  test(`a result says how to apply its fix, and ${option} does so`, (t) => {
    const folder = writeProject(t, SAMPLE);
    const args = ['check', '--region', 'eu-west-1'];
    const offer = /^1 fix available: overcast-cfn check --region eu-west-1 --apply$/m;
    assert.match(overcast(args, folder).stdout, offer);
    assert.match(overcast([...args, option], folder).stdout, /^Next: .* --region eu-west-1$/m);
    const { code, stdout } = overcast(args, folder);
    assert.equal(code, 0);
    assert.doesNotMatch(stdout, /available/);
    assert.match(overcast([...args, option], folder).stderr, /no finding has a verified fix/);
  });
}

test('deploy offers a command that applies the fix of a saved stack', (t) => {
  const folder = writeProject(t, SAMPLE);
  const { stdout } = overcast(['deploy', 'web.yml', '--runtime', 'simulation'], folder);
  const [, command = ''] = /^1 fix available: overcast-cfn (.*)$/m.exec(stdout) ?? [];
  assert.equal(command, 'deploy web.yml --runtime simulation --apply');
  overcast(command.split(' '), folder);
  assert.equal(overcast(['check'], folder).code, 0);
});

test('the offer of a fix does not repeat a value that can be secret', (t) => {
  const { stdout } = overcast(['check', '--tags=Token=hunter2'], writeProject(t, SAMPLE));
  assert.match(stdout, /^1 fix available: add --apply to the command$/m);
});

test("text gets the invocation, but the user's lines and JSON do not", async (t) => {
  const folder = writeProject(t, SAMPLE.replace(/ToPort.*/g, '$& # overcast-cfn check'));
  const print = async (...args: string[]) => {
    const terminal = fakeTerminal({ env: { OVERCAST_CFN_COMMAND: 'ocfn' } });
    await main(['check', folder, ...args], terminal);
    return terminal.written.stdout;
  };
  const text = await print();
  assert.match(text, /available: ocfn check/);
  assert.match(text, /# overcast-cfn check/);
  assert.doesNotMatch(text, /# ocfn/);
  assert.match(await print('--apply'), /^Next: ocfn check/m);
  assert.match(await print(), /^ +ocfn check .* --runtime docker$/m);
  assert.match(await print('--output', 'json'), /"command": "overcast-cfn check/);
});

test('deploy does not suggest Docker after it found no daemon', (t) => {
  const folder = writeProject(t, CLUSTER + toFargateService({ container: 'Image: nginx:1.27' }));
  const args = ['deploy', 'web.yml', '--ephemeral'];
  assert.match(overcast([...args, '--runtime', 'simulation'], folder).stdout, /--runtime docker/);
  const { stdout, stderr } = overcast(args, folder);
  assert.match(stderr, /No Docker daemon/);
  assert.doesNotMatch(stdout, /--runtime docker/);
});

test('the verdict says that only a first creation is affected, and how the services did', (t) => {
  const worker = `
  Worker: { Type: AWS::Lambda::Function, Properties: { Runtime: nodejs12.x, Handler: index.run, Role: 'arn:aws:iam::000000000000:role/worker', Code: { ZipFile: x } } }`;
  const readEnd = (service: string, ...args: string[]) =>
    overcast(args, writeProject(t, CLUSTER + service + worker))
      .stdout.trimEnd()
      .split('\n')
      .slice(-2)
      .join('\n');
  const healthy = toFargateService({});
  assert.match(
    readEnd(healthy, 'check'),
    /only a first creation is affected; no error found in the services/,
  );
  assert.match(
    readEnd(healthy, 'deploy', 'web.yml', '--runtime', 'simulation'),
    /^Only a first creation is affected; it stopped before any service stabilized/,
  );
  const faulty = toFargateService({ container: 'Image: app:1, Essential: false' });
  assert.doesNotMatch(readEnd(faulty, 'check'), /first creation/);
});
