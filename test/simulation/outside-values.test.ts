// A sound template stays sound if one of its literal values comes from outside.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moveOutside, ROUTES, SOURCES } from '../support/outside-values.ts';
import { listSeeds } from '../support/seeds.ts';
import { createServiceResources, createStackFolder } from '../support/stack-folder.ts';

const VISIBILITY = {
  CloudWatchMetricsEnabled: false,
  MetricName: 'shop',
  SampledRequestsEnabled: false,
};

const TEMPLATE = {
  Resources: {
    ...createServiceResources({
      task: { Cpu: '1024', Memory: '4096', EphemeralStorage: { SizeInGiB: 30 } },
      container: { PortMappings: [{ ContainerPort: 80, Protocol: 'tcp' }] },
      service: {
        DeploymentConfiguration: { MaximumPercent: 200, MinimumHealthyPercent: 100 },
        LoadBalancers: [
          {
            ContainerName: 'api',
            ContainerPort: 80,
            TargetGroupArn:
              'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/shop/0123456789abcdef',
          },
        ],
        NetworkConfiguration: {
          AwsvpcConfiguration: {
            AssignPublicIp: 'ENABLED',
            Subnets: ['subnet-0a1b2c3d4e5f60001'],
            SecurityGroups: ['sg-0a1b2c3d4e5f60001'],
          },
        },
      },
    }),
    Logs: { Type: 'AWS::Logs::LogGroup', Properties: { RetentionInDays: 14 } },
    Jobs: {
      Type: 'AWS::SQS::Queue',
      Properties: { MessageRetentionPeriod: 600, MaximumMessageSize: 2048 },
    },
    Firewall: {
      Type: 'AWS::WAFv2::WebACL',
      Properties: {
        Scope: 'REGIONAL',
        DefaultAction: { Allow: {} },
        VisibilityConfig: VISIBILITY,
        Rules: [
          {
            Name: 'rate',
            Priority: 0,
            Action: { Block: {} },
            VisibilityConfig: VISIBILITY,
            Statement: { RateBasedStatement: { AggregateKeyType: 'IP', Limit: 500 } },
          },
        ],
      },
    },
  },
};

/** The literals that only a schema or a request rule constrains. */
const PATHS = [
  'Task Cpu',
  'Task Memory',
  'Task EphemeralStorage SizeInGiB',
  'Task ContainerDefinitions 0 Image',
  'Task ContainerDefinitions 0 PortMappings 0 Protocol',
  'Service DeploymentConfiguration MaximumPercent',
  'Service LoadBalancers 0 TargetGroupArn',
  'Service NetworkConfiguration AwsvpcConfiguration AssignPublicIp',
  'Service NetworkConfiguration AwsvpcConfiguration Subnets 0',
  'Service NetworkConfiguration AwsvpcConfiguration SecurityGroups 0',
  'Logs RetentionInDays',
  'Jobs MessageRetentionPeriod',
  'Jobs MaximumMessageSize',
  'Firewall Scope',
  'Firewall VisibilityConfig SampledRequestsEnabled',
  'Firewall Rules 0 Statement RateBasedStatement Limit',
  'Firewall Rules 0 Name',
].map((text) => text.split(' ').map((step) => (/^\d$/.test(step) ? Number(step) : step)));

// The lengths of the three lists have no common divisor, so the seeds reach every combination.
for (const seed of listSeeds(Number(process.env['SEEDS'] ?? 40))) {
  const [path = [], source = 'parameter', route = 'direct'] = [
    PATHS[seed % PATHS.length],
    SOURCES[seed % SOURCES.length],
    ROUTES[seed % ROUTES.length],
  ] as const;
  test(`SEED=${seed}: ${path.join('.')} from ${source}, route ${route}, is stable`, async (t) => {
    const folder = createStackFolder(t);
    const { root, files } = moveOutside(TEMPLATE, path, source, route);
    for (const [name, template] of Object.entries(files)) folder.write(name, template);
    const { verdict, diagnosis } = await folder.deploy(root, { invent: true });
    // A template that is not available leaves the verdict open by itself.
    const open = diagnosis.filter(
      ({ severity, code }) => severity === 'error' || code === 'VALUE-INVENTED',
    );
    assert.deepEqual(
      open.map(({ title, evidence }) => `${title} ${evidence[0]?.text}`),
      [],
    );
    assert.equal(verdict, source === 'unread-stack' ? 'undetermined' : 'stable');
  });
}
