import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTempDir } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

const SCRIPT = 'scripts/without-root.sh';
const COMMAND = `set -e
test -L "$TMPDIR"
touch "$TMPDIR/file" "$HOME/file" file
mkdir -p dist/test-titles
npm --version >dist/test-titles/quick.txt
node --print 'JSON.stringify([process.getuid(), process.cwd(), fs.realpathSync(os.tmpdir())])'
exit 7`;

test('without-root.sh runs a private clone and Node.js as an ordinary user, and keeps only the reports', (t) => {
  const directory = createTempDir(t);
  const clone = join(directory, 'clone');
  cpSync(join(ROOT, SCRIPT), join(clone, SCRIPT));
  cpSync(process.execPath, join(directory, 'node'));
  const { status, stdout, stderr } = spawnSync(join(clone, SCRIPT), ['sh', '-c', COMMAND], {
    encoding: 'utf8',
    env: { ...process.env, PATH: `${directory}:${process.env.PATH}` },
  });
  assert.equal(status, 7, stderr);
  const [user, ...paths] = JSON.parse(stdout);
  assert.notEqual(user, 0);
  for (const path of paths) assert.deepEqual([path.includes(' '), existsSync(path)], [true, false]);
  assert.match(readFileSync(join(clone, 'dist/test-titles/quick.txt'), 'utf8'), /^\d+\./);
  assert.equal(existsSync(join(clone, 'file')), false);
  assert.equal(statSync(directory).mode & 0o777, 0o700);
});
