// @slow
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path/posix';
import { test } from 'node:test';
import { readImports } from '../../../support/imports.ts';
import { ROOT } from '../../../support/root.ts';

test('importing the library loads only the descriptors, state and plans of the container runtimes', () => {
  const loaded = new Set(['src/index.ts']);
  for (const file of loaded) {
    for (const { kind, specifier } of readImports(join(ROOT, file))) {
      if (kind === 'static' && specifier.startsWith('.'))
        loaded.add(join(dirname(file), specifier));
    }
  }
  assert.deepEqual(
    [...loaded].filter((file) => /\/(docker|kubernetes|runtime\/containers)\//.test(file)).sort(),
    [
      'src/runtime/backends/docker/backend.ts',
      'src/runtime/backends/kubernetes/backend.ts',
      'src/runtime/containers/empty-databases.ts',
      'src/runtime/containers/state.ts',
      'src/runtime/containers/task-plan.ts',
    ],
  );
});
