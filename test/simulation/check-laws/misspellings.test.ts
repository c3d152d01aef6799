// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { set } from '../../support/generated-application.ts';
import {
  checkPullRequest,
  createChooser,
  generateProject,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const PATHS = [
  'Task/ContainerDefinitions/0/Hostnmae',
  'Task/ContainerDefinitions/0/PortMappings/0/AppProtocl',
  'Task/ContainerDefinitions/0/WorkingDirectroy',
  'Task/Famliy',
];

function listAges({ result }: ReturnType<typeof checkPullRequest>) {
  return result.diagnosis
    .filter(({ code }) => code === 'PROPERTY-UNKNOWN')
    .map(
      ({ where, introduced }) => `${where?.path?.split('/').at(-1)} ${introduced ? 'new' : 'old'}`,
    )
    .sort();
}

describe('a misspelled property is new only if the change adds it', () => {
  for (const seed of listSeeds(SEEDS / 50)) {
    test(`SEED=${seed}`, (t) => {
      const { some, anyLayout } = createChooser(seed);
      const layout = anyLayout();
      const generate = (...paths: string[]) =>
        generateProject({ name: 'shop', layout, edits: paths.map((one) => set({ [one]: 'a' })) });
      const [kept = '', added = ''] = some(PATHS, 2);
      assert.deepEqual(
        listAges(checkPullRequest(t, generate(kept), generate(kept, added))),
        [`${kept} old`, `${added} new`].map((one) => one.split('/').at(-1)).sort(),
      );
    });
  }

  test('in a stack that gets another name', (t) => {
    const generate = (name: string) => ({
      'web.json': JSON.stringify({ Resources: createServiceResources({ task: { Famliy: 'a' } }) }),
      'deploy.sh': `aws cloudformation deploy --template-file web.json --stack-name ${name}\n`,
    });
    assert.deepEqual(listAges(checkPullRequest(t, generate('web'), generate('shop'))), [
      'Famliy old',
    ]);
  });
});
