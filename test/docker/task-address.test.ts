import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, describe, type TestContext, test } from 'node:test';
import { assertDefined } from '../../src/base/common/index.ts';
import { ROOT } from '../support/root.ts';
import { createDockerCli, OFFLINE_REGISTRY } from './docker-cli.ts';
import { buildStandIn } from './stand-ins.ts';

// The task's address in health checks, metadata and host names, with real Django.

const DJANGO = `${OFFLINE_REGISTRY}/django:5`;
const PRINT_IDENTITY = `
import json, os, socket, urllib.request
task = json.load(urllib.request.urlopen(os.environ["ECS_CONTAINER_METADATA_URI_V4"] + "/task"))
udp = socket.socket(type=socket.SOCK_DGRAM)
network = task["Containers"][0]["Networks"][0]
udp.connect((network["SubnetGatewayIpv4Address"].split("/")[0], 9))
print(json.dumps({**network, "name": socket.gethostname(), "variable": os.environ["HOSTNAME"],
  "resolved": socket.gethostbyname(socket.gethostname()), "source": udp.getsockname()[0],
  "mac": open("/sys/class/net/eth0/address").read().strip()}))`;

async function buildDjango(): Promise<void> {
  const context = mkdtempSync(join(tmpdir(), 'overcast-django-'));
  try {
    const wheels = assertDefined(process.env['OVERCAST_TEST_WHEELS'], 'with-docker.sh is running');
    cpSync(wheels, context, { recursive: true });
    cpSync(join(ROOT, 'test/docker/stand-ins/django'), context, { recursive: true });
    await buildStandIn(context, DJANGO);
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
}

function formatService(
  name: string,
  container: string,
  { hasTargetGroup = true, isPatient = false } = {},
): string {
  const group = `
  ${name}Group:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Properties: { Port: 80, Protocol: HTTP, TargetType: ip, VpcId: !Ref Vpc, HealthCheckPath: /health,
      HealthCheckIntervalSeconds: ${isPatient ? 30 : 5}, HealthCheckTimeoutSeconds: 4, HealthyThresholdCount: 2 }
  ${name}Rule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties:
      ListenerArn: arn:aws:elasticloadbalancing:us-east-1:000000000000:listener/app/${name}/0a1b/2c3d
      Priority: 1
      Conditions: [{ Field: path-pattern, Values: ['*'] }]
      Actions: [{ Type: forward, TargetGroupArn: !Ref ${name}Group }]`;
  const attachment = `
      LoadBalancers: [{ ContainerName: app, ContainerPort: 8000, TargetGroupArn: !Ref ${name}Group }]
    DependsOn: ${name}Rule${group}`;
  return `
  ${name}Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { Family: ${name}, RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '1024', Memory: '2048',
      ContainerDefinitions: [{ Name: app, StopTimeout: 2, LinuxParameters: { InitProcessEnabled: true }, PortMappings: [{ ContainerPort: 8000 }], ${container} }] }
  ${name}:
    Type: AWS::ECS::Service
    Properties:
      ServiceName: ${name}
      TaskDefinition: !Ref ${name}Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { AssignPublicIp: ENABLED, Subnets: [!Ref Subnet] } }${hasTargetGroup ? attachment : ''}`;
}

function formatDjango(fix: string): string {
  return formatService(fix, `Image: '${DJANGO}', Environment: [{ Name: FIX, Value: ${fix} }]`, {
    isPatient: true,
  });
}

async function deploy(t: TestContext, services: readonly string[]) {
  const cli = createDockerCli(t);
  cli.write(
    'web.yml',
    `Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.42.0.0/16 } }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.42.7.0/24 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Route: { Type: AWS::EC2::Route, DependsOn: Attachment,
    Properties: { RouteTableId: !Ref Table, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway } }
  Association: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { RouteTableId: !Ref Table, SubnetId: !Ref Subnet } }${services.join('')}`,
  );
  const { result, stderr } = await cli.json('deploy web.yml --runtime docker');
  return { cli, result, stderr, verdict: result.stacks[0]?.verdict };
}

describe('the address of a task', { concurrency: true }, () => {
  let django: Promise<void>;
  before(() => {
    django = buildDjango();
  });

  test('the usual fixes for ALLOWED_HOSTS work, and every source reports one address', async (t) => {
    await django;
    const fixes = ['metadata', 'hostname', 'cidr', 'middleware'];
    const { cli, verdict, stderr } = await deploy(t, fixes.map(formatDjango));
    assert.equal(verdict, 'stable', stderr);

    const exec = cli.begin('exec metadata -- python3 -');
    exec.child.stdin?.end(PRINT_IDENTITY);
    const seen = JSON.parse((await exec.ended).stdout);
    const [address] = seen.IPv4Addresses;
    const name = `ip-${address.replaceAll('.', '-')}.ec2.internal`;
    assert.deepEqual([seen.resolved, seen.source], [address, address]);
    assert.deepEqual([seen.name, seen.variable, seen.PrivateDNSName], [name, name, name]);
    assert.equal(seen.MACAddress, seen.mac);
    assert(JSON.stringify(await cli.items('tasks metadata')).includes(`"${address}"`));
  });

  test('ALLOWED_HOSTS with only the domain would hang, and the finding names host validation', async (t) => {
    await django;
    const variables = '[{ Name: SITE_URL, Value: "https://shop.example.com" }]';
    const service = formatService('web', `Image: '${DJANGO}', Environment: ${variables}`);
    const { result, verdict, stderr } = await deploy(t, [service]);
    assert.equal(verdict, 'would-hang', stderr);
    const cause = result.diagnosis.find(({ code }) => code === 'TARGET-UNHEALTHY');
    assert(cause, JSON.stringify(result.diagnosis));
    assert.match(cause.title, /returns 400, because host validation rejects [\d.]+:8000/);
    assert.match(cause.hint ?? '', /passes with Host: shop\.example\.com.*ALLOWED_HOSTS/);
    assert.doesNotMatch(JSON.stringify(cause), /Matcher/);
  });

  test("Fargate replaces the image's HOSTNAME, so a check on localhost fails", async (t) => {
    await django;
    const command = `[sh, -c, 'exec python3 -m http.server --bind "$HOSTNAME" 8000']`;
    const check =
      "{ Command: [CMD, bash, -c, '</dev/tcp/127.0.0.1/8000'], Interval: 5, Retries: 1 }";
    const container = `Image: '${DJANGO}', Command: ${command}, HealthCheck: ${check}`;
    const service = formatService('web', container, { hasTargetGroup: false });
    const { result, verdict, stderr } = await deploy(t, [service]);
    assert.equal(verdict, 'would-hang', stderr);
    const cause = result.diagnosis.find(({ code }) => code === 'CHECK-FAILS');
    assert(cause, JSON.stringify(result.diagnosis));
    assert.match(cause.hint ?? '', /Fargate sets HOSTNAME.*HOSTNAME=0\.0\.0\.0 exec/);
  });
});
