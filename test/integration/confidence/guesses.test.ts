import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { describeOrigin } from '../../../src/base/common/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { checkProject, checkPullRequest } from '../../support/generated-project.ts';
import {
  CLUSTER_STACK,
  createImporter,
  TEXT,
  toFiles,
  VALUE,
  withModes,
} from '../../support/guessed-stacks.ts';
import { createServiceResources, summarizeResult } from '../../support/stack-folder.ts';

type Bodies = Parameters<typeof toFiles>[0];

const withCluster = (bodies: Bodies) => toFiles({ 'cluster.json': CLUSTER_STACK, ...bodies });
const checkStacks = (t: TestContext, bodies: Bodies) => checkProject(t, withCluster(bodies)).result;
const listUnstable = ({ stacks }: ResultDocument) =>
  stacks.flatMap(({ stackName, verdict }) =>
    verdict === 'stable' ? [] : `${stackName} ${verdict}`,
  );
const listOrigins = ({ diagnosis }: ResultDocument) =>
  diagnosis.flatMap(({ restsOn = [] }) => restsOn.map(describeOrigin));
const nest = (TemplateURL: unknown, parameters: object = {}) => ({
  Parameters: { Input: TEXT, ...parameters },
  Resources: {
    ...createServiceResources(),
    Child: {
      Type: 'AWS::CloudFormation::Stack',
      Properties: { TemplateURL, Parameters: { Value: { Ref: 'Input' } } },
    },
  },
});

describe('the search for placeholders', () => {
  test('repairs 20 copies of a stack beside one that fails with every value', (t) => {
    const copies = Array.from({ length: 20 }, (_, at) => [
      `web${at}.json`,
      withModes('bridge', 'host', 'awsvpc'),
    ]);
    const result = checkStacks(t, {
      ...Object.fromEntries(copies),
      'mail.json': withModes('bridge', 'host'),
    });
    assert.equal(result.stacks.length, 22);
    assert.deepEqual(listUnstable(result), ['mail failed']);
  });

  const shared = {
    ...CLUSTER_STACK,
    Parameters: { Value: { ...TEXT, AllowedValues: ['256', '1024'] } },
    Outputs: { ...CLUSTER_STACK.Outputs, Units: { Value: VALUE, Export: { Name: 'units' } } },
  };
  const sized = (Memory: string) =>
    createImporter({}, { task: { Cpu: { 'Fn::ImportValue': 'units' }, Memory } });

  test('changes a value in the stack that exports it', (t) => {
    const result = checkStacks(t, {
      'cluster.json': shared,
      'a.json': sized('4096'),
      'b.json': sized('8192'),
    });
    assert.deepEqual(listUnstable(result), []);
  });

  test('keeps a shared value that another stack needs, and fails neither', (t) => {
    const result = checkStacks(t, {
      'cluster.json': shared,
      'a.json': sized('4096'),
      'b.json': sized('512'),
    });
    assert.deepEqual(listUnstable(result), ['a undetermined']);
  });

  test('separates two stacks whose invented names conflict', (t) => {
    const named = createImporter({}, { service: { ServiceName: VALUE } });
    assert.deepEqual(listUnstable(checkStacks(t, { 'a.json': named, 'b.json': named })), []);
  });
});

describe('an error on a whole resource', () => {
  const service = { TaskDefinition: { 'Fn::Join': [':', ['job', VALUE]] } };

  test('rests on the placeholder in the property that its message names', (t) => {
    const result = checkStacks(t, {
      'web.json': createImporter({ AllowedPattern: '[a-z]+' }, { service }),
    });
    assert.deepEqual(summarizeResult(result), ['undetermined', 'warning VALUE-INVENTED']);
  });

  test('names a default, and stays a failure', (t) => {
    const result = checkStacks(t, {
      'web.json': createImporter({ Default: 'newest' }, { service }),
    });
    assert.equal(result.verdict, 'failed');
    assert.deepEqual(listOrigins(result), ['default of parameter Value = newest']);
  });

  for (const [where, properties] of Object.entries({
    'other properties': { TaskDefinition: 'job:newest', Cluster: VALUE, ServiceName: VALUE },
    'the valid part of the value': { TaskDefinition: { 'Fn::Join': [':', [VALUE, 'newest']] } },
  })) {
    test(`is not excused by a placeholder in ${where}`, (t) => {
      const result = checkStacks(t, { 'web.json': createImporter({}, { service: properties }) });
      assert.deepEqual(summarizeResult(result), ['failed', 'error RESOURCE-FAILED']);
    });
  }
});

describe('a placeholder fits a nested template', () => {
  const counted = (declaration: object = {}) => ({
    Parameters: { Value: { ...TEXT, ...declaration } },
    Resources: createServiceResources({ service: { DesiredCount: VALUE } }),
  });
  const findValue = (t: TestContext, bodies: Bodies) => {
    const { result } = checkProject(
      t,
      toFiles({ ...bodies, 'overcast-cfn.yml': { stacks: { web: { template: 'web.json' } } } }),
    );
    assert.deepEqual(summarizeResult(result), ['stable']);
    assert.equal(result.stacks.length, Object.keys(bodies).length);
    return result.inventions.find(({ name }) => name === 'Input')?.value;
  };
  const bucket = 'https://files.s3.amazonaws.com';
  const join = (...parts: unknown[]) => ({ 'Fn::Join': ['', parts] });
  const PART = { Ref: 'Part' };

  for (const [kind, url, Default] of [
    ['a literal', `${bucket}/parts/child.json`],
    ['an invented bucket', join('https://', PART, '.s3.amazonaws.com/parts/child.json')],
    ['an invented prefix', join(`${bucket}/`, PART, 'child.json')],
    ['a default', PART, `${bucket}/child.json?versionId=4`],
    ['an import', join({ 'Fn::ImportValue': 'files-url' }, '/child.json')],
    ['a selection', { 'Fn::Select': [1, ['none', `${bucket}/child.json`]] }],
  ] as const) {
    test(`whose URL has ${kind}`, (t) => {
      assert.equal(
        findValue(t, {
          'web.json': nest(url, { Part: { ...TEXT, Default } }),
          'parts/child.json': counted(),
        }),
        '1',
      );
    });
  }

  for (const declaration of [
    { Type: 'Number', MinValue: 3, MaxValue: 4 },
    { AllowedValues: ['3'] },
    { AllowedPattern: '3' },
  ]) {
    test(`two levels down that declares ${JSON.stringify(declaration)}`, (t) => {
      const middle = JSON.stringify(nest('leaf.json')).replaceAll('Input', 'Value');
      const bodies = {
        'web.json': nest(`${bucket}/middle.json`),
        'parts/middle.json': middle,
        'parts/leaf.json': counted(declaration),
      };
      assert.equal(findValue(t, bodies), '3');
    });
  }
});

describe('in the update of a base', () => {
  const update = (t: TestContext, before: object, after: object, command?: string) => {
    const script = command && {
      'deploy.sh': `#!/bin/sh\naws cloudformation ${command} --stack-name web\n`,
    };
    const toProject = (body: object) => withCluster({ 'web.json': body, ...script });
    return checkPullRequest(t, toProject(before), toProject(after));
  };
  const level = (Default: string) => createImporter({ Default, AllowedValues: [Default, 'off'] });
  const size = (Default: string, Memory: string) =>
    createImporter({ Default }, { task: { Cpu: VALUE, Memory } });
  const DEPLOY = 'deploy --template-file web.json';

  for (const command of [
    undefined,
    `${DEPLOY} --parameter-overrides Value="$(./read-value)"`,
    `${DEPLOY} --parameter-overrides $(./read-values)`,
    'update-stack --template-body file://web.json',
  ]) {
    test(`an old default that fails gives way to the new one, with ${command ?? 'no command'}`, (t) => {
      for (const { result, code } of [
        update(t, level('low'), level('quiet'), command),
        update(t, size('256', '512'), size('1024', '4096'), command),
      ]) {
        assert.deepEqual([code, ...summarizeResult(result)], [0, 'stable']);
        assert.match(result.assumptions.join('\n'), /The deployment of web sets Value;/);
      }
    });
  }

  test('an old default fails if the deploy command certainly keeps it', (t) => {
    const { result } = update(t, level('low'), level('quiet'), DEPLOY);
    assert.equal(result.verdict, 'invalid');
    assert.deepEqual(listOrigins(result), ['default of parameter Value = low']);
  });

  test('a default with which the base cannot be created is not kept', (t) => {
    const { result } = update(t, size('300', '512'), size('1024', '4096'), DEPLOY);
    assert.deepEqual(summarizeResult(result), ['stable']);
  });

  test('an old default that works is kept', (t) => {
    const { result } = update(t, size('256', '2048'), size('512', '2048'));
    assert.match(result.assumptions.join('\n'), /Value keeps its previous value "256"/);
  });

  for (const next of ['256', '512']) {
    test(`a change that suits neither the old default nor ${next} fails`, (t) => {
      const { result } = update(t, size('256', '512'), size(next, '8192'));
      assert.equal(result.verdict, 'failed');
      assert.deepEqual(listOrigins(result), ['default of parameter Value = 256']);
    });
  }

  test('both versions get the placeholder that works', (t) => {
    const before = withModes('bridge', 'host', 'awsvpc');
    const after = JSON.parse(JSON.stringify(before).replace('api:1', 'api:2'));
    for (const { result } of [update(t, before, before), update(t, before, after)]) {
      assert.deepEqual(summarizeResult(result), ['stable']);
      assert.doesNotMatch(result.assumptions.join('\n'), /creating it fails/);
    }
  });
});

describe('an output that is linked by its name', () => {
  const provider = {
    Resources: CLUSTER_STACK.Resources,
    Outputs: { ClusterName: { Value: { Ref: 'Cluster' } } },
  };
  const user = (task: object, service: object = {}) => ({
    ...createImporter({}, { task, service: { Cluster: { Ref: 'ClusterName' }, ...service } }),
    Parameters: { ClusterName: TEXT },
  });
  const broken = user({ Cpu: '300' });
  const onSpot = user(
    {},
    { LaunchType: undefined, CapacityProviderStrategy: [{ CapacityProvider: 'spare', Weight: 1 }] },
  );
  const listDeclined = ({ project }: ResultDocument) =>
    project?.choices.flatMap(({ subject, reason }) =>
      reason.startsWith('placeholders replace') ? subject : [],
    );

  test('stays if the stack has the same error without it', (t) => {
    const result = checkStacks(t, { 'cluster.json': provider, 'mail.json': broken });
    assert.deepEqual(
      result.stacks.map(({ stackName }) => stackName),
      ['cluster', 'mail'],
    );
    assert.deepEqual([listUnstable(result), listDeclined(result)], [['mail failed'], []]);
  });

  test('is replaced only in the stack that it breaks, even if another stack fails', (t) => {
    const result = checkStacks(t, {
      'cluster.json': provider,
      'jobs.json': onSpot,
      'mail.json': broken,
      'web.json': user({}),
    });
    assert.deepEqual(
      [listUnstable(result), listDeclined(result)],
      [['mail failed'], ['jobs.json']],
    );
    assert.ok(result.stacks.some(({ stackName }) => stackName === 'cluster'));
  });
});
