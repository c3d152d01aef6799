import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import type { Stack } from '../../../../src/cloudformation/engine/index.ts';
import type { DeployRequest, WorkspaceRequest } from '../../../../src/deploy/requests/index.ts';
import type { Workspace } from '../../../../src/deploy/workspace/workspace.ts';
import { type AccountOptions, runAccount } from '../../../../src/features/serve/run-account.ts';
import { runDeploy } from '../../../../src/features/stacks/deploy.ts';
import { HANG_LIMIT_MS } from '../../../support/time-limits.ts';

/** A template with one Fargate service, which is named after its stack. */
export function buildServiceTemplate(image: string, container: JsonObject = {}): JsonObject {
  const task = {
    NetworkMode: 'awsvpc',
    RequiresCompatibilities: ['FARGATE'],
    Cpu: '256',
    Memory: '512',
    ContainerDefinitions: [{ Name: 'app', Image: image, ...container }],
  };
  const service = {
    ServiceName: { Ref: 'AWS::StackName' },
    Cluster: { Ref: 'Cluster' },
    TaskDefinition: { Ref: 'Task' },
    LaunchType: 'FARGATE',
    NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
  };
  return {
    Resources: {
      Cluster: {
        Type: 'AWS::ECS::Cluster',
        Properties: { ClusterName: { Ref: 'AWS::StackName' } },
      },
      Task: { Type: 'AWS::ECS::TaskDefinition', Properties: task },
      Web: { Type: 'AWS::ECS::Service', Properties: service },
    },
  };
}

export async function waitUntil(isDone: () => boolean | Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + HANG_LIMIT_MS;
  while (!(await isDone())) {
    assert(performance.now() < deadlineMs, `Timed out: ${isDone}`);
    await sleep(10);
  }
}

type Options = Partial<WorkspaceRequest<DeployRequest>>;

/** Runs an account without an HTTP server. Plans come from `deploy --no-execute`. */
export async function openAccount(
  t: TestContext,
  workspace: Workspace,
  options: Partial<AccountOptions> = {},
) {
  const { runtime = 'simulation' } = options;
  const account = await runAccount(workspace, {
    runtime,
    scenario: undefined,
    speed: 60,
    lockTimeoutMs: 60_000,
    onFailure: (error) => assert.ifError(error),
    ...options,
  });
  t.after(() => account.close());
  const getStack = (name: string): Stack => {
    const stacks = account.read(({ world }) => Object.values(world.engine.stacks));
    const stack = stacks.findLast(({ stackName }) => stackName === name);
    assert(stack !== undefined, `stack ${name} exists`);
    return stack;
  };
  const deploy = (stackName: string, templateBody: JsonObject, more: Options = {}) =>
    runDeploy(workspace, {
      target: 'web.json',
      stackName,
      templateBody,
      runtime,
      predict: false,
      ...more,
    });
  const plan = async (stackName: string, template: JsonObject, more: Options = {}) => {
    const { result } = await deploy(stackName, template, { ...more, execute: false });
    assert.notEqual(result.verdict, 'invalid', JSON.stringify(result.diagnosis));
  };
  const execute = (stackName: string) =>
    account.write((session) => {
      const found = session.world.changeSets.findLast((one) => one.stackName === stackName);
      assert(found !== undefined);
      account.start(session, { type: 'deploy', plan: found });
    });
  const request = (type: 'delete' | 'cancel' | 'rollback', name: string) =>
    account.write((session) => account.start(session, { type, stack: getStack(name) }));
  return { account, getStack, deploy, plan, execute, request };
}
