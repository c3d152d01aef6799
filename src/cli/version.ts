import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '../base/data/index.ts';

export function readPackageVersion(): string {
  const manifest: { version: string } = JSON.parse(
    readFileSync(join(findPackageRoot(), 'package.json'), 'utf8'),
  );
  return manifest.version;
}
