// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type Edit, getFault, set, TIERS } from '../../support/generated-application.ts';
import {
  checkProject,
  createChooser,
  generateProject,
  listNewCodes,
  ONE_TEMPLATE,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

type Case = readonly [code: string, apply: Edit];

const CONTAINER = 'Task/ContainerDefinitions/0';
const toCase = (name: string): Case => [getFault(name).code, getFault(name).apply];

/** ECS rejects a part of the task definition that decides nothing about its service. */
const IN_CONTAINER: readonly Case[] = [
  ['ECS-LOG-CONFIGURATION', set({ [`${CONTAINER}/LogConfiguration/Options`]: {} })],
  [
    'ECS-HEALTH-CHECK',
    set({ [`${CONTAINER}/HealthCheck`]: { Command: ['CMD', 'true'], Interval: 1 } }),
  ],
  ['ECS-TASK-SIZE', set({ [`${CONTAINER}/Memory`]: 4096 })],
];

/** The service needs each of these resources. */
const REJECTED: readonly Case[] = [
  ...IN_CONTAINER,
  ['ECS-REQUEST', set({ [`${CONTAINER}/Essential`]: false })],
  ['PROPERTY-VALUE', set({ 'Logs/LogGroupName': 'shop:web' })],
  ['RESOURCE-FAILED', set({ 'Cluster/ClusterName': 'shop cluster' })],
  toCase('health check timeout'),
];

/** The properties of the service show these. */
const IN_SERVICE: readonly Case[] = [
  [
    'ECS-NETWORK',
    ({ resources }) => delete resources['Service']?.Properties['NetworkConfiguration'],
  ],
  toCase('container name'),
  ['ECS-PLACEMENT', set({ 'Service/PlacementConstraints': [{ Type: 'distinctInstance' }] })],
];

/** Only running tasks show these. */
const IN_TASKS = ['no route', 'closed port', 'lost permission'].map(toCase);

const PAIRS = [
  ...REJECTED.flatMap((first) => IN_SERVICE.map((second) => [first, second] as const)),
  ...IN_CONTAINER.flatMap((first) => IN_TASKS.map((second) => [first, second] as const)),
];

describe('a rejected resource hides no independent fault of those that need it', () => {
  for (const seed of listSeeds(SEEDS / 25)) {
    test(`SEED=${seed}`, (t) => {
      const { one, anyLayout } = createChooser(seed);
      const pair = PAIRS[(seed * 7) % PAIRS.length] ?? [];
      const layout = one([ONE_TEMPLATE, anyLayout(TIERS.slice(1, -1))]);
      const files = generateProject({ name: 'shop', layout, edits: pair.map(([, edit]) => edit) });
      const found = listNewCodes(checkProject(t, files).result);
      assert.deepEqual(
        found,
        pair.map(([code]) => code).sort(),
        `${found} in ${JSON.stringify(layout)}`,
      );
    });
  }
});
