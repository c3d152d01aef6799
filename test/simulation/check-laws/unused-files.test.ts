// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  type Files,
} from '../../support/generated-project.ts';
import {
  applyEdits,
  createScriptedProject,
  type FileEdit,
  replaceText,
} from '../../support/scripted-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const addSources: readonly FileEdit[] = [
  replaceText('deploy.sh', 'set -e\n', 'set -e\ndocker build -t web:1 web\n'),
  replaceText(
    'infra/access.yml',
    'Resources:',
    'Parameters:\n  Port: { Type: Number }\nResources:',
  ),
  replaceText('infra/access.yml', /8080/g, '!Ref Port'),
  replaceText(
    'deploy.sh',
    'access.yml',
    'access.yml --parameter-overrides file://params/access.json',
  ),
  (files) => {
    files['params/access.json'] = '[{ "ParameterKey": "Port", "ParameterValue": "8080" }]\n';
  },
];

const FAULTS: readonly (readonly [path: string, from: string | RegExp, to: string])[] = [
  ['infra/network.yml', /.*LeftRoutes.*\n/, ''],
  ['infra/platform.yml', /, ManagedPolicyArns: \[.*?\]/, ''],
  ['infra/data.yml', /.*shop-Queue.*\n/, ''],
  ['infra/wiring.yml', /.*AWS::EC2::Route,.*\n/, ''],
  ['infra/web.yml', 'ENABLED', 'DISABLED'],
  ['params/access.json', '8080', '80'],
  ['web/Dockerfile', '8080', '3000'],
];

const COPY_NAMES: readonly ((path: string) => string)[] = [
  (path) => path.replace(/(\.\w+)?$/, '-v2$1'),
  (path) => path.replace(/(\.\w+)?$/, ' copy$1'),
  (path) => path.replace(/(\.\w+)?$/, '.old$1'),
  (path) => `${path}.bak`,
  (path) => `backup/${path}`,
];

function summarize({
  code,
  result,
}: {
  readonly code: number | null;
  readonly result: ResultDocument;
}) {
  return {
    code,
    stacks: result.stacks.map(({ stackName, verdict }) => `${stackName} ${verdict}`),
    findings: result.diagnosis.map((one) =>
      [one.severity, one.code, one.stackName, one.logicalId, one.introduced].join(' '),
    ),
  };
}

describe('an unused file changes nothing', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 200) * FAULTS.length)) {
    test(`SEED=${seed}`, (t) => {
      const { one, some } = createChooser(seed);
      const [path, from, to] = FAULTS[seed % FAULTS.length] ?? assert.fail();
      const base = createScriptedProject('ingress rule', ...addSources);
      const head = applyEdits(base, [replaceText(path, from, to)]);
      const copies: Files = {};
      for (const original of [path, ...some(FAULTS, 2).map(([other]) => other)])
        copies[one(COPY_NAMES)(original)] = one([base, base, head])[original] ?? '';
      const earlier = one([copies, {}]);
      const check = (before: Files, after: Files) =>
        summarize(
          seed % 2 === 0
            ? checkProject(t, { ...head, ...after })
            : checkPullRequest(t, { ...base, ...before }, { ...head, ...after }),
        );
      t.diagnostic(Object.keys(copies).join(', '));
      assert.deepEqual(check(earlier, copies), check({}, {}));
    });
  }
});
