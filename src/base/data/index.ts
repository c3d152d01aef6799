/** Read-only access to the files that ship with the package. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { assert } from '../common/index.ts';

const cache = new Map<string, unknown>();

/** Returns the package directory, from both the library and the CLI bundle. */
export function findPackageRoot(): string {
  let directory = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(directory, 'package.json'))) {
    assert(dirname(directory) !== directory, 'the package contains package.json');
    directory = dirname(directory);
  }
  return directory;
}

/** Parses a JSON file in `data/` on first use. */
export function readDataFile<T>(name: string): T {
  if (!cache.has(name)) {
    cache.set(name, JSON.parse(readFileSync(join(findPackageRoot(), 'data', name), 'utf8')));
  }
  return cache.get(name) as T;
}
