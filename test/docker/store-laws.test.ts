// Law: a bucket or table holds exactly what a plain model says, whatever happens to its stack, the
// other stacks or its folder.

import assert from 'node:assert/strict';
import { cpSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import * as fc from 'fast-check';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { createChooser } from '../support/generated-project.ts';
import { listSeeds } from '../support/seeds.ts';
import { createDockerCli, listObjects } from './docker-cli.ts';
import { buildStandIn } from './stand-ins.ts';
import {
  listRestoreCommands,
  openStoreProject,
  POLICIES,
  RECORD_KINDS,
  type StoreVersion,
} from './store-project.ts';

const STACKS = ['left', 'right'];
const UNINDEXED = ['emptyText', 'otherType'];

interface StackModel {
  version: StoreVersion;
  records: Record<string, string>;
}

const shuffle = async <T>(all: readonly T[], seed: number): Promise<T[]> =>
  (
    await fc.sample(fc.shuffledSubarray([...all], { minLength: all.length }), { seed, numRuns: 1 })
  ).flat();

describe('objects and table items', () => {
  before(() => buildStandIn('moto', MOTO_IMAGE));

  for (const seed of listSeeds(Number(process.env['SEEDS'] ?? 2)))
    test(`agree with a model of two stacks, their policies and copies of the folder, seed ${seed}`, async (t) => {
      const earlier = await listObjects();
      const { one } = createChooser(seed);
      const outside = createDockerCli(t);
      let project = openStoreProject(join(outside.folder, 'project'));
      const models = new Map<string, StackModel>(
        STACKS.map((stack, index) => {
          const policy = POLICIES[(seed + index) % POLICIES.length];
          const replacePolicy = policy === 'Delete' ? 'Delete' : 'Retain';
          return [stack, { version: { policy, replacePolicy, generation: 1 }, records: {} }];
        }),
      );
      const get = (stack: string) => models.get(stack) ?? assert.fail();
      const deploy = (stack: string, change: StoreVersion = {}, options = '') => {
        get(stack).version = { ...get(stack).version, ...change };
        return project.deploy(stack, get(stack).version, options);
      };
      const resume = async () => {
        for (const stack of STACKS)
          assert.doesNotMatch(await deploy(stack), /EMULATOR-DATA-LOST|out of date/);
      };
      const importing = (stack: string) =>
        get(stack).version.policy === 'Delete' ? '' : '--import-existing-resources';
      const restore = async (stack: string, printed: string) => {
        assert.deepEqual(await project.read(stack), {}, 'a new resource starts empty');
        await project.read(stack, 'write("displaced", ["binary", "tagged"])');
        const commands = listRestoreCommands(printed);
        assert.equal(commands.length, 2, printed);
        for (const command of commands) await project.run(command);
        await deploy(stack);
      };
      const next = (stack: string) => ({ generation: (get(stack).version.generation ?? 1) + 1 });
      const recreate = async (stack: string, options: string, isStopped: boolean) => {
        if (isStopped) await project.run('stop');
        await project.run(`delete ${stack}${options}`);
        if (options || get(stack).version.policy === 'Delete') get(stack).records = {};
        await deploy(stack, {}, importing(stack));
        await resume();
      };
      const steps: Record<string, (stack: string) => Promise<unknown>> = {
        stop: () => project.run('stop').then(resume),
        stopOne: (stack) => project.run(`stop ${stack}`).then(() => deploy(stack)),
        replace: async (stack) => restore(stack, await deploy(stack, next(stack))),
        async replaceStopped(stack) {
          await project.run('stop');
          await restore(stack, await deploy(stack, next(stack)));
          await resume();
        },
        async remove(stack) {
          const printed = await deploy(stack, { lacksStores: true });
          await deploy(stack, { ...next(stack), lacksStores: false });
          await restore(stack, printed);
        },
        async addIndex(stack) {
          await deploy(stack, { hasIndex: true });
          await project.run('stop').then(resume);
        },
        delete: (stack) => recreate(stack, '', false),
        deleteStopped: (stack) => recreate(stack, '', true),
        deleteVolumes: (stack) => recreate(stack, ' --volumes', one([true, false])),
        async deleteAll() {
          await project.run(`delete ${STACKS.join(' ')}`);
          for (const stack of STACKS) {
            if (get(stack).version.policy === 'Delete') get(stack).records = {};
            await deploy(stack, {}, importing(stack));
          }
        },
        async copy(stack) {
          if (one([true, false])) await project.run('stop');
          const folder = `${project.cli.folder}-copy`;
          cpSync(project.cli.folder, folder, { recursive: true });
          const copy = openStoreProject(folder);
          assert.notEqual((await copy.cli.run(`exec ${stack}/Web -- true`)).code, 0);
          await copy.run('doctor --clean');
          assert.match(await copy.deploy(stack, get(stack).version), /is a copy of/);
          assert.deepEqual(await copy.read(stack), {}, 'a copy starts empty');
          await copy.read(stack, 'write("copy", ["binary", "tagged"])');
          await copy.run(`delete ${STACKS.join(' ')} --volumes`);
          await resume();
        },
        async move() {
          const folder = `${project.cli.folder}-moved`;
          renameSync(project.cli.folder, folder);
          project = openStoreProject(folder);
          await resume();
        },
      };

      await resume();
      const history: string[] = [];
      for (const [index, name] of (await shuffle(Object.keys(steps), seed)).entries()) {
        const stack = one(STACKS);
        const { version, records } = get(stack);
        history.push(`${name} ${stack}`);
        const kinds = RECORD_KINDS.filter((kind) => !version.hasIndex || !UNINDEXED.includes(kind));
        const erased = `r${one([...history.keys()]) - 1}-`;
        const written = await project.read(
          stack,
          `erase("${erased}"); write("r${index}", ${JSON.stringify(kinds)})`,
        );
        const added = Object.entries(written).filter(([key]) => key.startsWith(`r${index}-`));
        assert.equal(added.length, kinds.length + 1);
        const kept = Object.entries(records).filter(([key]) => !key.startsWith(erased));
        get(stack).records = Object.fromEntries([...kept, ...added]);
        await steps[name]?.(stack);
        for (const other of STACKS)
          assert.deepEqual(await project.read(other), get(other).records, `${other}: ${history}`);
      }

      await project.run(`delete ${STACKS.join(' ')} --volumes`);
      assert.deepEqual(
        (await listObjects()).filter((name) => !earlier.includes(name)),
        [],
      );
    });
});
