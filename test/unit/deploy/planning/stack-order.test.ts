import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planAll } from '../../../../src/deploy/planning/plan-stacks.ts';
import {
  computeDeleteOrder,
  computeDeployOrder,
} from '../../../../src/deploy/planning/stack-order.ts';
import type { StackTarget } from '../../../../src/deploy/targets/targets.ts';
import { createStackTarget, createTestDeployContext } from '../../../support/deploy-context.ts';
import { createSession, deployText, REGISTRY } from '../../../support/world.ts';

const topic = (properties = '') =>
  `Resources: { Topic: { Type: AWS::SNS::Topic, Properties: { ${properties} } } }`;
const EXPORTS = `${topic()}\nOutputs: { Name: { Value: a, Export: { Name: name } } }`;
const CLUSTER = 'Resources: { C: { Type: AWS::ECS::Cluster, Properties: { ClusterName: prod } } }';
const PARAMETER =
  'Resources: { P: { Type: AWS::SSM::Parameter, Properties: { Name: /app/image, Type: String, Value: a } } }';
const SCALING =
  'Resources: { T: { Type: AWS::ApplicationAutoScaling::ScalableTarget, Properties: { ServiceNamespace: ecs, ScalableDimension: "ecs:service:DesiredCount", ResourceId: service/a/b, MinCapacity: 1, MaxCapacity: 2 } } }';
const DEFINITION = 'D: { Type: AWS::ECS::TaskDefinition, Properties: { Family: web } }';
const service = (properties: string, other = '') =>
  `Resources: { S: { Type: AWS::ECS::Service, Properties: { ${properties} } }, ${other} }`;

const rows: readonly {
  what: string;
  first: string;
  second: string;
  waits: boolean;
  existing?: readonly string[];
}[] = [
  { what: 'is unrelated to it', first: topic(), second: topic(), waits: false },
  {
    what: 'imports its export',
    first: EXPORTS,
    second: topic('DisplayName: !ImportValue name'),
    waits: true,
  },
  {
    what: 'reads its output',
    first: EXPORTS,
    second: topic('DisplayName: !GetStackOutput { StackName: first, OutputName: Name }'),
    waits: true,
  },
  {
    what: 'names its resource in an ARN',
    first: CLUSTER,
    second: topic('DisplayName: arn:aws:ecs:us-east-1:000000000000:cluster/prod'),
    waits: true,
  },
  {
    what: 'uses a name with only the same prefix',
    first: CLUSTER,
    second: topic('DisplayName: production'),
    waits: false,
  },
  {
    what: 'has the name of its resource as plain text',
    first: CLUSTER,
    second: topic('DisplayName: prod'),
    waits: false,
  },
  {
    what: 'has an ARN of another type with the same name',
    first: CLUSTER,
    second: topic('DisplayName: arn:aws:ecs:us-east-1:000000000000:task-definition/prod'),
    waits: false,
  },
  { what: 'scales a service too', first: SCALING, second: SCALING, waits: false },
  {
    what: 'runs a service in its cluster',
    first: CLUSTER,
    second: service('Cluster: prod'),
    waits: true,
  },
  {
    what: 'has its own task definition of the same family',
    first: `Resources: { ${DEFINITION} }`,
    second: service('TaskDefinition: web', DEFINITION),
    waits: false,
  },
  {
    what: 'runs its task definition',
    first: `Resources: { ${DEFINITION} }`,
    second: service('TaskDefinition: "web:1"'),
    waits: true,
  },
  {
    what: 'reads the output of a stack of the same name in another Region',
    first: EXPORTS,
    second: `Conditions: { Never: !Equals [a, b] }\n${topic('DisplayName: !If [Never, !GetStackOutput { StackName: first, OutputName: Name, Region: eu-west-1 }, a]')}`,
    waits: false,
  },
  {
    what: 'reads an SSM parameter that it creates',
    first: PARAMETER,
    second: `Parameters: { I: { Type: 'AWS::SSM::Parameter::Value<String>', Default: /app/image } }\n${topic('DisplayName: !Ref I')}`,
    waits: true,
  },
  {
    what: 'removes an import of its export (C12)',
    first: topic(),
    second: topic('DisplayName: b'),
    existing: [EXPORTS, topic('DisplayName: !ImportValue name')],
    waits: true,
  },
];

for (const { what, first, second, waits, existing } of rows) {
  test(`${waits ? 'a stack deploys before' : 'a stack does not delay'} another that ${what}`, async () => {
    const session = createSession();
    for (const [at, text] of (existing ?? []).entries()) {
      await deployText(session, text, { stackName: at === 0 ? 'first' : 'second' });
    }
    const targets = [createStackTarget('first', first), createStackTarget('second', second)];
    assert.deepEqual(order(session, targets), [[], waits ? [0] : []]);
  });
}

test('K4: a stack waits for the dependencies in its assembly, and ignores unselected ones', () => {
  const placed = (id: string, dependsOn: readonly string[]): StackTarget => ({
    ...createStackTarget(id, topic()),
    artifact: { id, dependsOn },
  });
  const targets = [placed('a', []), placed('b', ['a']), placed('c', ['left-out', 'a'])];
  assert.deepEqual(order(createSession(), targets), [[], [0], [0]]);
});

function order(session: ReturnType<typeof createSession>, targets: readonly StackTarget[]) {
  const planned = planAll(createTestDeployContext(session), targets);
  assert('all' in planned, JSON.stringify(planned));
  return computeDeployOrder(planned.all, REGISTRY);
}

const removals: readonly { what: string; texts: readonly string[]; order: readonly string[] }[] = [
  { what: 'unrelated stacks', texts: [topic(), topic()], order: ['second', 'first'] },
  {
    what: 'a stack that imports an export',
    texts: [EXPORTS, topic('DisplayName: !ImportValue name')],
    order: ['second', 'first after second'],
  },
  {
    what: 'a stack that uses a resource by name',
    texts: [CLUSTER, topic('DisplayName: arn:aws:ecs:us-east-1:000000000000:cluster/prod')],
    order: ['second', 'first after second'],
  },
  {
    what: 'an older stack that uses a resource of the newer one by name',
    texts: [topic('DisplayName: arn:aws:ecs:us-east-1:000000000000:cluster/prod'), CLUSTER],
    order: ['first', 'second after first'],
  },
  {
    what: 'two stacks with resources of the same name',
    texts: [
      CLUSTER,
      CLUSTER.replace('ECS::Cluster', 'CloudWatch::Dashboard').replace(
        /P.*/,
        'Properties: { DashboardName: prod, DashboardBody: "{}" } } }',
      ),
    ],
    order: ['second', 'first'],
  },
];

for (const { what, texts, order } of removals) {
  test(`the delete order for ${what} is ${order.join(', ')}`, async () => {
    const session = createSession();
    const deleting = [];
    for (const [at, text] of texts.entries()) {
      const { stack } = await deployText(session, text, {
        stackName: at === 0 ? 'first' : 'second',
      });
      assert.equal(stack.status, 'CREATE_COMPLETE');
      deleting.unshift({ stack });
    }
    const actual = computeDeleteOrder(deleting, REGISTRY).map(({ target: { stack }, after }) =>
      [stack.stackName, ...after.map((one) => `after ${one.stack.stackName}`)].join(' '),
    );
    assert.deepEqual(actual, order);
  });
}
