import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { findSyntaxProblem } from '../../../src/input/images/syntax.ts';
import { simulate } from '../../../src/testing/index.ts';
import { getAtt, ref, testNetworkRows } from '../../support/network-rows.ts';

const COLLECTOR = 'public.ecr.aws/aws-observability/aws-otel-collector:v0.40.0';
const AGENT = 'public.ecr.aws/cloudwatch-agent/cloudwatch-agent:latest';
const BROKEN = 'exporters:\n  token: hunter2\n    debug: {}\n';

function service(container: JsonObject, others: JsonObject = {}, task: JsonObject = {}) {
  const network = { AwsvpcConfiguration: { Subnets: ['subnet-0a1b2c3d'] } };
  return {
    Resources: {
      Cluster: { Type: 'AWS::ECS::Cluster' },
      Task: {
        Type: 'AWS::ECS::TaskDefinition',
        Properties: {
          RequiresCompatibilities: ['FARGATE'],
          NetworkMode: 'awsvpc',
          Cpu: '256',
          Memory: '512',
          ExecutionRoleArn: 'arn:aws:iam::123456789012:role/run',
          ContainerDefinitions: [{ Name: 'main', Image: 'shop/web:1', ...container }],
          ...task,
        },
      },
      Service: {
        Type: 'AWS::ECS::Service',
        Properties: {
          Cluster: ref('Cluster'),
          LaunchType: 'FARGATE',
          TaskDefinition: ref('Task'),
          NetworkConfiguration: network,
        },
      },
      ...others,
    },
  };
}

const variable = (Image: string, Name: string, Value: string | JsonObject) => ({
  Image,
  Environment: [{ Name, Value }],
});
const FROM_HOLDER = {
  Image: COLLECTOR,
  Secrets: [{ Name: 'AOT_CONFIG_CONTENT', ValueFrom: ref('Holder') }],
};
const parameter = (Value: string | JsonObject) => ({
  Holder: { Type: 'AWS::SSM::Parameter', Properties: { Type: 'String', Value } },
});
const QUEUE = { Queue: { Type: 'AWS::SQS::Queue' } };

for (const [what, template] of Object.entries({
  'a variable': service(variable(AGENT, 'CW_CONFIG_CONTENT', '{"hunter2": {},}')),
  'a parameter': service(FROM_HOLDER, parameter(BROKEN)),
  'a parameter with a reference': service(FROM_HOLDER, {
    ...QUEUE,
    ...parameter({ 'Fn::Join': ['', ['queue: ', ref('Queue'), '\n', BROKEN]] }),
  }),
  'a secret': service(FROM_HOLDER, {
    Holder: { Type: 'AWS::SecretsManager::Secret', Properties: { SecretString: BROKEN } },
  }),
  'a variable that the command names': service({
    ...variable('otel/opentelemetry-collector-contrib:0.100.0', 'PIPELINES', BROKEN),
    Command: ['--config', 'env:PIPELINES'],
  }),
})) {
  test(`a malformed configuration in ${what} stops the container and is not quoted`, async () => {
    const { verdict, diagnosis: findings } = await simulate(template);
    assert.equal(verdict, 'would-hang');
    assert.match(findings[0]?.title ?? '', /cannot parse its configuration/);
    const reported = findings.map(({ title, hint, evidence }) => [title, hint, evidence]);
    assert.doesNotMatch(JSON.stringify(reported), /hunter2/);
  });
}

for (const [what, template] of Object.entries({
  'is well formed': service(FROM_HOLDER, parameter('exporters:\n  debug: {}\n')),
  'belongs to an unknown image': service(variable('shop/web:1', 'AOT_CONFIG_CONTENT', BROKEN)),
  'takes a line from another resource': service(FROM_HOLDER, {
    ...QUEUE,
    ...parameter({ 'Fn::Join': ['\n', ['a: 1', getAtt('Queue', 'QueueName'), 'b: 2']] }),
  }),
})) {
  test(`a configuration that ${what} is not reported`, async () => {
    const { verdict, diagnosis: findings } = await simulate(template);
    assert.equal(verdict, 'stable');
    assert.doesNotMatch(JSON.stringify(findings), /cannot parse/);
  });
}

test('a malformed configuration whose effect has no source is a warning', async () => {
  const { verdict, diagnosis: findings } = await simulate(
    service(variable(AGENT, 'CW_OTEL_CONFIG_CONTENT', BROKEN)),
  );
  assert.equal(verdict, 'stable');
  assert.ok(findings.some(({ title }) => title.includes('CW_OTEL_CONFIG_CONTENT')));
});

test('placeholders and constructs that lenient parsers accept are no syntax errors', () => {
  const placeholder = ['$', '{env:HOST}'].join('');
  for (const text of [`a: [${placeholder}]`, 'a:\n  b: [x,\n  y\n]', 'a: !own 1', 'a: 1\na: 2'])
    assert.equal(findSyntaxProblem(text, 'YAML'), undefined, text);
  for (const text of ['{"port": {{resolve:ssm:port}}}', 'REPLACE_ME'])
    assert.equal(findSyntaxProblem(text, 'JSON'), undefined, text);
});

for (const [machine, from, architecture, expected] of [
  ['arm64', 'FROM shop/base', 'X86_64', 'a warning'],
  ['x64', 'FROM shop/base', 'ARM64', 'a warning'],
  ['x64', 'FROM shop/base', 'X86_64', 'an assumption'],
  ['arm64', 'FROM --platform=linux/amd64 shop/base', 'X86_64', 'nothing'],
] as const) {
  test(`${from} on ${machine} for an ${architecture} task reports ${expected}`, async (t) => {
    const directory = mkdtempSync(join(os.tmpdir(), 'platform-'));
    t.after(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, 'Dockerfile'), `${from}\n`);
    t.mock.method(os, 'arch', () => machine);
    const {
      verdict,
      diagnosis: findings,
      assumptions,
    } = await simulate(service({}, {}, { RuntimePlatform: { CpuArchitecture: architecture } }), {
      dockerfiles: { 'shop/web': directory },
    });
    assert.equal(verdict, 'stable');
    const warns = findings.some(({ code }) => code === 'WRONG-PLATFORM');
    assert.equal(warns, expected === 'a warning');
    assert.equal(/without a platform/.test(assumptions.join()), expected === 'an assumption');
  });
}

test('1.29 only a cluster with capacity providers assumes the service-linked role', async () => {
  for (const CapacityProviders of [['FARGATE'], []]) {
    const Cluster = { Type: 'AWS::ECS::Cluster', Properties: { CapacityProviders } };
    const { assumptions } = await simulate({ Resources: { Cluster } });
    const stated = assumptions.filter((text) => text.includes('service-linked role'));
    assert.equal(stated.length, CapacityProviders.length);
  }
});

test('only an update assumes that the deployed resources have not drifted', async () => {
  const template = { Resources: { ...QUEUE, ...parameter('one') } };
  const count = ({ assumptions }: { assumptions: readonly string[] }) =>
    assumptions.filter((text) => text.includes('no drift')).length;
  assert.equal(count(await simulate(template)), 0);
  assert.equal(count(await simulate(template, { base: { Resources: QUEUE } })), 1);
});

for (const [image, setup, warns] of [
  ['ecs/optimized-ami/amazon-linux-2/recommended/image_id', 'yum install -y jq', true],
  ['ecs/optimized-ami/amazon-linux-2/recommended/image_id', 'yum install aws-cfn-bootstrap', false],
  ['ami-amazon-linux-latest/amzn2-ami-hvm-x86_64-gp2', 'true', false],
] as const) {
  test(`cfn-signal on ${image} after "${setup}" ${warns ? 'is' : 'is not'} reported`, async () => {
    const script = `#!/bin/bash\n${setup}\n/opt/aws/bin/cfn-signal --resource Host\n`;
    const Host = {
      Type: 'AWS::EC2::Instance',
      CreationPolicy: { ResourceSignal: { Count: 1 } },
      Properties: {
        ImageId: ref('Image'),
        InstanceType: 't3.small',
        UserData: { 'Fn::Base64': script },
      },
    };
    const Type = 'AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>';
    const { verdict, diagnosis: findings } = await simulate({
      Parameters: { Image: { Type, Default: `/aws/service/${image}` } },
      Resources: { Host },
    });
    assert.equal(verdict, 'stable');
    assert.equal(/calls cfn-signal/.test(JSON.stringify(findings)), warns);
  });
}

function logTo(Bucket: string | JsonObject, ObjectOwnership?: string) {
  const Properties = ObjectOwnership ? { OwnershipControls: { Rules: [{ ObjectOwnership }] } } : {};
  const DistributionConfig = {
    Enabled: true,
    Logging: { Bucket },
    Origins: [{ Id: 'site', DomainName: 'site.s3.amazonaws.com', S3OriginConfig: {} }],
    DefaultCacheBehavior: {
      TargetOriginId: 'site',
      ViewerProtocolPolicy: 'allow-all',
      ForwardedValues: { QueryString: true },
    },
  };
  return {
    Logs: { Type: 'AWS::S3::Bucket', Properties },
    Subject: { Type: 'AWS::CloudFront::Distribution', Properties: { DistributionConfig } },
  };
}

testNetworkRows({
  'CloudFront log bucket': [
    ['the default ownership', logTo(getAtt('Logs', 'DomainName')), /does not enable ACL access/],
    [
      'enforced ownership',
      logTo(getAtt('Logs', 'RegionalDomainName'), 'BucketOwnerEnforced'),
      /does not enable ACL access/,
    ],
    ['a bucket with ACLs', logTo(getAtt('Logs', 'DomainName'), 'ObjectWriter')],
    ['a bucket outside the stacks', logTo('audit.s3.amazonaws.com')],
  ],
});
