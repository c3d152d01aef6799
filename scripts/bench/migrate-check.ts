// Compares `migrate check` on a 10 MB plan with a process that only parses the plan.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { ROOT } from '../../test/support/root.ts';
import {
  createDirectory,
  getRuns,
  measureCommand,
  measureInTurns,
  report,
  toCli,
} from './harness.ts';
import { write } from './projects.ts';

type Item = { address: string; change: { importing: object } };

const PLAN_BYTES = 10e6;

// Repeats the resources of a recorded plan, and imports each of them.
const recorded = readFileSync(join(ROOT, 'test/fixtures/gate-plans/runs.json.br'));
const [{ migration, plans }] = JSON.parse(brotliDecompressSync(recorded).toString());
const plan = plans['hand-over'];
const copies = Math.ceil(PLAN_BYTES / JSON.stringify(plan).length);
const repeat = (items: Item[]) =>
  Array.from({ length: copies }, (_, copy) =>
    items.map((item) => ({ ...item, address: `${item.address}_${copy}` })),
  ).flat();
for (const { root_module } of [plan.planned_values, plan.prior_state.values, plan.configuration])
  root_module.resources = repeat(root_module.resources);
for (const { change } of plan.resource_changes) change.importing = { id: change.before.id };
plan.resource_changes = repeat(plan.resource_changes);
const imports = plan.resource_changes.map(({ address, change }: Item) => ({
  address,
  ...change.importing,
}));
const { partition, account, region } = migration;
const target = { partition, account, region };
const manifest = { schemaVersion: 1, kind: 'adoption', ...target, imports, files: {} };
const digest = createHash('sha256').update(JSON.stringify(manifest)).digest('hex');

const cwd = createDirectory();
write(cwd, 'plan.json', plan);
write(cwd, 'manifest.json', { ...manifest, digest });
const parse = [process.execPath, '-e', 'JSON.parse(fs.readFileSync("plan.json", "utf8"))'];
const check = toCli('migrate check plan.json --phase import --manifest manifest.json');
const { max, compare } = await measureInTurns(getRuns(10), {
  'JSON.parse': () => measureCommand(parse, { cwd }),
  'migrate check': () => measureCommand(check, { cwd }),
});
compare('migrate check', 'JSON.parse', 'wallMs', 5.5);
report('migrate check', max('migrate check', 'megabytes'), 'MB', 300);
