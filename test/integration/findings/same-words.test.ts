// The law of formats: each has the user's own names, and one label for what was not checked.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatBrief,
  REPORTS,
  renderGithubAnnotations,
  renderResult,
} from '../../../src/output/render/index.ts';
import { mapGeneratedIds } from '../../../src/output/result/index.ts';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const TARGETS = [
  'templates/web-service.yml',
  'templates/tutorial/web.yml',
  'templates/crash-loop.yml --scenario templates/crash-loop.scenario.yml',
];
const OTHER_LABELS =
  /\b(?:Assumed|Assumptions|Placeholders|Guessed)\b|: would-hang|Not checked: Not/;
const CONTEXT = { version: '1', explanations: new Map(), file: 'web.yml', folder: '' };

for (const seed of listSeeds(Math.ceil(SEEDS / 70))) {
  const target = TARGETS[seed % TARGETS.length];
  test(`SEED=${seed}: the formats of "deploy ${target}" use the same words`, () => {
    const { result } = overcastJson(
      `deploy ${target} --ephemeral --runtime simulation --seed ${seed}`.split(' '),
    );
    const arns = [...mapGeneratedIds(result.stacks[0].resources).keys()].filter((id) =>
      id.startsWith('arn:'),
    );
    assert.notEqual(arns.length, 0);
    const { json, ...reports } = REPORTS;
    const texts = [
      ...Object.values(reports).map((render) => render(result, CONTEXT)),
      renderGithubAnnotations(result, CONTEXT),
      formatBrief(result),
    ];
    for (const text of texts) {
      assert.deepEqual(
        arns.filter((arn) => text.includes(arn)),
        [],
        text,
      );
      assert.doesNotMatch(text, OTHER_LABELS);
    }
    assert.doesNotMatch(renderResult(result, { color: 0, verbose: true }), OTHER_LABELS);
    assert(
      arns.every((arn) => json(result).includes(arn)),
      'JSON keeps the IDs',
    );
  });
}

test('a deletion ends with DELETED, and a removed deployment with its own verdict', (t) => {
  const state = ['--state-dir', createTempDir(t)];
  const deploy = ['deploy', 'templates/worker.yml', '--runtime', 'simulation', ...state];
  assert.match(overcast([...deploy, '--rm']).stdout, /^STABLE {2}worker .*\n$/m);
  overcast(deploy);
  assert.match(overcast(['delete', 'worker', ...state]).stdout, /^DELETED {2}worker .*\n$/m);
});

test('the help of a finding does not repeat its title in the terminal, HTML or Markdown', () => {
  const { result } = overcastJson(
    'deploy templates/tutorial/web.yml --ephemeral --runtime simulation'.split(' '),
  );
  assert.match(result.diagnosis[0].hint, /^The load balancer Balancer cannot reach/);
  const terminal = renderResult(result, { color: 0, verbose: false });
  for (const text of [terminal, REPORTS.html(result, CONTEXT), REPORTS.markdown(result)])
    assert.match(text, /(help:|→) security group TaskGroup does not allow/);
});
