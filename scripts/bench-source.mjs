// Measures how long `check --base` searches 100,000 source files for a renamed route.
// Run `node scripts/bench-source.mjs` after a build.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  listProjectFiles,
  loadAgreements,
  resolveRevision,
} from '../dist/lib/src/input/discovery/index.js';

const FOLDERS = 2000;
const FILES_PER_FOLDER = 50;
const SOURCE = 'export const total = (items) => items.reduce(add, 0);\n'.repeat(40);

function writeApplication(context, route) {
  mkdirSync(context, { recursive: true });
  const dockerfile = join(context, 'Dockerfile');
  writeFileSync(dockerfile, 'FROM node\nCOPY . .\n');
  writeFileSync(join(context, 'server.js'), `app.get('${route}', respond);\n`);
  return {
    context,
    dockerfile,
    command: '',
    terms: [{ kind: 'path', value: '/live', role: 'check' }],
  };
}

const root = mkdtempSync(join(tmpdir(), 'overcast-bench-'));
try {
  const old = writeApplication(join(root, 'base'), '/live');
  const { context } = writeApplication(join(root, 'head'), '/live');
  for (let index = 0; index < FOLDERS; index++) {
    const folder = join(context, `module${index}`);
    mkdirSync(folder);
    for (let file = 0; file < FILES_PER_FOLDER; file++)
      writeFileSync(join(folder, `${file}.js`), SOURCE);
  }
  const settings = ['-c', 'user.name=Bench', '-c', 'user.email=bench@example.com'];
  for (const command of ['init -q', 'add .', 'commit -qm Base'])
    execFileSync('git', [...settings, ...command.split(' ')], { cwd: context });
  const next = writeApplication(context, '/ready');
  const head = listProjectFiles(context);
  // Only the edited files are read from the base, so the others need no copy.
  const base = { ...listProjectFiles(old.context), paths: head.paths };
  const versions = { base, head, revision: resolveRevision(context, 'HEAD') };
  const { findDisagreements } = await loadAgreements();
  const [start, cpu] = [performance.now(), process.cpuUsage()];
  const found = findDisagreements(versions, old, next);
  if (found.length !== 1) throw new Error(`Expected 1 disagreement, but found ${found.length}`);
  const { user, system } = process.cpuUsage(cpu);
  const [wallMs, cpuMs, megabytes] = [
    performance.now() - start,
    (user + system) / 1000,
    process.resourceUsage().maxRSS / 1024,
  ].map(Math.round);
  console.log(`Source search: ${wallMs} ms (${cpuMs} ms of CPU), ${megabytes} MB`);
} finally {
  rmSync(root, { recursive: true });
}
