/** Images that work in Docker, but not under the conditions of Fargate or a load balancer. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deploy } from '../../../src/index.ts';
import { getFindingText } from '../../support/finding-text.ts';
import { createFolder } from '../../unit/input/assembly/support.ts';

interface Setup {
  readonly dockerfile?: string;
  readonly files?: { readonly [name: string]: string };
  readonly port?: number;
  readonly container?: string;
  readonly sidecar?: string;
  readonly task?: string;
  /** Properties of a target group. Without them, the service has no load balancer. */
  readonly group?: string;
  readonly launchType?: string;
}

const node = (lines = '') => `FROM node:22-alpine\n${lines}\nCMD ["node", "server.js"]\n`;
const NEXT = 'COPY --from=build /app/.next/standalone ./';
const django = (lines = '') =>
  `FROM python:3.13\n${lines}\nCMD ["gunicorn", "-b", "0.0.0.0:3000", "shop.wsgi"]\n`;
const env = (name: string, value: string) => `Environment: [{ Name: ${name}, Value: ${value} }]`;
const check = (host: string) => `HealthCheck: { Command: [CMD-SHELL, 'wget -q ${host}:3000'] }`;
const MOUNT = {
  container: 'MountPoints: [{ SourceVolume: scratch, ContainerPath: /scratch }]',
  task: 'Volumes: [{ Name: scratch }]',
};
const LOAD_BALANCER = `
  Lb: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: { Subnets: [subnet-0aa1, subnet-0aa2] } }
  Listener: { Type: AWS::ElasticLoadBalancingV2::Listener, Properties: { LoadBalancerArn: !Ref Lb, Port: 80, Protocol: HTTP, DefaultActions: [{ Type: forward, TargetGroupArn: !Ref Group }] } }`;

async function listWarnings(t: TestContext, setup: Setup): Promise<string> {
  const { dockerfile = node(), port = 3000, container = '', task = '', sidecar, group } = setup;
  const balancing = `${LOAD_BALANCER}
  Group: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { VpcId: vpc-0aa1, Port: 80, Protocol: HTTP, TargetType: ip, ${group} } }`;
  const target = `LoadBalancers: [{ TargetGroupArn: !Ref Group, ContainerName: web, ContainerPort: ${port} }]`;
  const template = `Resources:${group === undefined ? '' : balancing}
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { Cpu: 512, Memory: 1024, NetworkMode: awsvpc, RequiresCompatibilities: [FARGATE, EC2], ContainerDefinitions: [{ Name: web, Image: acme/web, PortMappings: [{ ContainerPort: ${port} }], ${container} }, ${sidecar === undefined ? '' : `{ Name: side, Image: acme/side, ${sidecar} }`}], ${task} }
  Web:
    Type: AWS::ECS::Service
    DependsOn: [${group === undefined ? '' : 'Listener'}]
    Properties: { Cluster: shared, TaskDefinition: !Ref Task, LaunchType: ${setup.launchType ?? 'FARGATE'}, NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }, ${group === undefined ? '' : target} }
`;
  const folder = createFolder(t, { 'shop.yml': template, Dockerfile: dockerfile, ...setup.files });
  const { result } = await deploy({
    target: join(folder, 'shop.yml'),
    stateDir: join(folder, 'state'),
    runtime: 'simulation',
    predict: false,
    dockerfiles: { 'acme/web': folder },
  });
  assert.equal(result.verdict, 'stable', JSON.stringify(result.diagnosis, null, 1));
  return result.diagnosis
    .filter(({ severity }) => severity === 'warning')
    .map((finding) => `${finding.code} ${getFindingText(finding)}`)
    .join('\n');
}

/** Each row has a mistake, its warning, and changes after each of which nothing is reported. */
const MISTAKES: { readonly [name: string]: readonly [Setup, RegExp, ...Setup[]] } = {
  'a non-root USER on port 80': [
    { dockerfile: node('USER node'), port: 80 },
    /^PORT-PRIVILEGED .*user node, which cannot listen on port 80/,
    { port: 8080 },
    { launchType: 'EC2' },
    { container: "User: '0:1000'" },
    { dockerfile: node('USER node\nUSER root') },
    { dockerfile: node('ARG NAME\nUSER $NAME') },
    { dockerfile: node('RUN setcap cap_net_bind_service=+ep /usr/local/bin/node\nUSER node') },
    { dockerfile: 'FROM node:22 AS build\nUSER node\nFROM node:22\nCMD ["node", "server.js"]' },
    { sidecar: "SystemControls: [{ Namespace: net.ipv4.ip_unprivileged_port_start, Value: '0' }]" },
  ],
  "the definition's User on port 443": [
    { port: 443, container: "User: '1000'" },
    /^PORT-PRIVILEGED .*sets User to 1000/s,
    { dockerfile: 'FROM caddy:2\nCOPY Caddyfile /etc/caddy/' },
  ],
  'a chiseled .NET image on port 80': [
    {
      dockerfile:
        'FROM mcr.microsoft.com/dotnet/aspnet:9.0-noble-chiseled\nENTRYPOINT ["dotnet", "Shop.dll"]',
      port: 80,
      container: env('ASPNETCORE_HTTP_PORTS', "'80'"),
    },
    /^PORT-PRIVILEGED .*user app/,
    { container: '' },
  ],
  'the standalone server of Next.js with a check on loopback': [
    { dockerfile: node(`${NEXT}\nENV HOSTNAME="0.0.0.0"`), container: check('localhost') },
    /^CHECK-FAILS .*Next\.js.*Fargate replaces/s,
    { launchType: 'EC2' },
    { container: check('$(hostname)') },
    { container: `${check('localhost')}, ${env('HOSTNAME', '0.0.0.0')}` },
    {
      container: `${check('localhost')}, Command: [sh, -c, 'HOSTNAME=0.0.0.0 exec node server.js']`,
    },
    { container: `${check('localhost')}, Command: [./start.sh]` },
    { container: `${check('localhost')}, Command: [next, start]` },
  ],
  'the standalone server of Next.js without ENV HOSTNAME on EC2': [
    { dockerfile: node(NEXT), container: check('127.0.0.1'), launchType: 'EC2' },
    /^CHECK-FAILS .*defaults to the container's host name/s,
    { dockerfile: node() },
  ],
  "ALLOWED_HOSTS with the load balancer's name": [
    {
      dockerfile: django(),
      group: '',
      container: env('DJANGO_ALLOWED_HOSTS', `!Sub 'localhost,\${Lb.DNSName}'`),
    },
    /^HOST-NOT-ALLOWED .*may reject.*Unless the application's code admits/s,
    { container: env('DJANGO_ALLOWED_HOSTS', `!Sub '*,\${Lb.DNSName}'`) },
    { group: "Matcher: { HttpCode: '200-499' }" },
    { files: { 'requirements.txt': 'django-allow-cidr' } },
    {
      files: {
        'manage.py': "os.environ.setdefault('DJANGO_SETTINGS_MODULE', 'shop.settings')",
        'shop/settings.py': 'ALLOWED_HOSTS.append(gethostbyname(gethostname()))',
      },
    },
  ],
  'ALLOWED_HOSTS in the Dockerfile': [
    { dockerfile: django('ENV ALLOWED_HOSTS="shop.example.com .example.org"'), group: '' },
    /^HOST-NOT-ALLOWED .*environment of .*Dockerfile/s,
    { container: env('ALLOWED_HOSTS', "'*'") },
    { dockerfile: node('ENV ALLOWED_HOSTS=shop.example.com') },
  ],
  'two heaps that together exceed the memory of the task': [
    {
      dockerfile: node('ENV NODE_OPTIONS=--max-old-space-size=768'),
      sidecar: env('JAVA_TOOL_OPTIONS', '-Xmx512m'),
    },
    /^HEAP-EXCEEDS-MEMORY .*web and side can grow to 1280 MiB, but the task has 1024/,
    { container: 'Command: [node, --max-old-space-size=400, server.js]' },
    { dockerfile: django('ENV NODE_OPTIONS=--max-old-space-size=768') },
    {
      container: 'DependsOn: [{ ContainerName: side, Condition: SUCCESS }]',
      sidecar: `Essential: false, ${env('JAVA_TOOL_OPTIONS', '-Xmx512m')}`,
    },
  ],
  'a heap that exceeds the memory of its container': [
    {
      container: 'Memory: 512, EntryPoint: [sh, -c, "exec java -Xmx1G -jar app.jar"]',
      dockerfile: 'FROM eclipse-temurin:21',
    },
    /^HEAP-EXCEEDS-MEMORY .*1024 MiB, but the container has 512/,
    { container: `Memory: 512, EntryPoint: [java, -jar, app.jar], ${env('JAVA_OPTS', '-Xmx1G')}` },
  ],
  'a bind mount without VOLUME': [
    { dockerfile: node('USER node'), ...MOUNT },
    /^VOLUME-NOT-WRITABLE .*add VOLUME \["\/scratch"\]/s,
    { dockerfile: node('VOLUME ["/scratch/"]\nUSER node') },
    { dockerfile: node() },
    { dockerfile: 'FROM acme/base\nUSER app\nCMD ["serve"]' },
    { sidecar: MOUNT.container },
    { container: MOUNT.container.replace(' }', ', ReadOnly: true }') },
  ],
  'an EXPOSE that differs from the container port': [
    { dockerfile: node('EXPOSE 8080'), group: '' },
    /^PORT-NOT-EXPOSED .*If it listens on 3000, correct EXPOSE/s,
    { files: { 'server.js': 'app.listen(process.env.PORT ?? 3000);' } },
    { dockerfile: node('EXPOSE 8080\nHEALTHCHECK CMD wget -q localhost:3000') },
    { container: env('PORT', "'3000'") },
  ],
};

for (const [name, [mistake, warning, ...changes]] of Object.entries(MISTAKES)) {
  test(`${name} causes a warning, and similar sound stacks do not`, async (t) => {
    assert.match(await listWarnings(t, mistake), warning);
    for (const change of changes) {
      assert.equal(await listWarnings(t, { ...mistake, ...change }), '', JSON.stringify(change));
    }
  });
}
