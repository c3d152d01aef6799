import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { listLastOperations, overcast } from '../../support/command.ts';
import { checkProject, checkPullRequest, listNewCodes } from '../../support/generated-project.ts';
import { toLinkedAssembly } from '../../support/linked-assembly.ts';
import { generateLinkedServices, type LinkedService } from '../../support/linked-services.ts';
import { createRepository } from './sample-repository.ts';

const countOperations = (stack: string) =>
  listLastOperations().filter((name) => name === stack).length;

const WRONG_SIZE = { task: { Cpu: '1024' } };
const UNBALANCED = {
  service: { LoadBalancers: undefined },
  resources: { Targets: undefined, Rule: { Type: 'AWS::Logs::LogGroup' } },
};
/** Only the service rejects the first value, so the search needs a deployment. */
const OPEN_MODE = {
  sections: { Parameters: { Mode: { Type: 'String', AllowedValues: ['bridge', 'awsvpc'] } } },
  task: { NetworkMode: { Ref: 'Mode' }, RequiresCompatibilities: undefined },
};

const generateCopies = (count: number, options: LinkedService) =>
  generateLinkedServices(count, () => ({
    ...UNBALANCED,
    image: 'ghcr.io/example/jobs:1',
    ...options,
  }));

const CASES: readonly (readonly [string, LinkedService, readonly string[]])[] = [
  ['a rejected request', WRONG_SIZE, ['ECS-TASK-SIZE']],
  ['an invalid template', { task: { Memory: { Ref: 'Missing' } } }, ['TEMPLATE-REFUSED']],
  ['a placeholder that does not work', OPEN_MODE, []],
  [
    'a hang beside an unrelated placeholder',
    {
      hangs: true,
      sections: { Parameters: { Count: { Type: 'Number' } } },
      service: { DesiredCount: { Ref: 'Count' } },
    },
    ['TASK-CANNOT-REACH'],
  ],
];

for (const [at, [title, fault, codes]] of CASES.entries()) {
  test(`${title} adds at most ten operations, and none to another service`, (t) => {
    const files = generateLinkedServices(2, (index) => (index === at % 2 ? fault : undefined));
    assert.deepEqual(listNewCodes(checkProject(t, files).result), codes);
    assert.equal(countOperations(`web${1 - (at % 2)}`), 2);
    assert.ok(listLastOperations().length <= 6 + 10);
  });
}

test('faults in the shared stack are all found without further operations on its users', (t) => {
  const Logs = { Type: 'AWS::Logs::LogGroup', Properties: { RetentionInDays: 2 } };
  const Late = {
    Type: 'AWS::EC2::Subnet',
    DependsOn: 'Logs',
    Properties: { VpcId: { Ref: 'Vpc' }, CidrBlock: '10.9.0.0/24' },
  };
  const { result } = checkProject(t, generateLinkedServices(1, undefined, { Logs, Late }));
  assert.deepEqual(result.diagnosis.map(({ logicalId }) => logicalId).sort(), ['Late', 'Logs']);
  assert.equal(countOperations('web0'), 2);
});

test('a stack whose fault could follow from another is deployed again without unrelated stacks', (t) => {
  const Outputs = { Task: { Value: { Ref: 'Task' }, Export: { Name: 'web-task' } } };
  const services = [
    { rule: { Priority: 70_000 }, sections: { Outputs } },
    { hangs: true, task: { Tags: [{ Key: 'peer', Value: { 'Fn::ImportValue': 'web-task' } }] } },
  ];
  const { result } = checkProject(
    t,
    generateLinkedServices(3, (index) => services[index]),
  );
  const stable = result.stacks.flatMap((one) => (one.verdict === 'stable' ? one.stackName : []));
  assert.deepEqual(stable.sort(), ['shared', 'web2']);
  assert.ok(listNewCodes(result).includes('TASK-CANNOT-REACH'));
  assert.ok(result.inventions.some(({ name }) => name === 'web-task'));
  assert.equal(countOperations('web2'), 2);
});

test('a fix with which another stack fails is not verified', (t) => {
  // The second stack creates its group later, so it gets the name only if the first stack fails.
  const Logs = { Type: 'AWS::Logs::LogGroup', Properties: { LogGroupName: 'orders' } };
  const files = generateLinkedServices(2, (index) => ({
    resources: { Logs: { ...Logs, DependsOn: index === 0 ? 'Task' : 'Service' } },
    ...(index === 0 && WRONG_SIZE),
  }));
  const finding = checkProject(t, toLinkedAssembly(files)).result.diagnosis.find(
    ({ code }) => code === 'ECS-TASK-SIZE',
  );
  assert.equal(finding?.fix, undefined);
  assert.match(finding?.suggestedFix?.reason ?? '', /^stack web1 then has the error/);
});

test('copies of a hanging service share the trial of a suggested fix', (t) => {
  const { result } = checkProject(t, generateCopies(2, { hangs: true }));
  const { reason = '', diff = '' } = result.diagnosis[1]?.suggestedFix ?? {};
  assert.equal(reason, 'it adds a public IP address, and it was tried only in stack web0');
  assert.match(diff, /web1\.json.*\+ +"AssignPublicIp": "ENABLED"/s);
  assert.equal(countOperations('web1'), 3);
});

test('a fix is verified only in the stacks in which it was tried', (t) => {
  const { diagnosis } = checkProject(t, generateCopies(13, WRONG_SIZE)).result;
  assert.equal(diagnosis.filter(({ fix }) => fix).length, 12);
  assert.equal(diagnosis.at(-1)?.suggestedFix?.reason, 'it was tried only in stack web0');
});

test('copies share one search for placeholders', (t) => {
  assert.equal(checkProject(t, generateCopies(2, OPEN_MODE)).result.verdict, 'stable');
  assert.equal(countOperations('web1'), 3);
});

test('services of one stack that need the same change get one fix', (t) => {
  const files = generateCopies(1, { hangs: true });
  const { Resources } = JSON.parse(files['web0.json'] ?? '');
  for (const id of ['Mail', 'Jobs', 'Feed']) Resources[id] = Resources.Service;
  const { result } = checkProject(t, {
    ...files,
    'web0.json': JSON.stringify({ Resources }, null, 2),
  });
  assert.deepEqual(
    result.diagnosis.flatMap((one) => one.suggestedFix?.patch.length ?? []),
    [4],
  );
  assert.equal(countOperations('web0'), 6);
});

test('a new default is tried without the other services', (t) => {
  const generate = (Default: string) =>
    generateLinkedServices(2, (index) =>
      index === 0
        ? {
            sections: { Parameters: { Cpu: { Type: 'String', Default } } },
            task: { Cpu: { Ref: 'Cpu' }, Memory: '1024' },
          }
        : undefined,
    );
  const deploy = {
    'deploy.sh':
      'aws cloudformation deploy --template-file web0.json --stack-name web0 --parameter-overrides $EXTRA\n',
  };
  assert.equal(
    checkPullRequest(t, { ...generate('256'), ...deploy }, { ...generate('512'), ...deploy }).code,
    0,
  );
  assert.ok(countOperations('web1') < countOperations('shared'));
});

test('a sound stack takes two operations, however many stacks the project has', (t) => {
  for (const count of [1, 10]) {
    assert.equal(checkProject(t, generateLinkedServices(count)).result.verdict, 'stable');
    assert.equal(listLastOperations().length, 2 * (count + 1));
  }
});

test('a search for placeholders creates the stacks before its own once, however many values it tries', (t) => {
  const count = (wrong: readonly string[]) => {
    const Mode = { Type: 'String', AllowedValues: [...wrong, 'awsvpc'] };
    const own = { ...OPEN_MODE, sections: { Parameters: { Mode } } };
    const files = generateLinkedServices(2, (index) => (index === 0 ? own : undefined));
    assert.deepEqual(listNewCodes(checkProject(t, files).result), []);
    return ['shared', 'web0'].map(countOperations);
  };
  const [shared, own] = count(['bridge']);
  assert.deepEqual(count(['bridge', 'host', 'none']), [shared, own + 2]);
});

test('the search for a cause does not update a stack that its edit cannot reach', (t) => {
  const count = (first: LinkedService) => {
    const changes = [first, { image: 'ghcr.io/example/jobs:2' }];
    const head = generateLinkedServices(2, (index) => changes[index]);
    const { result } = checkPullRequest(t, generateLinkedServices(2), head);
    const causes = result.diagnosis.filter(({ causedBy }) => causedBy?.length === 1);
    return [causes.length, countOperations('web1')];
  };
  const [, passing] = count({ image: 'ghcr.io/example/web:2' });
  const Logs = { Type: 'AWS::Logs::LogGroup', Properties: { LogGroupName: 'orders' } };
  const [causes, blocked] = count({ resources: { Logs }, hangs: true });
  assert.equal(causes, 1);
  // The base of a blocked change is also examined, with both timings.
  assert.ok(blocked <= passing + 2, `${blocked} operations, and ${passing} for a passing change`);
});

test('a search that stops says so at its finding, and the printed --apply still works', (t) => {
  const invalid = { task: { Memory: { Ref: 'Missing' } } };
  const write = (...changes: LinkedService[]) =>
    generateLinkedServices(40, (index) => [invalid, ...changes][index]);
  const head = write(WRONG_SIZE, { service: { DesiredCount: -1 } });
  const directory = createRepository(t, write(), head);
  const args = ['check', '--base', 'HEAD', '--only-new'];
  const { stdout } = overcast(args, directory);
  assert.match(stdout, /search for the edit that causes this stopped at its limit/);
  const [, option = ''] = /available: .*(--apply.*)/.exec(stdout) ?? assert.fail(stdout);
  const applied = overcast([...args, ...option.split(' ')], directory);
  assert.notEqual(
    readFileSync(join(directory, 'web1.json'), 'utf8'),
    head['web1.json'],
    applied.stderr,
  );
});
