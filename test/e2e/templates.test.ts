import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { EXIT_CODES } from '../../src/cli/exit-codes.ts';
import type { Verdict } from '../../src/output/result/index.ts';
import { createTempDir, overcast } from '../support/command.ts';
import { assertGoldenFile } from '../support/golden.ts';
import { ROOT } from '../support/root.ts';
import { spawnCli } from '../support/spawn-cli.ts';

/** One sample for each exit code runs the bundled CLI in a process of its own. */
const SPAWNED = ['web-service.yml', 'crash-loop.yml', 'migration.yml'];

const templates = readdirSync(join(ROOT, 'templates')).filter(
  (name) => name.endsWith('.yml') && !name.includes('.scenario.'),
);

for (const name of templates) {
  test(`the command in templates/${name} ends as its comment says`, (t) => {
    const [comment = ''] = readFileSync(join(ROOT, 'templates', name), 'utf8').split('AWSTemplate');
    const [, command = ''] = /^# +overcast-cfn (.*)/m.exec(comment) ?? assert.fail('no command');
    const [, status, verdict = 'stable', code = ''] =
      /Ends in (\w+)(?:, verdict ([a-z-]+))?(?:, with ([A-Z-]+))?/.exec(comment) ??
      assert.fail('no claim');
    const run = SPAWNED.includes(name) ? spawnCli : overcast;
    const state = command.includes('--base') ? [] : ['--state-dir', createTempDir(t)];
    const ran = run([...command.split(' '), ...state]);
    assert.equal(ran.code, EXIT_CODES[verdict as Verdict], ran.stderr);
    assert.match(ran.stdout, new RegExp(`\\b${status}\\b`));
    assert.ok(ran.stdout.includes(code));
    const golden = join(ROOT, 'test/e2e/golden', `${name}.txt`);
    const text = `${ran.stderr}--- result\n${ran.stdout}`.replace(
      /(?<=--state-dir )('.*?'|\S+)/g,
      'STATE',
    );
    assertGoldenFile(golden, existsSync(golden) ? readFileSync(golden, 'utf8') : '', text);
  });
}
