// @slow

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { explainService, type ResultDocument } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';
import { explainEvidence, explainFromAws } from '../../support/evidence-alone.ts';
import {
  createStoppedTask,
  startStubAccount,
  toServiceArn,
  toStackId,
} from '../../support/stub-account.ts';
import { startRouter } from '../../terraform/router.ts';

const ECS = 'arn:aws:ecs:eu-west-1:111122223333';
const DEFINITION = `${ECS}:task-definition/api:1`;
const EXPRESS = 'AWS::ECS::ExpressGatewayService';
const DENIAL =
  'AccessDenied: User: arn:aws:sts::111122223333:assumed-role/web-Infra/ECS is not authorized to perform: ec2:DescribeVpcs';
const VAGUE = 'Exceeded attempts to wait';
const ago = (minutes: number) => Math.floor(Date.now() / 1000) - minutes * 60;
const toText = ({ diagnosis }: ResultDocument) =>
  diagnosis
    .flatMap(({ severity, title, evidence, hint }) => [
      `${severity}: ${title}`,
      ...evidence.map(({ text }) => text),
      hint,
    ])
    .join('\n');

/** Serves the stub account, and the given replies to further operations. */
async function open(t: TestContext) {
  const { state, request } = await startStubAccount(t);
  const replies: { [operation: string]: object } = { LookupEvents: { Events: [] } };
  const inputs: { [operation: string]: object[] } = {};
  const router = await startRouter(async (call) => {
    const operation = call.action.split(':')[1] ?? '';
    inputs[operation] = [...(inputs[operation] ?? []), call.input];
    const body = replies[operation];
    if (body === undefined) return call.forward(request.endpointUrl);
    const headers = { 'content-type': 'application/x-amz-json-1.1' };
    return { status: '__type' in body ? 400 : 200, headers, body: JSON.stringify(body) };
  });
  t.after(() => router.close());
  const options = { ...request, endpointUrl: router.url };
  const explain = async () => {
    const save = createTempDir(t);
    const { result } = await explainFromAws({ ...options, save });
    assert.equal(toText((await explainEvidence({ evidence: [save] })).result), toText(result));
    return result;
  };
  const explainAlone = async () =>
    (await explainService({ ...options, service: 'shop/api' })).result;
  state.stacks.web.template = 'Resources: {Topic: {Type: AWS::SNS::Topic}}';
  return { state, replies, inputs, explain, explainAlone };
}

/** The stack has waited for a service without tasks, whose revision has these managed resources. */
async function openRevision(
  t: TestContext,
  ecsManagedResources: object,
  { minutes = 37, operation = 'CREATE', type = EXPRESS } = {},
) {
  const account = await open(t);
  const { state, replies } = account;
  const createdAt = ago(minutes);
  const status = `${operation}_IN_PROGRESS`;
  state.stacks.web.events = [
    ['web', status, toStackId('web'), { Timestamp: createdAt - 2 }],
    ['Service', status, toServiceArn('api'), { Timestamp: createdAt - 1, ResourceType: type }],
  ];
  state.tasks = [];
  const deployment = { id: 'ecs-svc/1', status: 'PRIMARY', rolloutState: 'IN_PROGRESS' };
  state.service = {
    clusterArn: `${ECS}:cluster/shop`,
    deployments: [{ ...deployment, taskDefinition: DEFINITION, desiredCount: 1, createdAt }],
    ...(type === EXPRESS && { resourceManagementType: 'ECS' }),
    ...(operation === 'DELETE' && { status: 'DRAINING' }),
  };
  const arn = `${ECS}:service-revision/shop/api/1`;
  const record = { serviceDeploymentArn: 'd', status: 'IN_PROGRESS', createdAt };
  replies['ListServiceDeployments'] = { serviceDeployments: [record] };
  replies['DescribeServiceDeployments'] = {
    serviceDeployments: [{ ...record, targetServiceRevision: { arn } }],
  };
  replies['DescribeServiceRevisions'] = {
    serviceRevisions: [
      { serviceRevisionArn: arn, taskDefinition: DEFINITION, ecsManagedResources },
    ],
  };
  return account;
}

const fail = (statusReason: string, status = 'FAILED') => ({
  status,
  statusReason,
  updatedAt: ago(30),
});
const inPath = (members: object) => ({ ingressPaths: [members] });
const DENIED_BALANCER = inPath({ loadBalancer: fail(DENIAL, 'PROVISIONING') });

describe('explain --from-aws reports the resources that ECS manages', () => {
  const rows: readonly [name: string, resources: object, expected: RegExp, operation?: string][] = [
    [
      'a denied load balancer',
      DENIED_BALANCER,
      /error: .*load balancer.*\n.*DescribeVpcs[\s\S]*role web-Infra/,
    ],
    [
      'the quota of load balancers',
      inPath({ loadBalancer: fail('TooManyLoadBalancers') }),
      /error: .*\nTooManyLoadBalancers\nRaise the limit/,
    ],
    [
      'a certificate',
      inPath({ certificate: fail('The tag is reserved') }),
      /error: .*certificate.*\nThe tag is reserved/,
    ],
    [
      'a security group in an update',
      { serviceSecurityGroups: [fail('No such VPC')] },
      /error: .*security group.*\nNo such VPC[\s\S]*cancel-update-stack/,
      'UPDATE',
    ],
    [
      'a scaling policy that an SCP denies',
      {
        autoScaling: {
          applicationAutoScalingPolicies: [
            fail(`${DENIAL} with an explicit deny in a service control policy`),
          ],
        },
      },
      /error: .*scaling policy.*\n.*\nNo grant .* service control policy/,
    ],
    [
      'a log group',
      { logGroups: [{ ...fail('The key is disabled'), logGroupName: 'api' }] },
      /error: .*log group api.*\nThe key is disabled/,
    ],
    [
      'an overdue rule without a reason',
      inPath({ rule: fail('', 'PROVISIONING') }),
      /warning: .*listener rule is in PROVISIONING after 37 min/,
    ],
    [
      'a security group in a deletion',
      { serviceSecurityGroups: [fail('DependencyViolation', 'DEPROVISIONING')] },
      /error: .*DEPROVISIONING.*\nDependencyViolation/,
      'DELETE',
    ],
  ];
  for (const [name, resources, expected, operation = 'CREATE'] of rows) {
    it(`of an Express service: ${name}`, async (t) => {
      const result = await (await openRevision(t, resources, { operation })).explain();
      assert.match(toText(result), expected);
      assert.doesNotMatch(toText(result), /Wait\b|scale the service/);
      assert.equal(
        result.verdict,
        expected.source.startsWith('error') ? 'would-hang' : 'undetermined',
      );
      assert.match(`${result.stacks[0]?.duration}`, /^PT37M/);
    });
  }

  it('of an Express service without a stack', async (t) => {
    const { explainAlone, inputs } = await openRevision(t, DENIED_BALANCER);
    const result = await explainAlone();
    assert.equal(inputs['ListServiceDeployments']?.length, 1);
    assert.equal(inputs['DescribeServiceRevisions']?.length, 1);
    assert.equal(result.verdict, 'would-hang');
    assert.match(toText(result), /Allow ec2:DescribeVpcs .* role web-Infra/);
  });

  it('and blames none that is new', async (t) => {
    const result = await (await openRevision(t, DENIED_BALANCER, { minutes: 1 })).explain();
    assert.equal(result.verdict, 'undetermined');
    assert.doesNotMatch(toText(result), /error:|delete-stack/);
  });

  it('and names a denied read', async (t) => {
    const { replies, explain } = await openRevision(t, DENIED_BALANCER);
    replies['DescribeServiceRevisions'] = { __type: 'AccessDeniedException' };
    const result = await explain();
    assert.equal(result.verdict, 'undetermined');
    assert.match(JSON.stringify(result.assumptions), /ecs:DescribeServiceRevisions was denied/);
  });

  it('of a gateway route', async (t) => {
    const gatewayConnections = [{ gatewayRouteArn: 'route-1', status: 'CREATE_FAILED' }];
    const { state, explain } = await openRevision(
      t,
      { gatewayConnections },
      { type: 'AWS::ECS::Service' },
    );
    const message = '(service api) failed to provision a gateway route: InvalidSubnet';
    state.service['events'] = [{ id: '1', createdAt: ago(30), message }];
    assert.match(toText(await explain()), /error: .*gateway route route-1.*\n.*InvalidSubnet/);
  });

  const failResource = async (t: TestContext, ResourceType: string, operation: string) => {
    const account = await open(t);
    account.state.stacks.web.events = [
      ['web', `${operation}_IN_PROGRESS`],
      ['Part', `${operation}_FAILED`, 'part', { ResourceType, ResourceStatusReason: VAGUE }],
    ];
    return account;
  };

  it('of a gateway', async (t) => {
    const { replies, explain } = await failResource(t, 'AWS::ECS::Gateway', 'UPDATE');
    const errors = [
      {
        operation: 'elasticloadbalancing:SetSubnets',
        code: 'InvalidSubnet',
        message: 'No free address',
      },
    ];
    const failures = [{ arn: 'balancer-2', errors }];
    replies['DescribeGateway'] = { gateway: { status: 'UPDATE_FAILED', failures } };
    assert.match(
      toText(await explain()),
      /^error: .*\n.*SetSubnets on balancer-2 .*No free address\n.*Exceeded attempts/,
    );
  });

  const PROVIDER = {
    capacityProviders: [
      { updateStatus: 'CREATE_FAILED', updateStatusReason: 'Invalid instance profile' },
    ],
  };

  it('of a capacity provider', async (t) => {
    const { replies, explain } = await failResource(t, 'AWS::ECS::CapacityProvider', 'CREATE');
    replies['DescribeCapacityProviders'] = PROVIDER;
    assert.match(toText(await explain()), /^error: .*CREATE_FAILED\nInvalid instance profile/);
  });

  it('of the capacity provider of a service that cannot place tasks', async (t) => {
    const { state, replies, explain } = await openRevision(t, {}, { type: 'AWS::ECS::Service' });
    const message = '(service api) was unable to place a task.';
    state.service['events'] = [{ id: '1', createdAt: ago(30), message }];
    state.service['capacityProviderStrategy'] = [{ capacityProvider: 'pool' }];
    replies['DescribeCapacityProviders'] = PROVIDER;
    assert.match(toText(await explain()), /^error: .*provider pool.*\nInvalid instance profile/);
  });
});

describe('explain --from-aws reports a tag that moved', () => {
  const [OLD = '', NEW = ''] = ['a', 'b'].map((digit) => `sha256:${digit.repeat(64)}`);
  const openTasks = async (t: TestContext, serving: JsonObject, imageDigest: string) => {
    const account = await open(t);
    const container = { name: 'api', image: 'example.com:5000/api:1' };
    const { stopCode, stoppedReason, stoppedAt, stoppingAt, ...running } = createStoppedTask(
      9,
      -900,
    );
    account.state.tasks = [
      ...[1, 2, 3].map((id) => ({
        ...createStoppedTask(id, id * 30),
        containers: [{ ...container, exitCode: 1, imageDigest: NEW }],
      })),
      {
        ...running,
        ...{ startedBy: 'ecs-svc/0', lastStatus: 'RUNNING', desiredStatus: 'RUNNING' },
        containers: [{ ...container, imageDigest }],
        ...serving,
      },
    ];
    account.replies['ListServiceDeployments'] = { serviceDeployments: [] };
    return account;
  };

  it('with the digest that works, for a stack and for a service', async (t) => {
    const { explain, explainAlone } = await openTasks(t, {}, OLD);
    for (const result of [await explain(), await explainAlone()])
      assert.ok(
        toText(result).includes(`container api to example.com:5000/api@${OLD}`),
        toText(result),
      );
  });

  it('and prints no command with a placeholder for a rollback that it holds', async (t) => {
    const { state, explain } = await openTasks(t, {}, OLD);
    const deployment = { taskDefinition: DEFINITION, desiredCount: 1 };
    state.stacks.web.events = [
      ['web', 'UPDATE_IN_PROGRESS', toStackId('web'), { Timestamp: ago(62) }],
      ['web', 'UPDATE_ROLLBACK_IN_PROGRESS', toStackId('web'), { Timestamp: ago(61) }],
      ['Service', 'UPDATE_IN_PROGRESS', toServiceArn('api'), { Timestamp: ago(60) }],
    ];
    state.service = {
      runningCount: 1,
      deployments: [
        {
          ...deployment,
          id: 'ecs-svc/1',
          status: 'PRIMARY',
          rolloutState: 'IN_PROGRESS',
          runningCount: 0,
          failedTasks: 9,
          createdAt: ago(59),
        },
        {
          ...deployment,
          id: 'ecs-svc/0',
          status: 'ACTIVE',
          rolloutState: 'COMPLETED',
          runningCount: 1,
          createdAt: ago(900),
        },
      ],
    };
    const wait = (await explain()).diagnosis.find(({ code }) => code === 'STACK-WAITS');
    assert.match(wait?.hint ?? '', new RegExp(`copy of task definition api:1 .*api@${OLD}`));
    assert.equal(wait?.command, undefined);
  });

  it('as one of two possible causes if the task definition has changed too', async (t) => {
    const { explain, explainAlone } = await openTasks(
      t,
      { taskDefinitionArn: `${DEFINITION}0` },
      OLD,
    );
    for (const result of [await explain(), await explainAlone()])
      assert.match(toText(result), new RegExp(`Either can be the cause.*api@${OLD}`));
  });

  it('only if an older, healthy task with the same tag has another digest', async (t) => {
    const twins: readonly [JsonObject, string][] = [
      [{}, NEW],
      [{ healthStatus: 'UNHEALTHY' }, OLD],
      [{ createdAt: ago(0) }, OLD],
      [
        {
          taskDefinitionArn: `${DEFINITION}0`,
          containers: [{ name: 'api', image: 'api:old', imageDigest: OLD }],
        },
        OLD,
      ],
    ];
    for (const twin of twins)
      assert.doesNotMatch(toText(await (await openTasks(t, ...twin)).explain()), /has moved/);
  });
});

describe('explain --from-aws reads the log group of a service that is gone', () => {
  const openGone = async (t: TestContext, streams: { [name: string]: number }) => {
    const account = await open(t);
    const { state, replies } = account;
    const at = (minutes: number) => ({ Timestamp: ago(minutes) });
    const ResourceStatusReason =
      "Error occurred during operation 'ECS Deployment Circuit Breaker was triggered'.";
    state.stacks.web.events = [
      ['web', 'CREATE_IN_PROGRESS', toStackId('web'), at(600)],
      [
        'Task',
        'CREATE_COMPLETE',
        DEFINITION,
        { ...at(599), ResourceType: 'AWS::ECS::TaskDefinition' },
      ],
      ['Service', 'CREATE_IN_PROGRESS', toServiceArn('api'), at(598)],
      ['Service', 'CREATE_FAILED', toServiceArn('api'), { ...at(590), ResourceStatusReason }],
      ['web', 'ROLLBACK_COMPLETE', toStackId('web'), at(585)],
    ];
    state.tasks = [];
    state.environment = [{ name: 'LICENSE', value: 'violet-harbor-42' }];
    state.output = "ModuleNotFoundError: No module named 'tax' (violet-harbor-42)";
    replies['DescribeServices'] = { services: [] };
    replies['DescribeLogStreams'] = {
      logStreams: Object.entries(streams).map(([logStreamName, minutes]) => ({
        logStreamName,
        creationTime: ago(minutes) * 1000,
      })),
    };
    return account;
  };

  it('for the time of the operation, without environment values', async (t) => {
    const streams = {
      'ecs/api/later': 60,
      'ecs/other/1': 592,
      'ecs/api/own': 595,
      'ecs/api/earlier': 900,
    };
    const { explain, inputs } = await openGone(t, streams);
    const result = await explain();
    assert.match(toText(result), /No module named 'tax' \(\*{4}\)/);
    assert.doesNotMatch(JSON.stringify(result), /violet-harbor|Find out why/);
    assert.deepEqual(
      new Set(inputs['GetLogEvents']?.map((input) => (input as JsonObject)['logStreamName'])),
      new Set(['ecs/api/own']),
    );
  });

  it('and says if it has no output from that time', async (t) => {
    const result = await (await openGone(t, { 'ecs/api/later': 60 })).explain();
    assert.equal(result.verdict, 'failed');
    assert.match(JSON.stringify(result.assumptions), /no output from the time of the operation/);
  });
});
