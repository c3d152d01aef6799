import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { test } from 'node:test';
import { createTempDir } from '../support/command.ts';
import { assertGuideText } from '../support/guides.ts';
import { ROOT } from '../support/root.ts';
import { findCodeBlocks, readPage } from '../unit/docs/pages.ts';

// Needs Neovim 0.12 on the PATH. neovim.lua makes the edits.

test("with the guide's configuration, Neovim shows an unsaved mistake, fixes it and follows the disk", (t) => {
  const home = createTempDir(t);
  const project = join(home, 'project');
  const template = readFileSync(join(ROOT, 'templates/web-service.yml'), 'utf8');
  const blocks = findCodeBlocks(readPage('docs/guides/editors.md'));
  const configuration = blocks.find(({ language }) => language === 'lua');
  assert(configuration !== undefined);
  mkdirSync(join(project, '.git'), { recursive: true });
  writeFileSync(join(project, 'web.yml'), template);
  writeFileSync(join(home, 'init.lua'), configuration.body);
  symlinkSync(join(ROOT, 'bin/overcast-cfn.js'), join(home, 'overcast-cfn'));

  const script = join(ROOT, 'test/editors/neovim.lua');
  const { status, stdout, stderr, error } = spawnSync(
    'nvim',
    ['--headless', '-n', '-u', join(home, 'init.lua'), 'web.yml', '-S', script],
    {
      cwd: project,
      env: { HOME: home, PATH: `${home}${delimiter}${process.env['PATH']}` },
      encoding: 'utf8',
      timeout: 300_000,
    },
  );

  assert.equal(status, 0, error?.message ?? stdout + stderr);
  const { errors, lenses, saved, fixed } = JSON.parse(stdout);
  assert.deepEqual(errors, [{ code: 'ECS-LOAD-BALANCER', underlined: ['ContainerName: wbe'] }]);
  assert.match(lenses.join('\n'), /^STABLE.*On AWS: completes.*\nFAILED.*On AWS: fails.*\nSTABLE/);
  assert.match(lenses.slice(3).join('\n'), /^INVALID.*\nSTABLE/);
  assertGuideText('editors', `${lenses.slice(0, 2).join('\n')}\n`);
  assert.deepEqual([saved, fixed], [template, template]);
});
