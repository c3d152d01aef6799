import { asString, getMember, type JsonObject, type StackId } from '../../../base/common/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { parseData } from '../../../input/template/index.ts';
import { type ClientSignal, findActiveCall } from '../../../runtime/world/index.ts';
import type { LiveAccount } from '../live-account.ts';
import { getEnum, requireString } from './input.ts';
import { type CallScope, requireStack } from './scope.ts';

const STATUSES = ['SUCCESS', 'FAILURE'] as const;

/** A signal that no resource waits for is ignored (CloudFormation rule C29). */
export function signalResource(scope: CallScope): JsonObject {
  const { input } = scope;
  requireString(input, 'Status');
  const status = getEnum(input, 'Status', STATUSES) ?? 'SUCCESS';
  const [logicalId, uniqueId] = [
    requireString(input, 'LogicalResourceId'),
    requireString(input, 'UniqueId'),
  ];
  const stack = requireStack(scope, requireString(input, 'StackName'), 'plain');
  if (stack.operation?.inFlight[logicalId] === undefined) return {};
  if (!recordSignal(scope, stack, { logicalId, uniqueId, status })) return {};
  const event = status === 'SUCCESS' && {
    reason: `Received SUCCESS signal with UniqueId ${uniqueId}`,
  };
  scope.account.start(scope.session, { type: 'wake', stack, logicalId, ...event });
  return {};
}

export function isHandleBucket({ Bucket }: JsonObject): boolean {
  return String(Bucket).startsWith('cloudformation-waitcondition-');
}

/**
 * Handles a PutObject to the URL of a wait condition handle, whose key is
 * `<stack ID>/<stack name>/<logical ID>`. As on AWS, an object that is no signal is ignored.
 */
export function signalHandle(account: LiveAccount, { Key, Body }: JsonObject): Promise<JsonObject> {
  const [, stackId, logicalId = ''] = /^(.+)\/[^/]+\/([^/]+)$/.exec(String(Key)) ?? [];
  const parsed = parseData(Buffer.from(String(Body ?? ''), 'base64').toString());
  const read = (name: string) =>
    asString(getMember('body' in parsed ? parsed.body : undefined, name)) ?? '';
  const status = STATUSES.find((one) => one === read('Status'));
  return account.write((session) => {
    const { world } = session;
    const stack = world.engine.stacks[stackId as StackId];
    if (status === undefined || !stack?.operation) return {};
    const signal = {
      logicalId,
      status,
      uniqueId: read('UniqueId'),
      reason: read('Reason'),
      data: read('Data'),
    };
    if (!recordSignal({ world }, stack, signal)) return {};
    const waiting = Object.keys(stack.operation.inFlight).filter(
      (id) => stack.resources[id]?.properties['Handle'] === stack.resources[logicalId]?.physicalId,
    );
    for (const id of waiting) account.start(session, { type: 'wake', stack, logicalId: id });
    return {};
  });
}

/** Returns false if the signal repeats a unique ID, or if the API did not start the operation. */
function recordSignal(
  { world }: Pick<CallScope, 'world'>,
  stack: Stack,
  signal: Omit<ClientSignal, 'stackId'>,
): boolean {
  const { stackId, rootId = stackId } = stack;
  const call = findActiveCall(world, stack);
  if (call === undefined || world.stackCalls === undefined) return false;
  const { signals = [] } = call;
  const isSame = (one: ClientSignal) =>
    one.stackId === stackId &&
    one.logicalId === signal.logicalId &&
    one.uniqueId === signal.uniqueId;
  if (signals.some(isSame)) return false;
  const updated = { ...call, signals: [...signals, { ...signal, stackId }] };
  world.stackCalls[rootId] = (world.stackCalls[rootId] ?? []).map((one) =>
    one === call ? updated : one,
  );
  return true;
}
