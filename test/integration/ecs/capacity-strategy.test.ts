import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { deployFargateStack } from '../../support/fargate-stack.ts';
import { createStackFolder, summarizeResult } from '../../support/stack-folder.ts';
import { createSession, deployText } from '../../support/world.ts';

const SPOT = [{ CapacityProvider: 'FARGATE_SPOT', Weight: 1 }];
const cluster = (Properties: JsonObject) => ({
  Cluster: { Type: 'AWS::ECS::Cluster', Properties },
});

test('1.145: unlisted Fargate providers are one note for all services of a cluster', async (t) => {
  const Properties = {
    Cluster: { Ref: 'Cluster' },
    TaskDefinition: { Ref: 'Task' },
    CapacityProviderStrategy: SPOT,
    NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
  };
  const resources = { ...cluster({}), Worker: { Type: 'AWS::ECS::Service', Properties } };
  const { verdict, findings } = await deployFargateStack(t, { resources });
  assert.equal(verdict, 'stable');
  assert.match(
    findings,
    /^note DOCUMENTATION-DIFFERS .*FARGATE and FARGATE_SPOT.*sources conflict.*$/,
  );
});

test('1.89: a default strategy with an unlisted Fargate provider fails', async (t) => {
  const resources = cluster({
    CapacityProviders: ['FARGATE'],
    DefaultCapacityProviderStrategy: SPOT,
  });
  const { verdict, findings } = await deployFargateStack(t, { resources });
  assert.equal(verdict, 'failed');
  assert.match(findings, /not associated with the cluster/);
});

const withEmptyStrategy = (defaults: string, image = 'web:1') => `
Resources:
  Cluster:
    Type: AWS::ECS::Cluster
    Properties: { CapacityProviders: [FARGATE], DefaultCapacityProviderStrategy: [${defaults}] }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions: [{ Name: app, Image: '${image}', RepositoryCredentials: {} }]
  Web:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      CapacityProviderStrategy: []
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1], AssignPublicIp: ENABLED } }
`;
const DEFAULT = '{ CapacityProvider: FARGATE, Weight: 1 }';

test('1.146, 1.60: an empty strategy uses the default on creation, and an update warns', async (t) => {
  const { deploy } = createStackFolder(t);
  assert.deepEqual(summarizeResult(await deploy(withEmptyStrategy(DEFAULT))), ['stable']);
  const updated = await deploy(withEmptyStrategy(DEFAULT, 'web:2'));
  assert.deepEqual(summarizeResult(updated), ['stable', 'warning MAY-BE-REJECTED']);
});

test('1.146: an empty strategy means EC2 in a cluster without a default', async () => {
  const { result } = await deployText(createSession(), withEmptyStrategy(''));
  assert.match(JSON.stringify(result), /Assign public IP is not supported/);
});
