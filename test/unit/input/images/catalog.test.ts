// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { readDataFile } from '../../../../src/base/data/index.ts';
import { getProgramCatalog, type KnownServer } from '../../../../src/input/images/catalog.ts';
import { parseDockerfile } from '../../../../src/input/images/dockerfile.ts';
import { type ImageProfiles, inferTaskDefinition } from '../../../../src/input/images/index.ts';

interface Entry {
  readonly repositories: readonly string[];
  source?: string | undefined;
}

const { images } = readDataFile<{ images: readonly Entry[] }>('container-images.json');
const { servers } = getProgramCatalog();
const TAGS = 'latest 8 14.04 2.3-slim 22-slim 25-jre 29 alpine apache fpm chiseled'.split(' ');
const CONTAINERS: readonly JsonObject[] = [
  {},
  { Command: ['node server.js'] },
  { Command: ['bash'] },
  { Command: ['uvicorn', 'app:app'] },
  { HealthCheck: { Command: ['CMD-SHELL', 'curl localhost:81 || wget localhost:81'] } },
  { HealthCheck: { Command: ['CMD', 'curl', 'localhost:81'] } },
];

function provesFault(container: JsonObject, profiles?: ImageProfiles): boolean {
  const ContainerDefinitions = [{ Name: 'app', ...container }];
  return inferTaskDefinition({ ContainerDefinitions }, { profiles }).some(
    ({ start, healthCheck, checkTarget }) =>
      [start, healthCheck, checkTarget(81)].some((fault) => fault?.isProven),
  );
}

/** Lists the images that prove a fault, when run directly or as the base of a Dockerfile. */
function listProvingImages(names: readonly string[]): readonly string[] {
  return names.filter((Image) => {
    const app = parseDockerfile({ text: `FROM ${Image}`, origin: 'Dockerfile' });
    assert(app !== undefined);
    return CONTAINERS.some(
      (container) => provesFault({ ...container, Image }) || provesFault(container, { app }),
    );
  });
}

function listNames({ repositories }: Entry): readonly string[] {
  return repositories.flatMap((name) => TAGS.map((tag) => `${name.replace('*', '')}:${tag}`));
}

/** Removes the sources for the duration of a synchronous check. */
function withoutSources(entries: readonly { source?: string | undefined }[], run: () => void) {
  const sources = entries.map(({ source }) => source);
  for (const entry of entries) entry.source = undefined;
  try {
    run();
  } finally {
    for (const [at, entry] of entries.entries()) entry.source = sources[at];
  }
}

test('no image proves a fault once its source is removed', () => {
  const names = images.flatMap(listNames);
  assert(listProvingImages(names).length > names.length / 2);
  withoutSources(images, () => assert.deepEqual(listProvingImages(names), []));
});

test('a variant without a source proves nothing, although the others of its image do', () => {
  assert.deepEqual(listProvingImages(['ubuntu:14.04', 'ubuntu:24.04']), ['ubuntu:24.04']);
});

test('no server proves a fault once its source is removed', () => {
  const proves = (line: string) => provesFault({ Image: 'acme/api', EntryPoint: line.split(' ') });
  const lines = ['uvicorn a:a --port 8', 'puma -p 8', 'next start -p 8', 'php -S localhost:8'];
  assert.deepEqual(lines.filter(proves), lines);
  withoutSources(servers, () => assert.deepEqual(lines.filter(proves), []));
});

test('an image without a source is proven by the configuration that its registry reports', () => {
  const reported = {
    source: 'registry',
    origin: 'the registry',
    entrypoint: [],
    cmd: ['sh'],
  } as const;
  assert.equal(provesFault({ Image: 'fedora:41' }), false);
  assert.equal(provesFault({ Image: 'fedora:41' }, { 'fedora:41': reported }), true);
});

test('each source names a commit, a version or a source file', () => {
  const entries: readonly (Entry | KnownServer)[] = [...images, ...servers];
  const pinned = /\/(tree|blob)\/[\da-f]{10}\b|@\d+\.\d+|\w\.c\b/;
  assert.deepEqual(
    entries.filter(({ source }) => source !== undefined && !pinned.test(source)),
    [],
  );
});
