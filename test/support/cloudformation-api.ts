import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  CloudFormation,
  type CreateStackInput,
  type Stack,
  type UpdateStackInput,
} from '@aws-sdk/client-cloudformation';
import type { JsonObject, JsonValue } from '../../src/base/common/index.ts';
import { startTestServer } from './serve.ts';

/** Starts a server and returns a client with helpers that wait for operations. */
export async function openCloudFormation(
  t: TestContext,
  options?: Parameters<typeof startTestServer>[1],
) {
  const server = await startTestServer(t, options);
  const cfn = new CloudFormation(server.config);
  t.after(() => cfn.destroy());
  const describe = async (StackName: string | undefined): Promise<Stack> =>
    (await cfn.describeStacks({ StackName })).Stacks?.[0] ?? assert.fail('no stack');
  const settle = async (name: string | undefined): Promise<Stack> => {
    for (;;) {
      const stack = await describe(name);
      if (!stack.StackStatus?.endsWith('_IN_PROGRESS')) return stack;
      await sleep(10);
    }
  };
  return {
    server,
    cfn,
    describe,
    settle,
    async create(StackName: string, template: object, more?: Partial<CreateStackInput>) {
      const TemplateBody = JSON.stringify(template);
      return settle((await cfn.createStack({ StackName, TemplateBody, ...more })).StackId);
    },
    async update(StackName: string, template: object, more?: Partial<UpdateStackInput>) {
      const TemplateBody = JSON.stringify(template);
      return settle((await cfn.updateStack({ StackName, TemplateBody, ...more })).StackId);
    },
    async listReasons(StackName: string | undefined) {
      const { StackEvents = [] } = await cfn.describeStackEvents({ StackName });
      return StackEvents.flatMap((event) => event.ResourceStatusReason ?? []).join('\n');
    },
  };
}

/** Returns a template with one queue, whose `DelaySeconds` is updated in place. */
export function buildQueueTemplate(DelaySeconds: JsonValue = 0, sections: JsonObject = {}) {
  return {
    Resources: { Queue: { Type: 'AWS::SQS::Queue', Properties: { DelaySeconds } } },
    ...sections,
  };
}
