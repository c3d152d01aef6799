// Measures how long `check --base` searches 100,000 source files for a renamed route.
import assert from 'node:assert/strict';
import {
  listProjectFiles,
  loadAgreements,
  resolveRevision,
} from '../../src/input/discovery/index.ts';
import { createDirectory, getRuns, measureCall, measureInTurns, report } from './harness.ts';
import { commitDirectory, walkTree, write, writeTree } from './projects.ts';

const SOURCE = 'export const total = (items) => items.reduce(add, 0);\n'.repeat(40);

function writeApplication(context: string, route: string) {
  const dockerfile = write(context, 'Dockerfile', 'FROM node\nCOPY . .\n');
  write(context, 'server.js', `app.get('${route}', respond);\n`);
  const terms = [{ kind: 'path', value: '/live', role: 'check' }] as const;
  return { context, dockerfile, command: '', terms, hasEnvironmentFiles: false };
}

const old = writeApplication(createDirectory(), '/live');
const { context } = writeApplication(createDirectory(), '/live');
writeTree(context, ['js'], SOURCE, (index) => `module${index}`);
commitDirectory(context);
const next = writeApplication(context, '/ready');
const head = listProjectFiles(context);
// Only the edited files are read from the base, so the others need no copy.
const base = { ...listProjectFiles(old.context), paths: head.paths };
const versions = { base, head, revision: resolveRevision(context, 'HEAD') };
const { findDisagreements } = await loadAgreements();
// The results are kept with the object of the versions, so each search gets a new one.
const search = () => assert.equal(findDisagreements({ ...versions }, old, next).length, 1);
search();
report('one search', process.resourceUsage().maxRSS / 1024, 'MiB', 300);
const { compare } = await measureInTurns(getRuns(5), {
  search: () => measureCall(search),
  walk: () => measureCall(() => walkTree(context)),
});
compare('search', 'walk', 'wallMs', 16);
