import assert from 'node:assert/strict';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { findServer, type ServerSearch } from '../../../editors/vscode/src/find-server.ts';
import { createTempDir } from '../../support/command.ts';

const LOCAL = 'project/node_modules/overcast-cfn/bin/overcast-cfn.js';

/** Creates a machine with Node.js, and a project with its own installation. */
function createMachine(t: TestContext, ...files: string[]) {
  const root = createTempDir(t);
  const at = (path: string) => join(root, path);
  for (const file of ['bin/node', LOCAL, ...files]) {
    mkdirSync(dirname(at(file)), { recursive: true });
    writeFileSync(at(file), '');
  }
  const defaults = { folders: [at('project')], configuredPath: '', searchPath: at('bin') };
  const search = (options: Partial<ServerSearch>) =>
    findServer({ ...defaults, isTrusted: true, ...options });
  const find = (options: Partial<ServerSearch> = {}) => {
    const found = search(options);
    if ('problem' in found) return found.problem;
    return [found.command, ...found.args].join(' ').replaceAll(`${root}/`, '');
  };
  return { at, find, search };
}

test("the configured path comes first, then the project's installation, then the PATH", (t) => {
  const { at, find } = createMachine(t, 'bin/overcast-cfn', 'project/tools/cli.js');
  assert.equal(find({ configuredPath: 'tools/cli.js' }), 'bin/node project/tools/cli.js');
  assert.equal(find(), `bin/node ${LOCAL}`);
  rmSync(at(LOCAL));
  assert.equal(find(), 'bin/overcast-cfn');
});

test('a missing program is named, and a wrong configured path has no fallback', (t) => {
  const { at, find } = createMachine(t);
  assert.match(find({ configuredPath: at('bin') }), /"overcast-cfn.path" does not name a file/);
  assert.match(find({ searchPath: '' }), /needs Node.js/);
  assert.match(find({ folders: [] }), /was not found. Install it/);
});

test("in Restricted Mode, a program outside the workspace replaces the project's", (t) => {
  const { at, find } = createMachine(t, 'bin/overcast-cfn', 'project-tools/cli.js');
  assert.equal(find({ isTrusted: false }), 'bin/overcast-cfn');
  const configuredPath = at('project-tools/cli.js');
  assert.equal(find({ isTrusted: false, configuredPath }), 'bin/node project-tools/cli.js');
});

test('in Restricted Mode, no setting or symbolic link leads to a program of the workspace', (t) => {
  const { at, find } = createMachine(t);
  symlinkSync(at(LOCAL), at('bin/overcast-cfn'));
  symlinkSync(at('bin/node'), at('project/link'));
  for (const configuredPath of ['', at(LOCAL), `../${LOCAL}`, at('bin/overcast-cfn'), 'link']) {
    assert.match(find({ isTrusted: false, configuredPath }), /does not run in Restricted Mode/);
  }
});

test("in Restricted Mode, the server's PATH has no relative or workspace directory", (t) => {
  const { at, search } = createMachine(t, 'bin/overcast-cfn', 'project/bin/overcast-cfn');
  const searchPath = ['', '.', 'node_modules/.bin', at('project/bin'), at('bin')].join(delimiter);
  assert.deepEqual(search({ isTrusted: false, searchPath }), {
    command: at('bin/overcast-cfn'),
    args: [],
    searchPath: at('bin'),
  });
});
