// @slow
import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { listLastOperations } from '../../support/command.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  type Files,
} from '../../support/generated-project.ts';
import { toLinkedAssembly } from '../../support/linked-assembly.ts';
import { generateLinkedServices, type LinkedService } from '../../support/linked-services.ts';
import { forEachSeed, SEEDS } from '../../support/seeds.ts';

const createLogs = (Properties: object) => ({ Logs: { Type: 'AWS::Logs::LogGroup', Properties } });

const FAULTS: readonly LinkedService[] = [
  { hangs: true },
  { task: { Cpu: '1024' } },
  { task: { Cpu: '1024' }, hangs: true },
  { task: { Memory: { Ref: 'Missing' } }, hangs: true },
  { resources: createLogs({ RetentionInDays: 2 }), hangs: true },
  { rule: { Priority: 1 } },
  {
    sections: { Parameters: { Mode: { Type: 'String', AllowedValues: ['bridge', 'awsvpc'] } } },
    task: { NetworkMode: { Ref: 'Mode' } },
  },
];

const CONFLICTS: readonly LinkedService[] = [
  {},
  { rule: { Priority: 50 } },
  { service: { ServiceName: 'orders' } },
  { resources: createLogs({ LogGroupName: 'orders' }) },
];

/** A transform can have any effect, so every trial then deploys all stacks. */
function preventSelection(files: Files): Files {
  const shared = {
    ...JSON.parse(files['shared.json'] ?? ''),
    Transform: 'AWS::LanguageExtensions',
  };
  return { ...files, 'shared.json': `${JSON.stringify(shared, null, 2)}\n` };
}

function summarize({ stacks, diagnosis }: ResultDocument) {
  return {
    stacks: stacks
      .map(({ stackName, verdict, onAws }) => [stackName, verdict, onAws?.verdict])
      .sort(),
    findings: diagnosis
      .map((one) => [
        one.stackName,
        one.code,
        one.severity,
        one.logicalId,
        one.causedBy?.map(({ file, line }) => `${basename(file)}:${line}`),
        one.fix?.patch,
        one.suggestedFix?.patch,
      ])
      .sort(),
  };
}

test('trials of the affected stacks give the same findings, causes and fixes as trials of all stacks', (t) => {
  forEachSeed(Math.ceil(SEEDS / 100), (seed) => {
    const { one, some } = createChooser(seed);
    const [faulty, rival, other] = some([0, 1, 2, 3], 3);
    const conflict = one(CONFLICTS);
    const services = new Map([
      [faulty, { ...conflict, ...one(FAULTS) }],
      [rival, conflict],
      [other, one([{}, one(FAULTS)])],
    ]);
    const head = generateLinkedServices(4, (index) => services.get(index));
    const check = (prepare: (files: Files) => Files) =>
      seed % 2 === 1
        ? checkPullRequest(t, prepare(generateLinkedServices(4)), prepare(head))
        : checkProject(t, toLinkedAssembly(prepare(head)));
    const partial = check((files) => files);
    const count = listLastOperations().length;
    assert.deepEqual(summarize(partial.result), summarize(check(preventSelection).result));
    assert.ok(count <= listLastOperations().length);
  });
});

test('dropping a guessed link runs only the stacks that it reaches, and gives the same findings', (t) => {
  const linked = {
    sections: { Parameters: { ClusterName: { Type: 'String' } } },
    service: { Cluster: { Ref: 'ClusterName' } },
  };
  const broken = JSON.stringify({
    Resources: { Cluster: { Type: 'AWS::ECS::Cluster' }, ...createLogs({ RetentionInDays: 2 }) },
    Outputs: { ClusterName: { Value: { Ref: 'Cluster' } } },
  });
  forEachSeed(Math.ceil(SEEDS / 100), (seed) => {
    const { one, some } = createChooser(seed);
    const [user, other, sound] = some([0, 1, 2], 3);
    const services = new Map<number | undefined, LinkedService>([
      [user, { ...linked, hangs: one([false, true]) }],
      [other, one([{}, ...FAULTS.slice(0, 3)])],
    ]);
    const files = {
      ...generateLinkedServices(3, (index) => services.get(index)),
      'cluster.json': broken,
    };
    const check = (project: Files) => {
      const { code, result } = checkProject(t, project);
      assert.match(JSON.stringify(result.project), /linked by name/);
      const count = listLastOperations().filter((name) => name === `web${sound}`).length;
      return { count, outcome: { code, ...summarize(result) } };
    };
    const [partial, whole] = [check(files), check(preventSelection(files))];
    assert.deepEqual(partial.outcome, whole.outcome);
    assert.equal(partial.count, 2);
  });
});
