// Law: the record of an update does not grow with the number of earlier updates.

import assert from 'node:assert/strict';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../src/index.ts';
import { createTempDir } from '../support/command.ts';
import { CLUSTER, toFargateService } from '../support/deployed-text.ts';

test('a record has only the tasks of its own update', async (t) => {
  const directory = createTempDir(t);
  const [target, stateDir] = ['web.yml', 'state'].map((name) => join(directory, name));
  const update = async (versions: number[]) => {
    for (const version of versions) {
      writeFileSync(target, CLUSTER + toFargateService({ container: `Image: app:${version}` }));
      await deploy({ target, stateDir, runtime: 'simulation', predict: false });
    }
    const folder = join(stateDir, 'records');
    return Math.max(...readdirSync(folder).map((name) => statSync(join(folder, name)).size));
  };
  const early = await update([1, 2, 3]);
  assert.ok((await update([4, 5, 6, 7, 8, 9])) < early * 1.1);
});
