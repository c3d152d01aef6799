import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { nextInt, seedRandom } from '../../../src/base/common/index.ts';
import { type CheckRequest, check, createCheckCache, UserError } from '../../../src/index.ts';
import { linkDirectory } from '../../support/links.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { type ProjectPath, VERSIONS } from './edited-project.ts';

const PATHS = Object.keys(VERSIONS) as ProjectPath[];
const ALL = ['alone', 'billing', 'cluster', 'including', 'orders', 'parent', 'shop', 'sized'];
const LINKED = ['billing', 'cluster', 'orders'];

function createProject(t: TestContext, paths: readonly ProjectPath[] = PATHS) {
  const cwd = writeProjectFolder(t, {});
  const cache = createCheckCache();
  const save = (path: ProjectPath, version: number) => {
    const [file, text] = [join(cwd, path), VERSIONS[path][version]];
    mkdirSync(dirname(file), { recursive: true });
    if (text === undefined) rmSync(file, { force: true });
    else writeFileSync(file, text);
  };
  for (const path of paths) save(path, 0);
  /** Returns the root stacks that reported events. */
  const listDeployed = async (request: CheckRequest = {}) => {
    const names = new Set<string>();
    const recorded: CheckRequest['recorded'] = (events, isOfMany) => {
      for (const event of events) if (event.type === 'stack') names.add(event.stackName);
      request.recorded?.(events, isOfMany);
    };
    await check({ cwd, cache, ...request, recorded });
    return [...names].filter((name) => !name.includes('-')).sort();
  };
  /** Returns all that a caller can observe, except for times and events. */
  const observe = async (request: CheckRequest) => {
    const notes: string[] = [];
    try {
      const outcome = await check({ cwd, ...request, note: (text) => notes.push(text) });
      return { ...outcome, result: { ...outcome.result, wallSeconds: 0 }, notes };
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return { message: error.message, notes };
    }
  };
  const assertFresh = async (request: CheckRequest = {}) => {
    const cached = await observe({ ...request, cache });
    assert.deepEqual(cached, await observe(request));
    return cached.result;
  };
  return { cwd, cache, save, listDeployed, assertFresh };
}

for (const seed of listSeeds(Math.ceil(SEEDS / 200))) {
  test(`after a random edit of each file, the result equals that without a cache (SEED=${seed})`, async (t) => {
    const { save, listDeployed, assertFresh } = createProject(t);
    const random = seedRandom(String(seed));
    const overlays: { [path: string]: string } = {};
    await listDeployed();
    for (const remaining = [...PATHS]; remaining.length > 0;) {
      const [path = 'alone.json'] = remaining.splice(nextInt(random, remaining.length), 1);
      const version = 1 + nextInt(random, VERSIONS[path].length - 1);
      const text = VERSIONS[path][version];
      if (text !== undefined && nextInt(random, 2) === 0) overlays[path] = text;
      else save(path, version);
      // An invalid scenario would hide every later edit.
      if ((await assertFresh({ overlays })) !== undefined) continue;
      delete overlays[path];
      save(path, 0);
    }
  });
}

test('an edit deploys only the stacks that read the file, and those that share their account', async (t) => {
  const { save, listDeployed } = createProject(t);
  assert.deepEqual(await listDeployed(), ALL);
  assert.deepEqual(await listDeployed(), []);
  const edits: readonly [ProjectPath, number, readonly string[]][] = [
    // A new template may be the one that a nested stack or an AWS::Include means.
    ['added.json', 1, ['added', 'including', 'parent']],
    ['added.json', 2, ['added']],
    ['added.json', 0, ['including', 'parent']],
    ['orders.json', 1, LINKED],
    ['orders.json', 0, LINKED],
    ['sized-prod.json', 1, ['sized']],
    ['Dockerfile', 1, ['shop']],
    ['nested/child.json', 1, ['parent']],
    ['parts/family.json', 1, ['including']],
    ['cluster.json', 1, ['billing', 'orders']],
  ];
  for (const [path, version, expected] of edits) {
    save(path, version);
    assert.deepEqual(await listDeployed(), expected, `${path}, version ${version}`);
  }
});

test('an unsaved file counts like a saved one, and saving it deploys nothing', async (t) => {
  const { save, listDeployed } = createProject(t, ['alone.json', 'parent.json']);
  const overlays = { 'nested/child.json': VERSIONS['nested/child.json'][0] };
  await listDeployed();
  assert.deepEqual(await listDeployed({ overlays }), ['parent']);
  save('nested/child.json', 0);
  assert.deepEqual(await listDeployed(), []);
});

test('a stack with an unmatched import is checked again when another template exports a similar name', async (t) => {
  const { save, assertFresh } = createProject(t, []);
  save('added.json', 2);
  const listCodes = async () => (await assertFresh())?.diagnosis.map(({ code }) => code) ?? [];
  assert.ok(!(await listCodes()).includes('IMPORT-UNMATCHED'));
  save('cluster.json', 0);
  assert.ok((await listCodes()).includes('IMPORT-UNMATCHED'));
});

test("a fix is tried again when another environment's parameter file changes", async (t) => {
  const { save, assertFresh } = createProject(t, ['sized-dev.json']);
  const isVerified = async () => (await assertFresh())?.diagnosis.some(({ fix }) => fix);
  save('sized.json', 1);
  save('sized-prod.json', 2);
  assert.equal(await isVerified(), false);
  save('sized-dev.json', 3);
  assert.equal(await isVerified(), true);
});

test('a nested template outside the directory is read only by a call that is not confined', async (t) => {
  const { cwd, assertFresh } = createProject(t, ['parent.json']);
  linkDirectory(
    writeProjectFolder(t, { 'child.json': VERSIONS['alone.json'][0] }),
    join(cwd, 'nested'),
  );
  for (const confine of [true, false, true])
    assert.equal((await assertFresh({ confine }))?.verdict === 'stable', !confine);
});

test('the cache keeps only what the latest call used', async (t) => {
  const { listDeployed } = createProject(t, ['alone.json']);
  await listDeployed();
  await listDeployed({ region: 'eu-west-1' });
  assert.deepEqual(await listDeployed(), ['alone']);
});

test('an aborted call keeps the stacks that it finished or did not reach, but not the one that it ended', async (t) => {
  const { save, listDeployed, assertFresh } = createProject(t, ['shop.json', 'sized.json']);
  await listDeployed();
  save('added.json', 1);
  save('alone.json', 0);
  const controller = new AbortController();
  const recorded: CheckRequest['recorded'] = (events) => {
    if (events.some((event) => event.type === 'stack' && event.stackName === 'alone'))
      controller.abort();
  };
  assert.deepEqual(await listDeployed({ signal: controller.signal, recorded }), ['added', 'alone']);
  assert.deepEqual(await listDeployed(), ['alone']);
  await assertFresh();
});

test('an aborted signal interrupts a call that has nothing to deploy', async (t) => {
  const { cwd, cache, listDeployed } = createProject(t, ['alone.json']);
  await listDeployed();
  const { interrupted, result } = await check({ cwd, cache, signal: AbortSignal.abort() });
  assert.deepEqual([interrupted, result.verdict], [true, 'undetermined']);
});

test('a deployment that was interrupted as with Ctrl-C is not reused', async (t) => {
  const { listDeployed } = createProject(t, ['alone.json']);
  await listDeployed({ interruptible: (interrupt) => interrupt() });
  assert.deepEqual(await listDeployed(), ['alone']);
});

test('a file that changes during a deployment and is then restored gives no mixed result', async (t) => {
  const { save, listDeployed, assertFresh } = createProject(t, [
    'parent.json',
    'nested/child.json',
  ]);
  // The first note follows the plan, which has read the file.
  await listDeployed({ note: () => save('nested/child.json', 1) });
  save('nested/child.json', 0);
  assert.equal((await assertFresh())?.verdict, 'stable');
});

test('a deployment that can run functions is not reused', async (t) => {
  const { listDeployed } = createProject(t, ['alone.json']);
  await listDeployed({ runFunctions: true });
  assert.deepEqual(await listDeployed({ runFunctions: true }), ['alone']);
});

test('changing a result does not change the next one', async (t) => {
  const { cwd, cache, assertFresh } = createProject(t, ['alone.json']);
  for (let call = 0; call < 2; call += 1) {
    const { result } = await check({ cwd, cache });
    Object.assign(result.stacks[0]?.resources ?? [], { length: 0 });
  }
  await assertFresh();
});

test('concurrent calls with different unsaved texts can share a cache', async (t) => {
  const { assertFresh } = createProject(t, ['parent.json']);
  const results = await Promise.all(
    VERSIONS['nested/child.json']
      .slice(0, 2)
      .map((text = '') => assertFresh({ overlays: { 'nested/child.json': text } })),
  );
  assert.notEqual(results[0]?.verdict, results[1]?.verdict);
});

test('a value that createCheckCache did not return is an invalid option', async () => {
  await assert.rejects(check({ cache: { kind: 'check-cache' } }), { code: 'InvalidOption' });
});
