// Points a Dockerfile at the local builds of its base images, and leaves the user's tags alone.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { existsSync, join, readFileSync, resolve } from '../../../base/host/index.ts';
import { getRunPrefix } from '../../../base/store/index.ts';
import { replaceSourceImages } from '../../../input/images/index.ts';
import type { BuildSource } from './command.ts';

/** @param run - Receives the path of the Dockerfile to build */
export async function withBaseImages<T>(
  {
    directory,
    dockerFile,
    baseImages = new Map(),
  }: BuildSource & { readonly baseImages?: ReadonlyMap<string, { readonly tag: string }> },
  run: (dockerFile: string) => Promise<T>,
): Promise<T> {
  if (baseImages.size === 0) return run(dockerFile);
  const original = resolve(directory, dockerFile);
  const tags = new Map([...baseImages].map(([written, { tag }]) => [written, tag]));
  const folder = await mkdtemp(join(tmpdir(), getRunPrefix()));
  try {
    const copy = join(folder, 'Dockerfile');
    await writeFile(copy, replaceSourceImages(readFileSync(original, 'utf8'), tags));
    const rules = `${original}.dockerignore`;
    if (existsSync(rules)) await writeFile(`${copy}.dockerignore`, readFileSync(rules));
    return await run(copy);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
