// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createResources, splitIntoStacks } from '../support/attached-project.ts';
import { overcastJson } from '../support/command.ts';
import { writeProjectFolder } from '../support/project-folder.ts';

const explain = (t, lines: string[], files = {}) =>
  overcastJson(
    ['explain', 'paste.txt'],
    writeProjectFolder(t, { ...files, 'paste.txt': lines.join('\n') }),
  ).result;
const handler = (text: string, code: string) =>
  `Resource handler returned message: "${text}" (RequestToken: 1, HandlerErrorCode: ${code})`;
const row = (status: string, type = 'ECS::Service', id = 'Web') =>
  `2:10:05 AM | ${status} | AWS::${type} | ${id}`;
const TAKEN = handler(
  "Resource of type 'AWS::ECS::Service' with identifier 'web' already exists.",
  'AlreadyExists',
);

test('an unknown message gets the kind of its handler code and one command', (t) => {
  const { diagnosis, investigation } = explain(t, [
    row('CREATE_FAILED'),
    handler('Too much flange', 'ServiceLimitExceeded'),
  ]);
  assert.match(diagnosis[0].hint, /not a known message.* a quota/);
  assert.equal(investigation.cause, 'unknown');
  assert.match(investigation.next.command, /--from-aws/);
});

test('a reason on the next line gives the findings of one on the same line', (t) => {
  for (const reason of [
    TAKEN,
    handler('Exceeded attempts to wait', 'NotStabilized'),
    'The flange wobbles',
  ]) {
    const [same, next] = [' ', '\n'].map(
      (gap) => explain(t, [`2026-03-02T11:00:09Z Web CREATE_FAILED${gap}${reason}`]).diagnosis,
    );
    assert.deepEqual(next, same);
  }
  assert.doesNotMatch(
    JSON.stringify(explain(t, ['Web CREATE_FAILED', 'export CODE=opensesame'])),
    /opensesame/,
  );
});

test('the events of a service give the same cause in a rollback as in an update', (t) => {
  const events = {
    'IMAGE-NOT-PULLED':
      'was unable to place a task. Reason: CannotPullContainerError: failed to resolve ref example.com/web:4: not found.',
    'TARGET-UNHEALTHY':
      '(port 80) is unhealthy in (target-group web) due to (reason Health checks failed with these codes: [404]).',
  };
  for (const [code, event] of Object.entries(events))
    for (const status of ['UPDATE_IN_PROGRESS', 'UPDATE_ROLLBACK_IN_PROGRESS']) {
      const [cause, wait] = explain(t, [
        row(status, 'CloudFormation::Stack', 'shop'),
        row('UPDATE_IN_PROGRESS'),
        `(service web) ${event}`,
      ]).diagnosis;
      assert.equal(cause.code, code);
      assert.equal(wait.hint.startsWith('Push the image'), code === 'IMAGE-NOT-PULLED');
    }
});

test('a name that is taken in an update is not a leftover', (t) => {
  assert.match(explain(t, [row('CREATE_FAILED'), TAKEN]).diagnosis[0].hint, /import-existing/);
  for (const reason of [TAKEN, 'web already exists'])
    assert.match(
      explain(t, [row('UPDATE_FAILED'), reason]).diagnosis[0].hint,
      /replaces.*do not delete it(?!.*import)/,
    );
});

test('the failed deletion of a stack names its resources and the next command', (t) => {
  const [first] = explain(t, [
    'shop DELETE_FAILED The following resource(s) failed to delete: [Files, Vpc].',
  ]).diagnosis;
  assert.match(first.hint, /Files, Vpc.*describe-stack-events --stack-name shop/s);
});

test('the files choose among the causes of a message', (t) => {
  const message =
    'ResourceInitializationError: failed to invoke EFS utils commands to set up EFS volumes: stderr: Failed to resolve "fs-1.efs.us-east-1.amazonaws.com"';
  const resources = createResources();
  assert.equal(explain(t, [message], splitIntoStacks(resources)).investigation.cause, 'likely');
  delete resources.Vpc.Properties.EnableDnsHostnames;
  const { diagnosis, investigation } = explain(t, [message], splitIntoStacks(resources));
  assert.equal(investigation.cause, 'found');
  assert.match(diagnosis[0].where.path, /^Resources\/Vpc/);
});

test('words that many messages have are a cause only with their handler code', (t) => {
  const rate = (reason: string) =>
    explain(t, [row('CREATE_FAILED', 'RDS::DBInstance'), reason]).investigation.cause;
  assert.equal(rate(handler('The instance already exists', 'AlreadyExists')), 'found');
  assert.equal(rate('shop already exists'), 'found');
  assert.equal(rate(handler('A maintenance action already exists', 'InvalidRequest')), 'likely');
  assert.equal(
    rate(
      'Received response status [FAILED] from custom resource. Message returned: table users already exists',
    ),
    'likely',
  );
});

test('a template that waits for its listener rule leaves an unattached target group open', (t) => {
  const lines = [
    row('CREATE_FAILED', 'ECS::Service', 'Service'),
    handler(
      'The target group with targetGroupArn arn:aws:x does not have an associated load balancer.',
      'InvalidRequest',
    ),
  ];
  const resources = createResources();
  const rate = () =>
    explain(t, lines, splitIntoStacks(resources, { Rule: 'web' })).investigation.cause;
  assert.equal(rate(), 'found');
  resources.Service.DependsOn = ['Rule'];
  assert.equal(rate(), 'likely');
});

test('an update with an opaque physical ID keeps the warning about the live resource', (t) => {
  const events = (PhysicalResourceId: string) =>
    JSON.stringify({
      StackEvents: [
        {
          ResourceStatus: 'UPDATE_FAILED',
          ResourceStatusReason: TAKEN,
          Timestamp: '2026-03-02T11:00:09Z',
        },
        { ResourceStatus: 'UPDATE_IN_PROGRESS', Timestamp: '2026-03-02T11:00:05Z' },
      ].map((one) => ({
        ...one,
        StackName: 'shop',
        LogicalResourceId: 'Web',
        ResourceType: 'AWS::ServiceDiscovery::Service',
        PhysicalResourceId,
      })),
    });
  assert.match(explain(t, [events('srv-e4anhexample0004')]).diagnosis[0].hint, /do not delete it/);
  assert.match(explain(t, [events('orders')]).diagnosis[0].hint, /^Another resource/);
});

test('a message without its event warns of the live resource', (t) => {
  assert.match(explain(t, [TAKEN]).diagnosis[0].hint, /do not delete it.*import-existing/);
});

test('the failed deletion of a nested stack asks for the events of that stack', (t) => {
  const [first] = explain(t, [
    row('DELETE_IN_PROGRESS', 'CloudFormation::Stack', 'shop'),
    `${row('DELETE_FAILED', 'CloudFormation::Stack', 'Data')} The following resource(s) failed to delete: [Files].`,
  ]).diagnosis;
  assert.match(first.hint, /--stack-name '<physical ID of Data>'/);
});
