import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { listStateWarnings } from '../../../src/deploy/containers/state-in-assets.ts';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createTempDir } from '../../support/command.ts';

test('an asset that contains the state directory gets a warning with the line to add', (t) => {
  const root = writeFiles(createTempDir(t), {
    Dockerfile: '',
    'out/clean/Dockerfile': '',
    'out/copied/infra/.overcast-cfn/lock': '',
  });
  const context = { tx: { workspace: { stateDir: join(root, 'infra/.overcast-cfn') } } };
  const list = (copy: string) =>
    listStateWarnings(context, {
      stackName: 'web',
      imageAssets: { a: { directory: join(root, 'out', copy), dockerFile: 'Dockerfile' } },
    });
  assert.deepEqual(list('clean'), []);
  assert.match(list('copied')[0].hint, /\.dockerignore: infra\/\.overcast-cfn$/);
});
