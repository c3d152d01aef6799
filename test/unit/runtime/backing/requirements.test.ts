import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeConnectionFailures, snapshotTasks } from '../../../../src/aws/ecs/index.ts';
import { putResource } from '../../../../src/aws/resources/index.ts';
import { assertDefined, type JsonObject } from '../../../../src/base/common/index.ts';
import { createValueSource } from '../../../../src/runtime/backends/containers/values.ts';
import { createRequirementService } from '../../../../src/runtime/backing/requirements.ts';
import type { ContainerTask } from '../../../../src/runtime/containers/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcsContext,
  getTestAccount,
  register,
} from '../../../support/ecs-world.ts';
import { ENV_KEY } from '../../../support/world.ts';

const RDS = 'db.c0ffee.us-east-1.rds.amazonaws.com';
const ROLE = 'arn:aws:iam::000000000000:role/app';
const variable = (name: string, value: string) => ({
  container: { environment: [{ name, value }] },
});
const allow = (...Action: string[]) => ({
  Policies: [{ PolicyDocument: { Statement: [{ Effect: 'Allow', Action, Resource: '*' }] } }],
});
const managed = (name: string) => ({ ManagedPolicyArns: [`arn:aws:iam::aws:policy/${name}`] });

const rows: readonly {
  what: string;
  container?: JsonObject;
  definition?: JsonObject;
  service?: JsonObject;
  role?: JsonObject;
  required?: readonly string[];
  unknown?: readonly string[];
}[] = [
  { what: 'a database on AWS', ...variable('URL', `postgres://u:p@${RDS}/a`), required: [RDS] },
  { what: 'an endpoint in the command', container: { command: ['wait', RDS] }, required: [RDS] },
  { what: 'a private address', ...variable('LDAP', '10.1.2.3:389'), required: ['10.1.2.3'] },
  { what: 'a CIDR block', ...variable('TRUSTED_PROXIES', '10.0.0.0/8') },
  { what: 'a private site', ...variable('AUTH', 'https://a.corp/x'), required: ['a.corp'] },
  {
    what: 'any database host',
    ...variable('DB_HOST', 'pg.example.com'),
    required: ['pg.example.com'],
  },
  { what: 'a public website', ...variable('DOCS_URL', 'https://example.com/docs') },
  { what: 'its own address', ...variable('HOST', '0.0.0.0') },
  { what: 'a file', container: { command: ['node', 'app.local.js'] } },
  { what: 'localhost', ...variable('CACHE_URL', 'redis://localhost:6379') },
  { what: 'a name from Docker Compose', ...variable('DB_HOST', 'postgres'), unknown: ['postgres'] },
  { what: 'a Cloud Map name', ...variable('USERS_URL', 'http://users.shop.local') },
  {
    what: 'a name that its namespace lacks',
    ...variable('USERS_URL', 'http://accounts.shop.local'),
    unknown: ['accounts.shop.local'],
  },
  {
    what: 'a name in an external Service Connect namespace',
    ...variable('API_URL', 'http://api'),
    service: { serviceConnectConfiguration: { enabled: true, namespace: 'company' } },
    required: ['api'],
  },
  {
    what: 'a host in a secret, which is not shown',
    container: { secrets: [{ name: 'DATABASE_URL', valueFrom: '/prod/url' }] },
    definition: { executionRoleArn: ROLE },
    required: ['the host in DATABASE_URL'],
  },
  {
    what: 'an existing file system',
    container: { mountPoints: [{ sourceVolume: 'data', containerPath: '/data' }] },
    definition: { volumes: [{ name: 'data', efsVolumeConfiguration: { fileSystemId: 'fs-1' } }] },
    required: ['the file system fs-1'],
  },
  {
    what: 'a role for a stream',
    role: allow('kinesis:Put*'),
    required: ['the AWS service kinesis'],
  },
  { what: 'a role for telemetry', role: allow('logs:PutLogEvents', 'xray:*', 'kms:Decrypt') },
  { what: 'a managed telemetry policy', role: managed('AWSXRayDaemonWriteAccess') },
  {
    what: 'another managed policy',
    role: managed('AmazonSESFullAccess'),
    required: ['the AWS services that policy AmazonSESFullAccess allows'],
  },
];

for (const { what, container, definition, service, role, required = [], unknown = [] } of rows) {
  test(`the dependencies of a container with ${what}`, async () => {
    const world = createEcsWorld();
    const { other } = getTestAccount(world);
    putResource(other, 'AWS::ServiceDiscovery::PrivateDnsNamespace', 'ns-1', {
      Name: 'shop.local',
    });
    putResource(other, 'AWS::ServiceDiscovery::Service', 'srv-1', {
      Name: 'users',
      DnsConfig: { NamespaceId: 'ns-1', DnsRecords: [{ Type: 'A' }] },
    });
    const Statement = [
      {
        Effect: 'Allow',
        Principal: { Service: 'ecs-tasks.amazonaws.com' },
        Action: 'sts:AssumeRole',
      },
    ];
    if (role)
      putResource(other, 'AWS::IAM::Role', 'app', {
        ...role,
        AssumeRolePolicyDocument: { Statement },
      });
    register(world, 'web:1', {
      containerDefinitions: [{ name: 'app', image: 'web:1', ...container }],
      ...(role && { taskRoleArn: ROLE }),
      ...definition,
    });
    const arn = createWeb(world, service);
    advanceTime(world, 0);
    const ecs = getEcsContext(world);
    const { spec } = assertDefined(snapshotTasks(ecs)[0], 'the service has a task');
    const secrets = { '/prod/url': `postgres://u:p@${RDS}/a` };
    const values = createValueSource([world], { hidden: {}, secrets });
    const additions = await createRequirementService({ world, values }).prepareTask?.(
      { spec } as ContainerTask,
      ENV_KEY,
      new AbortController().signal,
    );
    const { hostNames } = describeConnectionFailures(
      ecs,
      assertDefined(ecs.state.services[arn], 'the service exists'),
    );
    assert.deepEqual(
      additions?.required?.map(({ name }) => name),
      required,
    );
    assert.deepEqual(hostNames?.unknown.map(({ host }) => host) ?? [], unknown);
  });
}
