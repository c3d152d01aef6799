/**
 * Regenerates the schema snapshot from the installed `@aws-cdk/aws-service-spec` and
 * `@aws/cloudformation-validate`, and lists the changed types. Run with `npm run refresh:schemas`.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '../../src/base/data/index.ts';
import { buildAllTypeFacts } from './facts.ts';
import { readRegistrySchemas } from './registry.ts';
import { readSnapshot, writeSnapshot } from './snapshot.ts';

const VALIDATOR = 'node_modules/@aws/cloudformation-validate/bindings_wasm_bg.wasm';

const SPEC = '@aws-cdk/aws-service-spec';

const types = buildAllTypeFacts(
  readRegistrySchemas(readFileSync(join(findPackageRoot(), VALIDATOR))),
);
const previous = new Map(readSnapshot().map((type) => [type.typeName, JSON.stringify(type)]));
for (const type of types) {
  const before = previous.get(type.typeName);
  if (before !== JSON.stringify(type)) console.log(before ? 'Changed' : 'Added', type.typeName);
  previous.delete(type.typeName);
}
for (const typeName of previous.keys()) console.log('Removed', typeName);
writeSnapshot(types);
const source = `${JSON.stringify({ date: findSpecDate() }, null, 2)}\n`;
writeFileSync(join(findPackageRoot(), 'data/schema-source.json'), source);

/** Returns the day on which the installed service spec was published. */
function findSpecDate(): string {
  const manifest = join(findPackageRoot(), 'node_modules', SPEC, 'package.json');
  const { version } = JSON.parse(readFileSync(manifest, 'utf8'));
  const times = execFileSync('npm', ['view', SPEC, 'time', '--json'], { encoding: 'utf8' });
  return JSON.parse(times)[version].slice(0, 'YYYY-MM-DD'.length);
}
