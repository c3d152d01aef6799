/** Builds roles and policies, and runs a task that reads a secret with them. */
import assert from 'node:assert/strict';
import { NAMED_IAM, toResource } from './resource-rejections.ts';
import type { SteppedStacks } from './stepped-stacks.ts';

export const READ = 'secretsmanager:GetSecretValue';
export const ROLE_ARN = 'arn:aws:iam::123456789012:role/reader';

export const toDocument = (...Statement: object[]) => ({ Version: '2012-10-17', Statement });
export const allow = (more = {}) => ({ Effect: 'Allow', Action: READ, Resource: '*', ...more });
export const deny = (more = {}) => allow({ Effect: 'Deny', ...more });
export const toTrust = (more = {}) =>
  toDocument({
    Effect: 'Allow',
    Principal: { Service: 'ecs-tasks.amazonaws.com' },
    Action: 'sts:AssumeRole',
    ...more,
  });
export const toRole = (more = {}) =>
  toResource('IAM::Role', { AssumeRolePolicyDocument: toTrust(), ...more });
export const toInline = (...statements: object[]) => ({
  Policies: [{ PolicyName: 'access', PolicyDocument: toDocument(...statements) }],
});
export const toReader = (more = {}) => toRole({ RoleName: 'reader', ...more });
export const toSecret = (more = {}, attributes = {}) =>
  toResource('SecretsManager::Secret', { Name: 'db', SecretString: 'one', ...more }, attributes);

/** @param reference - The container's `ValueFrom`, in the syntax of `Fn::Sub` */
export function toTaskStack(resources: object, reference = `\${Secret}`) {
  const Task = toResource('ECS::TaskDefinition', {
    Family: 'web',
    RequiresCompatibilities: ['FARGATE'],
    NetworkMode: 'awsvpc',
    Cpu: '256',
    Memory: '512',
    ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] },
    ContainerDefinitions: [
      {
        Name: 'web',
        Image: 'nginx',
        Secrets: [{ Name: 'LOGIN', ValueFrom: { 'Fn::Sub': reference } }],
      },
    ],
  });
  const Cluster = toResource('ECS::Cluster', { ClusterName: 'shop' });
  const Role = toReader(toInline(allow()));
  return { Resources: { Cluster, Role, Secret: toSecret(), Task, ...resources } };
}

/** Returns `RUNNING`, or the reason why the task of `toTaskStack` stopped. */
export async function runTask({ account }: SteppedStacks): Promise<string> {
  const { tasks } = await account.call('ecs', 'RunTask', {
    cluster: 'shop',
    taskDefinition: 'web',
    launchType: 'FARGATE',
    networkConfiguration: {
      awsvpcConfiguration: { subnets: ['subnet-0a1b2c3d'], assignPublicIp: 'ENABLED' },
    },
  });
  await account.advance(180_000);
  const input = { cluster: 'shop', tasks: [tasks[0].taskArn] };
  const [task] = (await account.call('ecs', 'DescribeTasks', input)).tasks;
  return task.stoppedReason ?? task.lastStatus;
}

/** Deploys each template in turn, and checks that the result of a task includes the text. */
export async function assertTasks(
  cfn: SteppedStacks,
  ...steps: (readonly [template: object, expected: string])[]
) {
  for (const [index, [template, expected]] of steps.entries()) {
    const { StackStatus } = await (index === 0 ? cfn.create : cfn.update)(template, NAMED_IAM);
    assert.match(StackStatus, /^(CREATE|UPDATE)_COMPLETE$/);
    const actual = await runTask(cfn);
    assert.ok(actual.includes(expected), `Step ${index}: ${expected}\nis not in\n${actual}`);
  }
}
