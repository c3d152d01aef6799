/** Drives the CloudFormation API of a simulated account, whose time passes only on request. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOUR_MS } from '../../src/base/common/index.ts';
import { parseScenario } from '../../src/input/scenario/index.ts';
import { openSteppedAccount } from './stepped-account.ts';

// biome-ignore lint/suspicious/noExplicitAny: requests and responses of any operation
type Loose = any;

export const HANDLE = { Type: 'AWS::CloudFormation::WaitConditionHandle' };
export const MINIMAL = { Resources: { Anchor: HANDLE } };

export function buildParameter(Name: Loose, Value: Loose = 'one', attributes = {}) {
  return {
    Type: 'AWS::SSM::Parameter',
    Properties: { Name, Type: 'String', Value },
    ...attributes,
  };
}

/** Returns a wait condition on the handle `Anchor`. */
export function buildWait(Timeout: number, attributes = {}, Count = 1) {
  const Properties = { Handle: { Ref: 'Anchor' }, Timeout: String(Timeout), Count };
  return { Type: 'AWS::CloudFormation::WaitCondition', Properties, ...attributes };
}

export function toOutputs(values: object) {
  return Object.fromEntries(Object.entries(values).map(([name, Value]) => [name, { Value }]));
}

export function toParameters(values: object) {
  const entries = Object.entries(values);
  return {
    Parameters: entries.map(([ParameterKey, ParameterValue]) => ({ ParameterKey, ParameterValue })),
  };
}

export function toBody(template: object | string) {
  return { TemplateBody: typeof template === 'string' ? template : JSON.stringify(template) };
}

function toMap(items: Loose[] = [], key: string, value: string) {
  return Object.fromEntries(items.map((item) => [item[key], item[value]]));
}

/** Requests name the stack `app` unless they set `StackName`. */
export function openStacks(scenario = '{}') {
  const account = openSteppedAccount(parseScenario(scenario, 'scenario.yml'));
  const call = (action: string, input: Loose = {}): Promise<Loose> =>
    account.call('cloudformation', action, { StackName: 'app', ...input });
  const describe = async (StackName = 'app') => {
    const [stack] = (await call('DescribeStacks', { StackName })).Stacks;
    const outputs = toMap(stack.Outputs, 'OutputKey', 'OutputValue');
    return {
      ...stack,
      outputs,
      parameters: toMap(stack.Parameters, 'ParameterKey', 'ParameterValue'),
    };
  };
  const settle = async (name = 'app') => {
    await account.advance(48 * HOUR_MS, () => account.world.engine.active.length === 0);
    return describe(name);
  };
  const run = async (action: string, input: Loose = {}) => {
    const { StackId } =
      action === 'CreateStack' ? { StackId: undefined } : await describe(input.StackName);
    const output = await call(action, input);
    return settle(StackId ?? output.StackId);
  };
  const listEvents = async (StackName = 'app'): Promise<Loose[]> =>
    (await call('DescribeStackEvents', { StackName })).StackEvents.reverse();
  const listResources = async (member: string, StackName: string) =>
    toMap(
      (await call('ListStackResources', { StackName })).StackResourceSummaries,
      'LogicalResourceId',
      member,
    );
  return {
    account,
    call,
    describe,
    settle,
    /** Sends a request and waits for its operation. */
    run,
    listEvents,
    create: (template: object | string, more = {}) =>
      run('CreateStack', { ...toBody(template), ...more }),
    update: (template: object | string, more = {}) =>
      run('UpdateStack', { ...toBody(template), ...more }),
    /** Creates the change set `next` and describes it. */
    async plan(template: object, more = {}) {
      const { Id } = await call('CreateChangeSet', {
        ChangeSetName: 'next',
        ...toBody(template),
        ...more,
      });
      return call('DescribeChangeSet', { ChangeSetName: Id });
    },
    listStatuses: (name = 'app') => listResources('ResourceStatus', name),
    listIds: (name = 'app') => listResources('PhysicalResourceId', name),
    /** Lists the events of one logical ID as `STATUS` or `STATUS: reason`. */
    async listHistory(logicalId = 'app', name = 'app') {
      const own = (await listEvents(name)).filter((event) => event.LogicalResourceId === logicalId);
      return own.map((event) =>
        [event.ResourceStatus, event.ResourceStatusReason ?? []].flat().join(': '),
      );
    },
    /** Returns an SSM parameter's value, or undefined if it does not exist. */
    async readParameter(name: string) {
      return (await account.call('ssm', 'GetParameters', { Names: [name] })).Parameters[0]?.Value;
    },
    /** Asserts that a request is refused, and that it changes no stack. */
    async refuse(action: string, input: Loose, message: string | RegExp, code = 'ValidationError') {
      const before = await call('ListStacks');
      await assert.rejects(call(action, input), { code, message });
      assert.deepEqual(await call('ListStacks'), before);
    },
  };
}

export type SteppedStacks = ReturnType<typeof openStacks>;

/**
 * Declares a test of behavior that was verified on AWS.
 *
 * @param sources - The tests of aws/aws-emulator-evaluation-suite that show it
 */
export function verify(
  title: string,
  sources: string,
  body: (cfn: SteppedStacks) => Promise<unknown>,
  scenario?: string,
) {
  test(`${title} (${sources})`, async () => {
    await body(openStacks(scenario));
  });
}

export function assertIncludes(list: readonly string[], item: string) {
  assert.ok(list.includes(item), `${item}\nis not in\n${list.join('\n')}`);
}

/** Formats names of the suite's `cloudformation` folder, separated by white space, as sources. */
export function cite(names: string) {
  return names.replace(/\s+/g, ', ').replace(/\w+/g, 'cloudformation/$&');
}

/** Returns one row for each item, with the values of the given members. */
export function pick(items: readonly Loose[], ...members: string[]): Loose[][] {
  return items.map((item) => members.map((member) => item[member]));
}
