import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { readIncludedFile } from '../../../../src/deploy/targets/included-files.ts';
import { readScenario } from '../../../../src/deploy/targets/targets.ts';

let folder: string;
let path: string;

function readIncluded(location: string, world: JsonObject = {}): string {
  const assets = { 'hash.yml': { hash: 'hash', path, packaging: 'file' } } as const;
  const file = readIncludedFile(location, { folder, assets, world });
  return typeof file === 'string' ? file : file.text;
}

describe('included files', () => {
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'included-'));
    mkdirSync(join(folder, 'parts'));
    path = join(folder, 'parts', 'a.yml');
    writeFileSync(path, 'A: 1');
  });
  after(() => rmSync(folder, { recursive: true }));

  test("an included file is read relative to the template, from the assembly, or from the scenario's artifacts", () => {
    assert.equal(readIncluded('parts/a.yml'), 'A: 1');
    assert.equal(readIncluded('./parts/a.yml'), 'A: 1');
    assert.equal(readIncluded('s3://cdk-assets/hash.yml'), 'A: 1');
    assert.equal(readIncluded('s3://b/k/a.yml', { artifacts: { 's3://b/k/a.yml': path } }), 'A: 1');
  });

  test('F42 an unavailable file is classified as unknown, a missing object or bucket, or an invalid address', () => {
    const artifacts = { 's3://b/a.yml': path };
    assert.equal(readIncluded('s3://b/other.yml'), 'unknown');
    assert.equal(readIncluded('s3://b/other.yml', { artifacts }), 'no-object');
    assert.equal(readIncluded('s3://b/other.yml', { artifacts, buckets: [] }), 'no-object');
    assert.equal(readIncluded('s3://c/other.yml', { artifacts, buckets: [] }), 'no-bucket');
    assert.equal(readIncluded('s3://c/other.yml', { buckets: ['c'] }), 'unknown');
    for (const location of ['', 'parts/b.yml', 'https://x/a.yml', 's3://b']) {
      assert.equal(readIncluded(location), 'no-address');
    }
  });

  test('artifact paths are relative to the scenario file and must exist', () => {
    const scenario = join(folder, 'scenario.yml');
    writeFileSync(
      scenario,
      `world: {artifacts: {s3://b/a.yml: parts/a.yml, s3://b/b.yml: ${path}}}`,
    );
    const world = readScenario(scenario)?.world ?? {};
    assert.equal(readIncluded('s3://b/a.yml', world), 'A: 1');
    assert.equal(readIncluded('s3://b/b.yml', world), 'A: 1');
    const gone = { artifacts: { 's3://b/a.yml': join(folder, 'none.yml') } };
    assert.throws(() => readIncluded('s3://b/a.yml', gone), { code: 'InvalidScenario' });
  });
});
