import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compiled } from '../../../../input/language/compiled.ts';
import { lintWith } from '../../lint-with.ts';

const template = (container: string, port: number) => `
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: web, Image: 'repo:abc'${container} }] }
  Service:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task
      LoadBalancers: [{ ContainerName: web, ContainerPort: ${port}, TargetGroupArn: arn }]
`;

const CASES = [
  { when: 'the image exposes it', port: 3000, expected: false },
  { when: 'the image exposes another port', port: 80, expected: true },
  {
    when: 'the environment names it',
    port: 80,
    more: ", Environment: [{ Name: PORT, Value: '80' }]",
    expected: false,
  },
  {
    when: 'the environment names only a similar port',
    port: 80,
    more: ", Environment: [{ Name: P, Value: '8080' }]",
    expected: true,
  },
  { when: 'the command names it', port: 80, more: ", Command: ['--listen=:80']", expected: false },
  {
    when: 'the container has an environment file',
    port: 80,
    more: ', EnvironmentFiles: [{ Type: s3, Value: f }]',
    expected: false,
  },
  { when: 'the image is unknown', port: 80, more: ', Image: other:1', expected: false },
];

for (const { when, port, more = '', expected } of CASES) {
  test(`target port ${port} is ${expected ? '' : 'not '}reported when ${when}`, () => {
    const text = template(more, port).replace(/Image: 'repo:abc', (.*Image)/, '$1');
    const stack = compiled(text);
    const found = lintWith('elbv2/unanswered-target', {
      ...stack,
      profiles: { '*:abc': { source: 'dockerfile', origin: 'Dockerfile', ports: [3000] } },
    });
    assert.deepEqual(
      found.map(({ code, severity, where }) => [code, severity, where?.line]),
      expected ? [['PORT-NOT-EXPOSED', 'warning', 10]] : [],
    );
  });
}

const SERVER = "Name: web, Image: 'public.ecr.aws/docker/library/nginx:1.27'";
const PUBLIC = [
  { when: 'it serves the health check path', container: SERVER, group: '{}', expected: undefined },
  {
    when: 'it does not serve the health check path',
    container: SERVER,
    group: '{ HealthCheckPath: /health }',
    expected: 'PATH-NOT-SERVED',
  },
  {
    when: 'the matcher accepts 404',
    container: SERVER,
    group: "{ HealthCheckPath: /x, Matcher: { HttpCode: '200-499' } }",
    expected: undefined,
  },
  {
    when: 'the target port is wrong',
    container: SERVER,
    port: 3000,
    group: '{}',
    expected: 'PORT-NOT-EXPOSED',
  },
  {
    when: 'no container has the health check port',
    container: SERVER,
    group: "{ HealthCheckPort: '8081' }",
    expected: 'PORT-NOT-EXPOSED',
  },
  {
    when: 'a UDP target has a separate health check port',
    container: SERVER,
    group: "{ Protocol: UDP, HealthCheckPort: '8081' }",
    expected: undefined,
  },
  {
    when: 'the health check port is mapped',
    container: `${SERVER}, PortMappings: [{ ContainerPort: 8081 }]`,
    group: "{ HealthCheckPort: '8081' }",
    expected: undefined,
  },
  {
    when: 'the health check uses the traffic port',
    container: `${SERVER}, PortMappings: [{ ContainerPort: 80 }]`,
    group: '{ HealthCheckPort: traffic-port }',
    expected: undefined,
  },
  {
    when: 'it mounts a volume',
    container: `${SERVER}, MountPoints: [{ SourceVolume: v }]`,
    port: 3000,
    group: '{ HealthCheckPath: /health }',
    expected: undefined,
  },
  {
    when: 'the image is a custom one',
    container: "Name: web, Image: 'acme/nginx:1'",
    port: 3000,
    group: '{ HealthCheckPath: /health }',
    expected: undefined,
  },
];

for (const { when, container, port = 80, group, expected } of PUBLIC) {
  test(`reports ${expected ?? 'nothing'} for a stock web server when ${when}`, () => {
    const stack = compiled(`
Resources:
  Group: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: ${group} }
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ ${container} }] } }
  Service:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task
      LoadBalancers: [{ ContainerName: web, ContainerPort: ${port}, TargetGroupArn: !Ref Group }]
`);
    assert.equal(lintWith('elbv2/unanswered-target', stack)[0]?.code, expected);
  });
}
