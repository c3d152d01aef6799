// @slow
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createRepository, git } from '../../integration/check/sample-repository.ts';
import { overcastJson } from '../../support/command.ts';
import { changeTableKey, type Edit, getFault, set } from '../../support/generated-application.ts';
import {
  createChooser,
  type Files,
  generateProject,
  listNewCodes,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const nameTable = set({ 'Orders/TableName': 'orders' });

/** Each fails the update of the table's stack. Its revert would replace the table. */
const FAILURES: readonly (readonly [first: readonly Edit[], change: readonly Edit[]])[] = [
  [[nameTable], [changeTableKey]],
  [[], [changeTableKey, set({ 'Logs/RetentionInDays': 2 })]],
  [[], [changeTableKey, getFault('property type').apply]],
  [[], [changeTableKey, getFault('undefined reference').apply]],
];

/** Each deploys, and a later one keeps the earlier ones. */
const LATER = [
  set({ 'Cluster/Tags': [{ Key: 'team', Value: 'shop' }] }),
  set({ 'Targets/HealthCheckPath': '/health' }),
];

/** Commits all versions except the last, which is the pull request. */
function checkHistory(t: TestContext, [first = {}, ...later]: readonly Files[]) {
  const directory = createRepository(t, first);
  for (const files of later.slice(0, -1)) {
    writeFiles(directory, files);
    git(directory, 'add', '.');
    git(directory, 'commit', '--quiet', '--allow-empty', '--message', 'Change the project');
  }
  writeFiles(directory, later.at(-1) ?? {});
  return overcastJson(['check', '--base', 'HEAD', '--only-new', '--fail-on', 'warning'], directory);
}

function generateHistory(seed: number) {
  const { one, anyLayout } = createChooser(seed);
  const layout = anyLayout();
  const [first, change] = one(FAILURES);
  const later = LATER.slice(0, one([0, 1, 2]));
  const generate = (...edits: readonly Edit[]) => generateProject({ name: 'shop', layout, edits });
  const notes = Array.from({ length: one([0, 6]) }, (_, at) => ({ 'NOTES.md': `Text ${at}` }));
  return {
    first,
    change,
    generate,
    /** The revert can leave the later commits, or undo them too. */
    kept: one([later, []]),
    follow: (...edits: readonly Edit[]): readonly Files[] => [
      ...later.map((_, at) => generate(...edits, ...later.slice(0, at + 1))),
      ...notes,
    ],
  };
}

describe('the check passes the revert of a change that cannot be deployed', () => {
  for (const seed of listSeeds(SEEDS / 50)) {
    test(`SEED=${seed}`, (t) => {
      const { first, change, generate, kept, follow } = generateHistory(seed);
      const versions = [generate(...first), generate(...first, ...change)];
      assert.match(checkHistory(t, versions).result.verdict, /^(failed|invalid)$/);
      const revert = generate(...first, ...kept);
      const { code, result } = checkHistory(t, [
        ...versions,
        ...follow(...first, ...change),
        revert,
      ]);
      assert.deepEqual([listNewCodes(result), code], [[], 0]);
    });
  }
});

describe('the revert of a change that deploys is an update, even after a failed one', () => {
  for (const seed of listSeeds(SEEDS / 100)) {
    test(`SEED=${seed}`, (t) => {
      const { generate, kept, follow } = generateHistory(seed);
      const failing = seed % 2 === 0 ? [getFault('property type').apply] : [];
      const { result } = checkHistory(t, [
        generate(),
        generate(changeTableKey),
        generate(changeTableKey, ...failing),
        ...follow(changeTableKey, ...failing),
        generate(...kept),
      ]);
      assert.deepEqual(listNewCodes(result), ['DATA-LOSS']);
    });
  }
});

/** Each fails only as an update: the name is taken, or the named table would be replaced. */
const UNDEPLOYED: readonly Edit[] = [
  changeTableKey,
  ({ resources }) => {
    resources['Jobs'] = resources['Queue'] ?? assert.fail('The application has a queue');
    Reflect.deleteProperty(resources, 'Queue');
  },
];

describe('a repair is not blamed for another failure of its base, but for the data loss that it sets off', () => {
  for (const seed of listSeeds(SEEDS / 25)) {
    test(`SEED=${seed}`, (t) => {
      const { one, anyLayout } = createChooser(seed);
      const layout = anyLayout();
      const addQueue: Edit = ({ resources }) => {
        resources['Queue'] = {
          tier: 'service',
          Type: 'AWS::SQS::Queue',
          Properties: { QueueName: 'jobs' },
        };
      };
      const generate = (...edits: readonly Edit[]) =>
        generateProject({ name: 'shop', layout, edits: [nameTable, addQueue, ...edits] });
      const earlier = one(UNDEPLOYED);
      const repaired = getFault(one(['lost permission', 'closed port', 'task size'])).apply;
      const history = [generate(), generate(earlier, repaired)];

      const { result } = checkHistory(t, [...history, generate(earlier)]);
      assert.deepEqual(
        listNewCodes(result).filter((code) => code !== 'DATA-LOSS'),
        [],
      );
      const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
      if (result.diagnosis.some(({ code }) => code === 'BASE-FAILED'))
        assert.deepEqual([errors.length > 0, result.failsLikeBase], [true, true]);
      assert.ok(result.diagnosis.every((it) => it.code !== 'DATA-LOSS' || it.introduced));

      const added = getFault('health check timeout');
      const blocked = checkHistory(t, [...history, generate(earlier, added.apply)]);
      assert.ok(listNewCodes(blocked.result).includes(added.code));
    });
  }
});
