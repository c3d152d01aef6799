import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { findPackageRoot } from '../../src/base/data/index.ts';
import type { TypeFacts } from '../../src/cloudformation/schemas/index.ts';

const FILE = join(findPackageRoot(), 'data/schema-snapshot.json.br');

/** Reads the committed resource schemas, before overrides. */
export function readSnapshot(): readonly TypeFacts[] {
  return JSON.parse(brotliDecompressSync(readFileSync(FILE)).toString('utf8'));
}

export function writeSnapshot(types: readonly TypeFacts[]): void {
  writeFileSync(FILE, brotliCompressSync(JSON.stringify(types)));
}
