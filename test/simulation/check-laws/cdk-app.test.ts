// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { generateApp, OWNER } from '../../support/generated-app.ts';
import { type Edit, FAULTS, getFault, set, TIERS } from '../../support/generated-application.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  type Layout,
  listNewCodes,
  ONE_TEMPLATE,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

/** A wrong container name masks the faults of its port. */
const INDEPENDENT = FAULTS.filter(({ name }) => name !== 'container name');
const nameCluster = set({ 'Cluster/ClusterName': OWNER });

for (const seed of listSeeds(Math.ceil(SEEDS / 200))) {
  const { one, layout: chooseLayout } = createChooser(seed);
  const first = one(INDEPENDENT.filter(({ severity }) => severity === 'error'));
  const second = one(INDEPENDENT.filter(({ code }) => code !== first.code));
  const layout: Layout = {
    ...chooseLayout(TIERS.slice(1, -1)),
    link: seed % 2 ? 'exports' : 'nesting',
  };
  const shop = (...edits: Edit[]) => ({ name: 'shop', layout, edits });
  // Without a use, the stand-in cannot be traced.
  const old = [first.apply, ...one([[nameCluster], []])];

  describe(`a CDK app with a stand-in, ${first.name} and ${second.name} (SEED=${seed})`, () => {
    test('has no new finding without a change', (t) => {
      const base = generateApp(shop(...old, second.apply));
      const { code, result } = checkPullRequest(t, base, {
        ...base,
        'app.cjs': `\n${base['app.cjs']}`,
      });
      assert.deepEqual([listNewCodes(result), code], [[], 0]);
    });

    test('has both faults in any layout, and they do not affect an unrelated stack', (t) => {
      const blog = { name: 'blog', layout: ONE_TEMPLATE, edits: [nameCluster] };
      const { result } = checkProject(t, generateApp(shop(first.apply, second.apply), blog));
      assert.deepEqual(listNewCodes(result), [first.code, second.code].sort());
      assert.match(result.verdict, /failed|invalid|would-hang/);
      assert.equal(
        result.stacks.find(({ stackName }) => stackName === 'blog-network')?.verdict,
        'stable',
      );
    });

    test('is blocked by the fault that the base does not have', (t) => {
      const head = generateApp(shop(...old, second.apply));
      const { code, result } = checkPullRequest(t, generateApp(shop(...old)), head);
      assert.ok(listNewCodes(result).includes(second.code), `${listNewCodes(result)}`);
      assert.notEqual(code, 0);
    });
  });
}

describe('a stand-in', () => {
  const generate = (...edits: Edit[]) =>
    generateApp({ name: 'shop', layout: { link: 'nesting', cuts: ['task'] }, edits });
  const useImage = (image: string) => set({ 'Task/ContainerDefinitions/0/Image': image });
  const noRoute = getFault('no route').apply;
  const badSize = getFault('task size').apply;
  const cases: readonly (readonly [string, readonly Edit[], string])[] = [
    [
      'in an image tag does not explain a missing route',
      [noRoute, useImage(`httpd:${OWNER}`)],
      'would-hang',
    ],
    ['for a whole image can explain a missing route', [noRoute, useImage(OWNER)], 'undetermined'],
    [
      'explains the rejection of its own property',
      [set({ 'Service/DesiredCount': OWNER })],
      'undetermined',
    ],
  ];
  for (const [title, edits, verdict] of cases)
    test(title, (t) => assert.equal(checkProject(t, generate(...edits)).result.verdict, verdict));

  test('that cannot be traced explains a new error only if the base did not run with it', (t) => {
    const verdicts = [generate(), { 'NOTES.md': 'Text' }].map(
      (base) => checkPullRequest(t, base, generate(badSize)).result.verdict,
    );
    assert.deepEqual(verdicts, ['failed', 'undetermined']);
  });

  test('does not explain the conflict of a renamed resource with its predecessor', (t) => {
    const name = set({ 'Service/ServiceName': OWNER });
    const rename: Edit = ({ resources }) => {
      Object.assign(resources, { Api: resources['Service'] });
      Reflect.deleteProperty(resources, 'Service');
    };
    assert.equal(
      checkPullRequest(t, generate(name), generate(name, rename)).result.verdict,
      'failed',
    );
  });
});
