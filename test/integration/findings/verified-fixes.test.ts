import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { stringify } from 'yaml';
import { applyFix } from '../../../src/features/stacks/apply-fix.ts';
import { formatFix } from '../../../src/output/render/fix-text.ts';
import { checkOfferedFixes } from '../../support/fixes.ts';
import { createRoutes, type RouteOptions } from '../../support/routes.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const VpcId = 'vpc-0123abcd';
const Subnets = ['subnet-0123abcd', 'subnet-4567abcd'];
const allow = (port: unknown) => ({ IpProtocol: 'tcp', FromPort: port, ToPort: port });

interface Site {
  readonly port?: unknown;
  readonly listenerPort?: unknown;
  readonly checkPort?: unknown;
  readonly taskGroup?: unknown;
  readonly container?: object;
}

function createSite(site: Site = {}) {
  const { port = 8080, listenerPort = 80, checkPort = port, taskGroup = { Ref: 'Tasks' } } = site;
  const group = (rule: object) => ({
    Type: 'AWS::EC2::SecurityGroup',
    Properties: { GroupDescription: 'site', VpcId, SecurityGroupIngress: [rule] },
  });
  const TargetGroupArn = { Ref: 'Targets' };
  const { Service, ...others } = createServiceResources({
    container: { PortMappings: [{ ContainerPort: port, HostPort: port }], ...site.container },
    service: {
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets, SecurityGroups: [taskGroup] } },
      LoadBalancers: [{ ContainerName: 'api', ContainerPort: port, TargetGroupArn }],
    },
  });
  return {
    ...others,
    Service: { ...Service, DependsOn: 'Listener' },
    Front: group({ ...allow(80), CidrIp: '0.0.0.0/0' }),
    Tasks: group({ ...allow(port), SourceSecurityGroupId: { Ref: 'Front' } }),
    Balancer: {
      Type: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
      Properties: { Subnets, SecurityGroups: [{ Ref: 'Front' }] },
    },
    Targets: {
      Type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
      Properties: {
        VpcId,
        TargetType: 'ip',
        Protocol: 'HTTP',
        Port: port,
        HealthCheckPort: checkPort,
      },
    },
    Listener: {
      Type: 'AWS::ElasticLoadBalancingV2::Listener',
      Properties: {
        LoadBalancerArn: { Ref: 'Balancer' },
        Protocol: 'HTTP',
        Port: listenerPort,
        DefaultActions: [{ Type: 'forward', TargetGroupArn }],
      },
    },
  };
}

const toFiles = (template: object, behavior: object) =>
  new Map([
    ['template.yml', stringify(template, { aliasDuplicateObjects: false })],
    ['scenario.yml', stringify({ images: { 'example.com/api:1': behavior } })],
  ]);

async function getFix(t: TestContext, template: object, behavior = {}, options?: RouteOptions) {
  const [fix] = await checkOfferedFixes(t, toFiles(template, behavior), options);
  return fix ?? assert.fail('a fix is offered');
}

const ON_3000 = { listens: { port: 3000, after: '1s' } };

test('a port fix changes every property that repeats the port', async (t) => {
  const HealthCheck = { Command: ['CMD-SHELL', 'curl -f http://localhost:8080/ || exit 1'] };
  const Resources = createSite({ container: { HealthCheck } });
  const { line, text } = await getFix(t, { Resources }, ON_3000);
  assert.equal(
    line,
    'verified: Set ContainerPort to 3000, and update the target group and the security group rules',
  );
  assert.doesNotMatch(text, /8080/);
});

test('a port fix is suggested if the listener uses the same parameter', async (t) => {
  const Parameters = { Port: { Type: 'Number', Default: 80 } };
  const port = { Ref: 'Port' };
  const Resources = createSite({ port, listenerPort: port });
  const { line } = await getFix(t, { Parameters, Resources }, ON_3000);
  assert.match(line, /^suggested \(it replaces the expression of ContainerPort with a literal\)/);
});

test('a port fix changes a parameter that only the involved properties use', async (t) => {
  const Parameters = { Port: { Type: 'Number', Default: 8080 } };
  const Resources = createSite({ port: { Ref: 'Port' }, checkPort: 'traffic-port' });
  const { finding } = await getFix(t, { Parameters, Resources }, ON_3000);
  assert.deepEqual(finding.fix?.patch, [
    { op: 'add', path: '/Parameters/Port/Default', value: 3000 },
  ]);
});

test('a fix is suggested if a warning about the same cause remains', async (t) => {
  const Resources = createSite({ container: { Image: 'nginx:1.27' } });
  Object.assign(Resources.Targets.Properties, { HealthCheckPath: '/health' });
  const { line } = await getFix(t, { Resources });
  assert.match(line, /^suggested \(the changed stack has the warning .*\/health/);
});

test('a port fix is suggested if the security group is outside the template', async (t) => {
  const files = toFiles({ Resources: createSite({ taskGroup: 'sg-0123abcd' }) }, ON_3000);
  const [offered] = await checkOfferedFixes(t, files);
  assert.ok(offered !== undefined && offered.finding.fix === undefined);
  const { mark, text } = formatFix(offered.finding) ?? {};
  assert.equal(
    `${mark} ${text}`,
    '→ Suggested fix: Set ContainerPort to 3000, and update the target group. Not verified: a security group outside this template must allow port 3000.',
  );
  await assert.rejects(applyFix(await createRoutes(t, files).deploy(), 'TARGET-UNHEALTHY'), {
    hint: /only suggested/,
  });
});

test('a grace period keeps a margin from the startup time', async (t) => {
  const { line } = await getFix(t, { Resources: createSite() }, { listens: { after: '118s' } });
  assert.equal(line, 'verified: Set HealthCheckGracePeriodSeconds to 300');
});

test('a memory limit keeps a margin from the memory use', async (t) => {
  const { line } = await getFix(t, { Resources: createServiceResources() }, { memory: '1000MiB' });
  assert.equal(line, 'verified: Raise the memory limit to 2048 MiB');
});

test('a fix that lowers a memory limit is suggested', async (t) => {
  const Resources = createServiceResources({ task: { Memory: '4096' } });
  assert.match(
    (await getFix(t, { Resources })).line,
    /^suggested \(the application may need more memory/,
  );
});

test('a fix refers to a parameter instead of its invented value', async (t) => {
  const Parameters = { SecretArn: { Type: 'String' } };
  const Statement = [
    {
      Effect: 'Allow',
      Principal: { Service: 'ecs-tasks.amazonaws.com' },
      Action: 'sts:AssumeRole',
    },
  ];
  const Resources = {
    ...createServiceResources({
      task: { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } },
      container: { Secrets: [{ Name: 'TOKEN', ValueFrom: { Ref: 'SecretArn' } }] },
    }),
    Role: { Type: 'AWS::IAM::Role', Properties: { AssumeRolePolicyDocument: { Statement } } },
  };
  const { line, finding } = await getFix(t, { Parameters, Resources }, {}, { invent: true });
  assert.match(line, /^verified/);
  assert.match(JSON.stringify(finding.fix?.patch), /"Resource":\[\{"Ref":"SecretArn"\}\]/);
});

test('a blocked health check of an unmapped port is one error about that port', async (t) => {
  const files = toFiles({ Resources: createSite({ checkPort: 3000 }) }, {});
  const { diagnosis } = await createRoutes(t, files).deploy();
  assert.deepEqual(
    diagnosis.map(({ severity, code, title }) => `${severity} ${code}: ${title}`),
    ['error PORT-NOT-EXPOSED: Targets checks port 3000, which no container maps'],
  );
  assert.equal(diagnosis[0]?.fix?.summary, 'Set HealthCheckPort to traffic-port');
});

test('a blocked health check of a port that a container may use is a missing rule', async (t) => {
  const mentioning = { Environment: [{ Name: 'ADMIN_PORT', Value: '3000' }] };
  for (const [container, behavior] of [
    [mentioning, {}],
    [{}, ON_3000],
  ] as const) {
    const Resources = createSite({ checkPort: 3000, container });
    const { diagnosis } = await createRoutes(t, toFiles({ Resources }, behavior)).deploy();
    assert.equal(diagnosis[0]?.code, 'TASK-CANNOT-REACH');
  }
});

test('a health check that reads the port from a parameter follows its new default', async (t) => {
  const Parameters = { Port: { Type: 'Number', Default: 8080 } };
  const line = { 'Fn::Sub': `curl -f http://localhost:\${Port}/ || exit 1` };
  const container = { HealthCheck: { Command: ['CMD-SHELL', line] } };
  const Resources = createSite({ port: { Ref: 'Port' }, checkPort: 'traffic-port', container });
  const { finding } = await getFix(t, { Parameters, Resources }, ON_3000);
  assert.deepEqual(finding.fix?.patch, [
    { op: 'add', path: '/Parameters/Port/Default', value: 3000 },
  ]);
});

test("a new security group rule takes its port from the container's parameter", async (t) => {
  const Parameters = { Port: { Type: 'Number', Default: 3000 } };
  const Resources = createSite({ port: { Ref: 'Port' } });
  Resources.Tasks.Properties.SecurityGroupIngress = [{ ...allow(22), CidrIp: '10.0.0.0/8' }];
  const { finding } = await getFix(t, { Parameters, Resources }, ON_3000);
  assert.deepEqual(finding.fix?.patch[0]?.value, {
    ...allow({ Ref: 'Port' }),
    SourceSecurityGroupId: { 'Fn::GetAtt': ['Front', 'GroupId'] },
  });
});
