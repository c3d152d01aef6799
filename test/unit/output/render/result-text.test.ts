import assert from 'node:assert/strict';
import { test } from 'node:test';
import { escapeLogCommands } from '../../../../src/base/common/index.ts';
import { omitDiffContext } from '../../../../src/output/render/diff-text.ts';
import { renderResult } from '../../../../src/output/render/index.ts';
import type {
  FailureResult,
  ResultDocument,
  StackResult,
} from '../../../../src/output/result/index.ts';
import { FAILING, FAILING_SERVICE, STABLE, STABLE_SERVICE } from './documents.ts';

const brief = { color: 0, verbose: false } as const;
/** Without a finding, the deployments and events of the service are the evidence. */
const UNEXPLAINED: ResultDocument = { ...FAILING, diagnosis: [] };

test('a failed stack shows its verdict, finding, failure and stopped tasks', () => {
  assert.equal(
    renderResult(FAILING, brief),
    `error[ECS-CONTAINER-EXITS]: app (web:1) exits with code 1 after 2 s, in 3 tasks of 3
  --> stack.yml:9:18  Web
  9 |         - Image: web:1
    |                  ^
  Container output: Error: no database
  help: look at the last output above; the process ends by itself

Web  AWS::ECS::Service  CREATE_FAILED at 00:15.0
  (service web) deployment failed: tasks failed to start.
ECS service Web (web)  0 of 1 running
  3 tasks stopped: EssentialContainerExited, app exit code 1
    app | starting
    app | Error: no database

Not checked  real values (placeholders for VpcId)
             assumed: subnet-1 routes out (no scenario names it); likewise subnet-2, subnet-3, subnet-4

FAILED  demo  ROLLBACK_COMPLETE after 41.5 s (simulated); containers not run
`,
  );
});

test('a stable stack takes a few lines', () => {
  assert.equal(
    renderResult(STABLE, brief),
    `  ECS service Web (web)  1 of 1 running
Outputs
  Url   http://web.example
  Name  web

Not checked  assumed: subnet-1 routes out (no scenario names it); likewise subnet-2, subnet-3, subnet-4

STABLE  demo  CREATE_COMPLETE after 1 min 5 s (simulated); containers not run
`,
  );
});

test('a stop reason stays a sentence without the ID of its deployment', () => {
  const stoppedReason = 'Scaling activity initiated by (deployment ecs-svc/123)';
  const tasks = FAILING_SERVICE.tasks.map((one) => ({
    ...one,
    stopCode: 'ServiceSchedulerInitiated',
    stoppedReason,
  }));
  const stacks = FAILING.stacks.map((one) => ({
    ...one,
    services: [{ ...FAILING_SERVICE, tasks }],
  }));
  assert.match(renderResult({ ...FAILING, stacks }, brief), /initiated by a deployment$/m);
});

test('a service shows its published ports', () => {
  const [task] = FAILING.stacks[0]?.services[0]?.tasks ?? [];
  const [container] = task?.containers ?? [];
  assert(task && container);
  const lineWith = (hostPorts: readonly number[]) => {
    const networkBindings = hostPorts.map((hostPort) => ({
      bindIP: '127.0.0.1',
      containerPort: 80,
      hostPort,
      protocol: 'tcp' as const,
    }));
    const containers = [{ ...container, networkBindings }];
    const tasks = [{ ...task, lastStatus: 'RUNNING' as const, containers }];
    const stacks = STABLE.stacks.map((one) => ({
      ...one,
      services: one.services.map((service) => ({ ...service, tasks })),
    }));
    return renderResult({ ...STABLE, stacks }, brief).split('\n')[0];
  };
  const line = '  ECS service Web (web)  1 of 1 running';
  assert.equal(lineWith([8080]), `${line}  127.0.0.1:8080->80`);
  assert.match(lineWith([1, 2, 3, 4, 5]) ?? '', /:3->80 {2}and 2 more$/);
});

test('findings are limited and notes only counted, unless the output is verbose', () => {
  const [finding] = FAILING.diagnosis;
  assert(finding !== undefined);
  const of = (severity: 'error' | 'warning' | 'note', count: number) =>
    Array.from({ length: count }, (_, at) => ({
      ...finding,
      severity,
      title: `${severity} ${at}`,
    }));
  const many = [...of('note', 1), ...of('warning', 2), ...of('error', 12)];
  const text = renderResult({ ...FAILING, diagnosis: many }, brief);
  assert.match(
    text,
    /\]: error 0[\s\S]*\]: error 9[\s\S]*\]: warning 1[\s\S]*\nerror\[.*: error 10\nerror\[.*: error 11\nnote\[/,
  );
  assert.doesNotMatch(text, /\]: error 10/);
  assert.match(
    renderResult({ ...STABLE, diagnosis: of('note', 2) }, brief),
    /^Not shown {4}2 notes \(--verbose\)\n/,
  );
  const all = renderResult({ ...FAILING, diagnosis: many }, { ...brief, verbose: true });
  assert.match(all, /\nerror\[\S+ error 11[\s\S]*\nnote\[\S+ note 0/);
});

test('verbose output has all assumptions, events and resources, and how to repeat the run', () => {
  const text = renderResult(FAILING, { ...brief, verbose: true });
  for (const part of [
    'subnet-4 routes out',
    '00:05.0  (service web) has started 1 tasks: (task t1).',
    'Resources\n  DELETE_COMPLETE  Web  AWS::ECS::Service  arn:aws:ecs:',
    'Seed 1, took 0.21 s',
  ]) {
    assert.ok(text.includes(part), `"${part}" in:\n${text}`);
  }
});

test('lines wrap at the terminal width without splitting words', () => {
  const lines = renderResult(FAILING, { ...brief, width: 50 }).split('\n');
  assert.ok(lines.includes('  (service web) deployment failed: tasks failed to'));
  assert.ok(lines.includes('  start.'));
});

test('a narrow terminal gets the failed resource and its deployments without overflow', () => {
  const lines = renderResult(UNEXPLAINED, { ...brief, width: 60 }).split('\n');
  assert.ok(lines.some((line) => /^ {2}web:1 +PRIMARY +FAILED +1 +0 +3$/.test(line)));
  const narrow = renderResult(FAILING, { ...brief, width: 30 });
  assert.match(narrow, /^Web {2}AWS::ECS::Service\n {2}CREATE_FAILED at /m);
});

test('color does not change the text', () => {
  const colored = escapeLogCommands(renderResult(FAILING, { ...brief, color: 1 }));
  assert.notEqual(colored, renderResult(FAILING, brief));
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the test looks for them
  assert.equal(colored.replace(/\x1b\[\d+m/g, ''), renderResult(FAILING, brief));
});

test('escape sequences that a container printed do not reach the terminal', () => {
  assert.ok(!renderResult(FAILING, brief).includes('\u001b'));
});

const lastLines: readonly { when: string; change: Partial<StackResult>; gives: string }[] = [
  {
    when: 'refused',
    change: { verdict: 'invalid', status: null, duration: null, operation: 'CREATE', changes: 0 },
    gives: 'INVALID  demo  Rejected; nothing was changed',
  },
  {
    when: 'that passes validation',
    change: { operation: null, status: null, duration: null, changes: 0 },
    gives: 'NOT DEPLOYED (verdict STABLE)  demo  No problems found (static checks only)',
  },
  {
    when: 'that fails validation',
    change: { verdict: 'failed', operation: null, status: null, duration: null },
    gives: 'FAILED  demo  The deployment would fail (static checks only)',
  },
  {
    when: 'without a change',
    change: { operation: 'UPDATE', changes: 0, status: 'UPDATE_COMPLETE', duration: null },
    gives: 'STABLE  demo  No changes (UPDATE_COMPLETE)',
  },
  {
    when: 'whose update changed no resource',
    change: { operation: 'UPDATE', changes: 0, status: 'UPDATE_COMPLETE', duration: 'PT0S' },
    gives: 'STABLE  demo  UPDATE_COMPLETE after 0 s (simulated); containers not run',
  },
  {
    when: 'nested',
    change: { parent: 'arn:aws:cloudformation:us-east-1:000000000000:stack/root/1a2b' },
    gives:
      'STABLE  demo (in root)  CREATE_COMPLETE after 1 min 5 s (simulated); containers not run',
  },
  {
    when: 'hanging',
    change: { verdict: 'would-hang', duration: 'PT36H2M' },
    gives: 'WOULD HANG  demo  CREATE_COMPLETE after 36 h 2 min (simulated); containers not run',
  },
];

for (const { when, change, gives } of lastLines) {
  test(`last line of a stack ${when}`, () => {
    assert.equal(renderResult(withStack(STABLE, change), brief).split('\n').at(-2), gives);
  });
}

test('a summary that does not fit the terminal starts on the next line', () => {
  const [title, summary] = renderResult(STABLE, { ...brief, width: 72 })
    .split('\n')
    .slice(-3);
  assert.equal(title, 'STABLE  demo');
  assert.match(summary ?? '', /^ {2}CREATE_COMPLETE after .*; containers not run$/);
});

const HANGING_ON_AWS = {
  verdict: 'would-hang',
  status: 'ROLLBACK_COMPLETE',
  minutes: { low: 2160, high: 2162 },
  dominatedBy: 'Web reaches its timeout',
  criticalPath: [],
} as const;

test('a hang states its timeout once', () => {
  const stack = { verdict: 'would-hang', onAws: HANGING_ON_AWS } as const;
  assert.deepEqual(renderResult(withStack(FAILING, stack), brief).match(/up to 36 h/g), [
    'up to 36 h',
  ]);
});

test('a nested stack that was only rolled back is not reported as hanging', () => {
  const stack = { verdict: 'would-hang', onAws: HANGING_ON_AWS, parent: 'root' } as const;
  const text = renderResult(withStack(STABLE, stack), brief);
  assert.match(text, /\nNo resource of this stack failed\./);
  assert.doesNotMatch(text, /timeout/);
});

test('a service that an update leaves unchanged is named by its construct', () => {
  const constructPath = 'Shop/Api/Service/Service';
  const services = STABLE.stacks.flatMap((stack) =>
    stack.services.map((service) => ({ ...service, constructPath })),
  );
  const text = renderResult(withStack(STABLE, { services, resources: [] }), brief);
  assert.match(text, /ECS service Api\/Service \(/);
});

test('a failure in a nested stack is named by its construct', () => {
  const [stack] = FAILING.stacks;
  assert.ok(stack?.failure);
  const id = stack.failure.logicalId;
  const failure = { ...stack.failure, logicalId: `Nested93EB27D0/${id}` };
  const resources = stack.resources.map((one) => ({
    ...one,
    constructPath: `Shop/Api/${one.logicalId}`,
  }));
  const stacks = [
    { ...stack, stackName: 'root', stackId: 'root', failure, resources: [] },
    { ...stack, parent: 'root', failure, resources },
  ];
  assert.ok(renderResult({ ...FAILING, stacks }, brief).includes(`\nShop/Api/${id}  AWS::`));
});

test('a hang explains its verdict', () => {
  const text = renderResult(withStack(FAILING, { verdict: 'would-hang' }), brief);
  assert.ok(
    text.includes(
      "\nThis deployment would hang until CloudFormation's default timeout (3 h for a rolling service without a bake time).\n",
    ),
  );
  const failure: FailureResult = {
    logicalId: 'Web',
    reason: 'down',
    source: 'service-event',
    then: null,
    hang: 'likely',
  };
  const guessed = renderResult(withStack(FAILING, { verdict: 'would-hang', failure }), brief);
  assert.match(guessed, /This deployment would very likely hang until/);
});

test('a local problem leaves the outcome on AWS open, unless that is known', () => {
  const here = { verdict: 'undetermined' } as const;
  const onAws = {
    status: 'ROLLBACK_COMPLETE',
    minutes: { low: 1, high: 5 },
    dominatedBy: 'Web',
    criticalPath: [],
    verdict: 'failed',
  } as const;
  const said = (stack: Partial<StackResult>) => renderResult(withStack(FAILING, stack), brief);
  assert.match(said(here), /^Inconclusive: the run does not show whether the stack stabilizes/m);
  assert.match(
    said({ ...here, onAws }),
    /^Apart from the local problem, it has an error that stops it on AWS\.$/m,
  );
});

test('the total does not count a nested stack that was only rolled back as failed', () => {
  const stacks = FAILING.stacks.flatMap((root) => [
    root,
    { ...root, stackName: 'web-Net', parent: root.stackName, failure: null },
  ]);
  const total = renderResult({ ...FAILING, stacks, diagnosis: [] }, brief)
    .split('\n')
    .at(-2);
  assert.match(total ?? '', /^FAILED {2}2 stacks: 1 failed, 1 nested without errors/);
});

test('several stacks get one block each, and then a total', () => {
  const stacks = [...STABLE.stacks, ...FAILING.stacks].map((stack, index) => ({
    ...stack,
    stackName: ['net', 'web'][index] ?? '',
    outputs: {},
  }));
  const lines = renderResult({ ...FAILING, stacks, diagnosis: [] }, brief).split('\n');
  assert.equal(lines.at(-2), 'FAILED  2 stacks: 1 failed, 1 stable; containers not run');
  assert.deepEqual(lines.slice(0, 5), [
    'STABLE  net  CREATE_COMPLETE after 1 min 5 s (simulated); containers not run',
    '  ECS service Web (web)  1 of 1 running',
    '',
    'FAILED  web  ROLLBACK_COMPLETE after 41.5 s (simulated); containers not run',
    '',
  ]);
});

test('healthy services take one line each next to a failing one', () => {
  const well = [1, 2].map((n) => ({ ...STABLE_SERVICE, logicalId: `Well${n}` }));
  const text = renderResult(
    withStack(UNEXPLAINED, { services: [...well, FAILING_SERVICE] }),
    brief,
  );
  const [, after = ''] = text.split('ECS service Web (web)  0 of 1 running');
  assert.ok(
    after.includes('\n\nECS service Well1 (web)  1 of 1 running\nECS service Well2 (web)  1 of 1'),
  );
});

test('without a failure, the latest routine events are shown once each with a count', () => {
  const said = (message: string, count: number) => ({
    id: message,
    at: '2000-01-01T00:00:10.000Z',
    message,
    shape: 'routine' as const,
    count,
  });
  const events = [
    said('(service web) has started 1 tasks: (task 0123456789abcdef0123456789abcdef).', 2),
    said('(service web) is holding at 1 task(s).', 1),
    said('(service web) has started 1 tasks: (task f123456789abcdef0123456789abcdef).', 5),
  ];
  const service = { ...FAILING_SERVICE, events, deployments: [], tasks: [] };
  const text = renderResult(withStack(UNEXPLAINED, { services: [service] }), brief);
  assert.ok(
    text.includes(`ECS service Web (web)  0 of 1 running
  00:10.0  (service web) is holding at 1 task(s).
  00:10.0  (service web) has started 1 tasks: (task f123456789abcdef0123456789abcdef). (7 times)
`),
    text,
  );
});

test('a failing rollback adds its own reason', () => {
  const failure: FailureResult = {
    logicalId: '<stack>',
    reason: 'first',
    source: 'engine',
    then: 'second',
  };
  const stack = { failure, services: [] };
  const text = renderResult(withStack({ ...FAILING, diagnosis: [] }, stack), brief);
  assert.ok(text.includes('Stack failure\n  first\n  The rollback also failed: second\n'), text);
});

test('the prediction for AWS decides the last line if it is worse than the local verdict', () => {
  const onAws = {
    verdict: 'would-hang' as const,
    status: 'ROLLBACK_COMPLETE',
    minutes: { low: 2160, high: 2162 },
    dominatedBy: 'CloudFormation waits for Web',
    criticalPath: [],
  };
  const [prediction, last] = renderResult(withStack(STABLE, { onAws }), brief)
    .split('\n')
    .slice(-3);
  assert.match(last ?? '', /^WOULD HANG ON AWS {2}\S+ {2}CREATE_COMPLETE after /);
  assert.equal(
    prediction,
    'On AWS: hangs for up to 36 h, then ROLLBACK_COMPLETE; CloudFormation waits for Web',
  );
  const { diagnosis } = FAILING;
  const explain = (code: 'TASK-CANNOT-REACH' | 'CONTAINER-EXITED') => {
    const found = diagnosis.map((finding) => ({ ...finding, code }));
    return renderResult({ ...withStack(STABLE, { onAws }), diagnosis: found }, brief)
      .split('\n')
      .at(-4);
  };
  const rest = `locally, but hangs on AWS: ${diagnosis[0]?.title}`;
  assert.equal(explain('TASK-CANNOT-REACH'), `Works ${rest}`);
  assert.equal(explain('CONTAINER-EXITED'), `Completes ${rest}`);
});

function withStack(result: ResultDocument, change: Partial<StackResult>): ResultDocument {
  return { ...result, stacks: result.stacks.map((stack) => ({ ...stack, ...change })) };
}

test('the failure and the service of a CDK stack are named by construct path', () => {
  const [stack] = FAILING.stacks;
  assert.ok(stack);
  const constructPath = 'demo/Api/Service/Service';
  const resources = stack.resources.map((resource) =>
    resource.logicalId === 'Web' ? { ...resource, constructPath } : resource,
  );
  const text = renderResult({ ...FAILING, stacks: [{ ...stack, resources }] }, brief);
  assert.match(text, /^Api\/Service {2}AWS::ECS::Service {2}CREATE_FAILED at \S+$/m);
  assert.match(text, /^ECS service Api\/Service \(web\)/m);
});

test('new findings precede those of the base, and are never cut', () => {
  const [finding] = FAILING.diagnosis;
  assert(finding !== undefined);
  const diagnosis = Array.from({ length: 8 }, (_, at) => ({
    ...finding,
    severity: at === 0 ? ('error' as const) : ('warning' as const),
    title: `problem ${at}`,
    introduced: at > 3,
  }));
  const text = renderResult({ ...FAILING, diagnosis }, brief);
  assert.deepEqual(text.match(/(?<=\]: problem )\d/g), ['4', '5', '6', '7', '0']);
  assert.deepEqual(text.match(/(?<=yml:9: problem )\d/g), ['1', '2', '3']);
});

test('a fix that loses its context keeps its changed lines and its parameters', () => {
  const lines = [
    '@@ -7,4 +7,4 @@',
    ' a',
    '-b',
    '+c',
    ' d',
    '-e',
    '+f',
    ' --parameter-overrides A=1',
  ];
  assert.deepEqual(omitDiffContext(lines), [
    '@@ line 8 @@',
    '-b',
    '+c',
    '@@ line 10 @@',
    '-e',
    '+f',
    ' --parameter-overrides A=1',
  ]);
});

test('a finding in a CDK app points at the app, and never at the synthesized template', () => {
  const where = {
    file: 'cdk.out/Web.template.json',
    line: 226,
    column: 4,
    path: '',
    lineText: '"Properties": {',
  };
  const appSource = { file: 'app.js', line: 5, column: 13 };
  const diagnosis = FAILING.diagnosis.map((one) => ({
    ...one,
    where,
    appSource,
    constructPath: 'demo/Api/Resource',
  }));
  const text = renderResult({ ...FAILING, diagnosis }, brief);
  assert.match(text, /^ {2}--> app\.js:5:13 {2}demo\/Api$/m);
  assert.doesNotMatch(text, /cdk\.out|Properties/);
});
