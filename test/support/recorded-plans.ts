/** Plans that OpenTofu wrote for generated roots, and edits that turn them into bad ones. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import {
  assertDefined,
  copyJson,
  filterObjects,
  getAtPath,
  type JsonObject,
  type JsonValue,
} from '../../src/base/common/index.ts';
import { listGates, type Migration, type Staged } from '../../src/features/migrate/index.ts';
import { ROOT } from './root.ts';

interface Run {
  readonly migration: Migration;
  readonly staged: Staged;
  readonly plans: { readonly [phaseId: string]: JsonObject };
}

export type Edit = (plan: JsonObject) => void;

const FILE = join(ROOT, 'test/fixtures/gate-plans/runs.json.br');
const RUNS: readonly Run[] = JSON.parse(brotliDecompressSync(readFileSync(FILE)).toString());

export const RECORDED_PHASES = RUNS.flatMap(({ plans }) => Object.keys(plans));

/** The recording had no account to import from, so this marks the imported records. */
const IMPORTS: { readonly [phaseId: string]: { readonly [name: string]: string } } = {
  convert: { weighted_apprunner: '_apprunner', weighted_ecs: '_ecs' },
  'convert-rollback': { api_example_com: '' },
};

export function loadPhase(id: string, ...edits: readonly Edit[]) {
  const run = RUNS.find(({ plans }) => id in plans);
  const { migration, staged, plans } = assertDefined(run, `${id} is recorded`);
  const plan = copyJson(plans[id] ?? {});
  for (const [name, suffix] of Object.entries(IMPORTS[id] ?? {})) {
    const importId = `Z0123456789_api.example.com_CNAME${suffix}`;
    set(`aws_route53_record.${name}`, 'importing', { id: importId })(plan);
  }
  for (const edit of edits) edit(plan);
  const gates = listGates(migration, staged);
  return { migration, staged, plan, gates, gate: assertDefined(gates[id], `${id} has a gate`) };
}

export function findEntry(plan: JsonObject, address: string): JsonObject {
  const entry = filterObjects(plan['resource_changes']).find((item) => item['address'] === address);
  return assertDefined(entry, `the plan has ${address}`);
}

export function setAt(path: string, value: JsonValue): Edit {
  return (object) => {
    const steps = path.split('.');
    const name = String(steps.pop());
    (getAtPath(object, steps) as JsonObject)[name] = value;
  };
}

/** Sets a member of a resource's change, such as `after.ttl`. */
export function set(address: string, path: string, value: JsonValue): Edit {
  return (plan) => setAt(`change.${path}`, value)(findEntry(plan, address));
}
