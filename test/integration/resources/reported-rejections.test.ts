import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CLUSTER, deployInTurn } from '../../support/deployed-text.ts';

const toOrigin = (port: number, owner: string, name = 'Origin') => `${CLUSTER}
  ${name}: { Type: AWS::CloudFront::VpcOrigin, Properties: { Tags: [{ Key: owner, Value: ${owner} }], VpcOriginEndpointConfig: { Name: ${name}, HTTPPort: ${port}, Arn: 'arn:aws:elasticloadbalancing:us-east-1:000000000000:loadbalancer/app/${name}/1' } } }`;
const toUsedOrigin = (
  port: number,
  owner: string,
  name = 'Origin',
) => `${toOrigin(port, owner, name)}
  Edge: { Type: AWS::CloudFront::Distribution, Properties: { DistributionConfig: { Enabled: true, Origins: [{ Id: a, DomainName: a.example.com, VpcOriginConfig: { VpcOriginId: !Ref ${name} } }], DefaultCacheBehavior: { TargetOriginId: a, ViewerProtocolPolicy: allow-all, CachePolicyId: b } } } }`;
const toIntegration = (mapping: string) => `${CLUSTER}
  Proxy: { Type: AWS::ApiGatewayV2::Integration, Properties: { ApiId: a1, IntegrationType: HTTP_PROXY, ${mapping} } }`;
const toRequest = (key: string, value = 'a') =>
  toIntegration(`RequestParameters: { '${key}': '${value}' }`);
const toAurora = (cluster: string, instance = '') => `${CLUSTER}
  Data: { Type: AWS::RDS::DBCluster, Properties: { Engine: aurora-mysql, MasterUsername: owner, ManageMasterUserPassword: true, ${cluster} } }
  Writer:
    Type: AWS::RDS::DBInstance
    Properties: { Engine: aurora-mysql, DBClusterIdentifier: !Ref Data, DBInstanceClass: db.serverless, ${instance} }`;
const SCALING = 'ServerlessV2ScalingConfiguration: { MinCapacity: 1, MaxCapacity: 2 }';
const CUSTOM_SCALING = `
    DependsOn: Scaling
  Scaling: { Type: Custom::Scaling, Properties: { ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:scale', Cluster: !Ref Data } }`;
const toExpress = (cluster: string) => `${CLUSTER}
  Web: { Type: AWS::ECS::ExpressGatewayService, DependsOn: Cluster, Properties: { Cluster: ${cluster}, ExecutionRoleArn: 'arn:aws:iam::000000000000:role/a', InfrastructureRoleArn: 'arn:aws:iam::000000000000:role/b', PrimaryContainer: { Image: 'app:1' } } }`;

const CASES: readonly (readonly [string, readonly string[], RegExp?])[] = [
  [
    'a new tag on a used VPC origin',
    [toUsedOrigin(80, 'a'), toUsedOrigin(80, 'b')],
    /^error.*another origin/,
  ],
  [
    'a new port on a used VPC origin',
    [toUsedOrigin(80, 'a'), toUsedOrigin(8080, 'a')],
    /^error.*another origin/,
  ],
  ['a change to a VPC origin before its first use', [toOrigin(80, 'a'), toUsedOrigin(8080, 'b')]],
  ['a move to another VPC origin', [toUsedOrigin(80, 'a'), toUsedOrigin(8080, 'b', 'Next')]],
  [
    'a mapping of X-Forwarded-For',
    [toRequest('append:header.X-Forwarded-For')],
    /^error.*reserves/,
  ],
  ['a mapping of a reserved prefix', [toRequest('overwrite:header.x-amzn-id')], /^error.*reserves/],
  ['a mapping of X-Forwarded-Prefix', [toRequest('overwrite:header.X-Forwarded-Prefix')]],
  ['a mapping of a query string', [toRequest('overwrite:querystring.origin')]],
  ['an empty mapping', [toRequest('overwrite:header.via', '')]],
  [
    'a reserved response header',
    [
      toIntegration(
        "ResponseParameters: { '200': { ResponseParameters: [{ Destination: 'append:header.Via', Source: a }] } }",
      ),
    ],
    /^warning.*reserves/,
  ],
  ['a serverless instance without a capacity range', [toAurora('')], /^error.*MinCapacity/],
  ['a serverless instance with a capacity range', [toAurora(SCALING, 'VPCSecurityGroups: []')]],
  ['a capacity range from a custom resource', [toAurora('') + CUSTOM_SCALING]],
  [
    'an Aurora instance with security groups',
    [toAurora(SCALING, 'VPCSecurityGroups: [sg-0aa10bb2]')],
    /^error.*Remove VPCSecurityGroups/,
  ],
  [
    "an Express service with its cluster's Arn attribute",
    [toExpress('!GetAtt Cluster.Arn')],
    /^warning.*separators/,
  ],
  [
    'an Express service with a literal cluster ARN',
    [toExpress("'arn:aws:ecs:us-east-1:000000000000:cluster/storefront'")],
    /^warning.*separators/,
  ],
  ['an Express service with a cluster name', [toExpress('!Ref Cluster')]],
  [
    'an update of an Express service with a cluster ARN',
    ['app:1', 'app:2'].map((image) => toExpress('!GetAtt Cluster.Arn').replace('app:1', image)),
  ],
];

for (const [title, templates, expected] of CASES) {
  test(`${title} is ${expected ? 'reported' : 'accepted'}`, async (t) => {
    const { findings } = await deployInTurn(t, templates);
    const lines = findings.map(({ severity, title, hint }) => `${severity} ${title} ${hint}`);
    assert.match(lines.join('\n'), expected ?? /^$/);
  });
}
