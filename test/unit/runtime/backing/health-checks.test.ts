import assert from 'node:assert/strict';
import { test } from 'node:test';
import { snapshotTasks } from '../../../../src/aws/ecs/index.ts';
import type { ProbeResponse } from '../../../../src/aws/elbv2/index.ts';
import { listResourcesOfType } from '../../../../src/aws/resources/index.ts';
import {
  assertDefined,
  DEFAULT_ACCOUNT,
  type EnvironmentKey,
} from '../../../../src/base/common/index.ts';
import { createHealthCheckService } from '../../../../src/runtime/backing/load-balancers/health-checks.ts';
import type { BackingHost, ContainerTask } from '../../../../src/runtime/containers/index.ts';
import { createEcsContext, createWorld } from '../../../../src/runtime/world/index.ts';
import { createSession, deployText } from '../../../support/world.ts';

const ENV = `${DEFAULT_ACCOUNT}/us-east-1` as EnvironmentKey;
const OWN = '172.18.200.7';
const GROUP = 'AWS::ElasticLoadBalancingV2::TargetGroup';

interface Options {
  readonly isNetwork?: boolean;
  readonly isVpcKnown?: boolean;
  readonly isCluster?: boolean;
  readonly port?: number;
  readonly spec?: object;
}

function formatTemplate({ isNetwork, isVpcKnown = true }: Options): string {
  const [vpc, subnet] = isVpcKnown ? ['!Ref Vpc', '!Ref Subnet'] : ['vpc-0aa1', 'subnet-0aa1'];
  const protocol = isNetwork ? 'TCP' : 'HTTP';
  return `
Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.42.0.0/16 } }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.42.7.0/24 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Route: { Type: AWS::EC2::Route, DependsOn: Attachment,
    Properties: { RouteTableId: !Ref Table, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway } }
  Association: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { RouteTableId: !Ref Table, SubnetId: !Ref Subnet } }
  Clients:
    Type: AWS::EC2::SecurityGroup
    Properties: { GroupDescription: a, VpcId: ${vpc}, SecurityGroupIngress: [{ IpProtocol: '-1', CidrIp: 10.50.8.0/22 }] }
  Group: { Type: ${GROUP}, Properties: { Port: 8000, Protocol: ${protocol}, TargetType: ip, VpcId: ${vpc} } }
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: arn:aws:elasticloadbalancing:us-east-1:000000000000:loadbalancer/${isNetwork ? 'net' : 'app'}/shop/0a1b
      Protocol: ${protocol}
      Port: 81
      DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Group }]
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '256', Memory: '512',
      ContainerDefinitions: [{ Name: app, Image: web }] }
  Web:
    Type: AWS::ECS::Service
    DependsOn: [Route, Association]
    Properties: { TaskDefinition: !Ref Task, LaunchType: FARGATE,
      NetworkConfiguration: { AwsvpcConfiguration: { AssignPublicIp: ENABLED, Subnets: [${subnet}] } } }
`;
}

/** Checks a server twice. It responds with a status, or with 200 or 400 for a Boolean. */
async function checkServer(respond: (host: string) => boolean | number, options: Options = {}) {
  const world = createWorld();
  await deployText(createSession(world), formatTemplate(options));
  const ecs = createEcsContext(world, ENV);
  const { spec } = assertDefined(snapshotTasks(ecs)[0], 'the service has a task');
  const [targetGroup = ''] = listResourcesOfType(ecs.account.other, GROUP)[0] ?? [];
  const task = { spec: { ...spec, ...options.spec }, containers: {}, address: { ipv4: OWN } };
  const host = { findGateway: async () => '172.18.0.1', ...(options.isCluster && { cluster: {} }) };
  const service = createHealthCheckService({ world, host: host as BackingHost });
  const send = async () => {
    const sent: string[] = [];
    const outcome = await service.sendCheck?.({
      task: task as ContainerTask,
      env: ENV,
      signal: new AbortController().signal,
      check: {
        task: spec.task,
        targetGroup,
        container: 'app',
        port: options.port ?? 8000,
        request: { protocol: 'HTTP', path: '/', codes: '200' },
        timeoutMs: 5000,
      },
      async send(header = ''): Promise<ProbeResponse> {
        sent.push(header);
        const response = respond(header);
        return { type: 'code', code: response === true ? 200 : response || 400 };
      },
    });
    const { answer, ...rest } = assertDefined(outcome, 'the service sends checks');
    return { ...rest, code: answer.type === 'code' ? answer.code : undefined, sent };
  };
  return { ...(await send()), next: await send() };
}

test("an Application Load Balancer sends the task's address, and the port unless it is 80", async () => {
  assert.deepEqual((await checkServer(() => true)).sent, [`${OWN}:8000`]);
  assert.deepEqual((await checkServer(() => true, { port: 80 })).sent, [OWN]);
});

test("a container that allows only its subnet's range passes, and then gets only that address", async () => {
  const { code, assumed, next } = await checkServer((host) => host.startsWith('10.42.7.'));
  assert.deepEqual([code, assumed, next.code, next.sent.length], [200, undefined, 200, 1]);
});

test('a container that allows the range of another VPC fails', async () => {
  const { code, rejectedHost } = await checkServer((host) => host.startsWith('10.0.'));
  assert.deepEqual([code, rejectedHost], [400, { host: `${OWN}:8000`, addressOf: 'task' }]);
});

test("a missing page behind host validation is reported with the page's status", async () => {
  const { code, rejectedHost } = await checkServer((host) => host.startsWith('10.42.') && 404);
  assert.deepEqual([code, rejectedHost], [404, undefined]);
});

test('after an address gets past host validation, the rejected one is not sent again', async () => {
  const { code, rejectedHost, next } = await checkServer((host) => host.startsWith(OWN) && 403);
  assert.deepEqual([code, rejectedHost, next.sent], [403, undefined, [`${OWN}:8000`]]);
});

for (const range of ['10.0.', '10.213.', '172.31.', '10.50.8.']) {
  test(`in an unknown VPC, a container that allows ${range}* passes with an assumption`, async () => {
    const { code, assumed } = await checkServer((host) => host.startsWith(range), {
      isVpcKnown: false,
    });
    assert.equal(code, 200);
    assert.match(assumed ?? '', /the range is unknown/);
  });
}

test('a container that allows only localhost fails, and the private ranges are searched once', async () => {
  const { code, rejectedHost, next } = await checkServer((host) => host === 'localhost', {
    isVpcKnown: false,
  });
  assert.deepEqual(
    [code, rejectedHost?.accepted, rejectedHost?.isRangeUnknown],
    [400, 'localhost', true],
  );
  assert(next.sent.length <= 3, next.sent.join());
});

test("a Network Load Balancer sends its own address and the listener's port", async () => {
  const { code, sent, rejectedHost } = await checkServer((host) => host.startsWith(`${OWN}:`), {
    isNetwork: true,
  });
  assert.match(sent[0] ?? '', /^10\.42\.\d+\.\d+:81$/);
  assert.deepEqual([code, rejectedHost?.addressOf], [400, 'load-balancer']);
});

const UNKNOWN_HEADERS: readonly [string, Options, RegExp][] = [
  ['in bridge mode', { spec: { networkMode: 'bridge' } }, /container instance's address/],
  ['on App Runner', { spec: { owner: 'arn:aws:apprunner:us-east-1:0:service/a' } }, /Host header/],
  ['on Kubernetes', { isCluster: true }, /load balancer's Host header/],
];
for (const [where, options, name] of UNKNOWN_HEADERS) {
  test(`${where}, a rejected Host header is a local problem, and a missing page is not`, async () => {
    assert.match((await checkServer(() => 400, options)).unavailable?.name ?? '', name);
    assert((await checkServer(() => 403, options)).unavailable?.symptom, '403 needs a log line');
    assert.equal((await checkServer(() => 404, options)).unavailable, undefined);
  });
}
