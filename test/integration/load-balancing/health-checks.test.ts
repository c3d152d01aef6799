import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { deploy } from '../../../src/index.ts';
import { createSession, deployText } from '../../support/world.ts';
import { createFolder } from '../../unit/input/assembly/support.ts';

// Matches a container's responses against its target group's health check (ECS rule 5.51).

function template(targetGroup: JsonObject): string {
  const loadBalancers = [
    { TargetGroupArn: { Ref: 'Group' }, ContainerName: 'app', ContainerPort: 80 },
  ];
  const Resources = {
    Group: {
      Type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
      Properties: { VpcId: 'vpc-0cc3', TargetType: 'ip', Port: 80, ...targetGroup },
    },
    Listener: {
      Type: 'AWS::ElasticLoadBalancingV2::Listener',
      Properties: {
        LoadBalancerArn:
          'arn:aws:elasticloadbalancing:us-east-1:000000000000:loadbalancer/app/a/0b',
        DefaultActions: [{ Type: 'forward', TargetGroupArn: { Ref: 'Group' } }],
      },
    },
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '256',
        Memory: '512',
        ContainerDefinitions: [
          { Name: 'app', Image: 'web:1', PortMappings: [{ ContainerPort: 80 }] },
        ],
      },
    },
    Web: {
      Type: 'AWS::ECS::Service',
      DependsOn: 'Listener',
      Properties: {
        TaskDefinition: { Ref: 'Task' },
        LaunchType: 'FARGATE',
        DesiredCount: 1,
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
        LoadBalancers: loadBalancers,
      },
    },
  };
  return JSON.stringify({ Resources });
}

const HTTP = { Protocol: 'HTTP' };
const TCP = { Protocol: 'TCP' };
const RESPONSES = '{ /: 404, /healthz: 200, /moved: 301, /busy: 503 }';

const rows: readonly [when: string, group: JsonObject, paths: string, fails: number | null][] = [
  ['the default path is /', HTTP, RESPONSES, 404],
  ['the configured path returns 200', { ...HTTP, HealthCheckPath: '/healthz' }, RESPONSES, null],
  ['the path has a query string', { ...HTTP, HealthCheckPath: '/healthz?deep=1' }, RESPONSES, null],
  [
    'the matcher includes the status code',
    { ...HTTP, Matcher: { HttpCode: '200,400-404' } },
    RESPONSES,
    null,
  ],
  [
    'the matcher excludes the status code',
    { ...HTTP, Matcher: { HttpCode: '200,400-403' } },
    RESPONSES,
    404,
  ],
  [
    'an HTTP target group rejects a redirect',
    { ...HTTP, HealthCheckPath: '/moved' },
    RESPONSES,
    301,
  ],
  ['a TCP health check only connects', TCP, RESPONSES, null],
  [
    'an HTTP check on a TCP target group accepts a redirect',
    { ...TCP, HealthCheckProtocol: 'HTTP', HealthCheckPath: '/moved' },
    RESPONSES,
    null,
  ],
  [
    'an HTTP check on a TCP target group rejects an error',
    { ...TCP, HealthCheckProtocol: 'HTTP', HealthCheckPath: '/busy' },
    RESPONSES,
    503,
  ],
  [
    'an unspecified response is assumed to match',
    { ...HTTP, Matcher: { HttpCode: '204' } },
    '{}',
    null,
  ],
];

for (const [when, group, paths, fails] of rows) {
  test(`5.51: ${when}: ${fails ?? 'healthy'}`, async () => {
    const scenario = `images: { 'web:1': { paths: ${paths} } }`;
    const { result } = await deployText(createSession(), template(group), { scenario });
    assert.equal(result.verdict, fails === null ? 'stable' : 'would-hang');
    const message = `due to (reason Health checks failed with these codes: [${fails}])`;
    assert.equal(result.failure?.reason.includes(message) ?? false, fails !== null);
  });
}

for (const [status, advice] of [
  [500, /Look for the error in its output/],
  [502, /the server behind it does not respond/],
  [503, /services that this path needs/],
] as const) {
  test(`a ${status} is a fault to correct, and another path is not a verified fix`, async (t) => {
    const folder = createFolder(t, {
      'web.json': template(HTTP),
      'scenario.yml': `images: { 'web:1': { paths: { /: ${status}, /healthz: 200 } } }`,
    });
    const { result } = await deploy({
      target: join(folder, 'web.json'),
      scenario: join(folder, 'scenario.yml'),
      stateDir: join(folder, 'state'),
    });
    const finding = result.diagnosis.find(({ code }) => code === 'TARGET-UNHEALTHY');
    assert.match(finding?.hint ?? '', advice);
    assert.doesNotMatch(finding?.hint ?? '', /Matcher/);
    assert.equal(finding?.fix, undefined);
    assert.equal(finding?.suggestedFix?.reason, `/ would still return ${status}`);
  });
}
