import { type JsonObject, SECOND_MS, UserError } from '../../../base/common/index.ts';
import type { Session, Transaction } from '../../../deploy/workspace/transaction.ts';
import { maskNoEcho, maskNoEchoDeep } from '../../../input/language/index.ts';
import type { LiveAccount } from '../live-account.ts';
import { ApiError, type OperationHandler, type ServiceHandlers } from '../protocol/index.ts';
import { describeChangeSet, listChangeSetSummaries } from './change-set-descriptions.ts';
import { createChangeSet, deleteChangeSet, executeChangeSet } from './change-sets.ts';
import { describeStackEvents } from './events.ts';
import { createValidationError } from './input.ts';
import { describeAccountLimits } from './limits.ts';
import { describeEvents } from './operation-events.ts';
import * as operations from './operations.ts';
import { getStackPolicy, setStackPolicy, updateTerminationProtection } from './protection.ts';
import type { CallScope } from './scope.ts';
import { signalResource } from './signals.ts';
import * as stacks from './stacks.ts';
import { getTemplate, getTemplateSummary, validateTemplate } from './templates.ts';

type Calls = { readonly [action: string]: (scope: CallScope) => JsonObject };

const READS: Calls = {
  DescribeAccountLimits: describeAccountLimits,
  DescribeChangeSet: describeChangeSet,
  DescribeEvents: describeEvents,
  DescribeStackEvents: describeStackEvents,
  DescribeStackResource: stacks.describeStackResource,
  DescribeStackResources: stacks.describeStackResources,
  DescribeStacks: stacks.describeStacks,
  GetStackPolicy: getStackPolicy,
  GetTemplate: getTemplate,
  GetTemplateSummary: getTemplateSummary,
  ListChangeSets: listChangeSetSummaries,
  ListExports: stacks.listExports,
  ListHookResults: () => ({ HookResults: [] }), // The account cannot have hooks.
  ListImports: stacks.listImports,
  ListStackResources: stacks.listStackResources,
  ListStacks: stacks.listStackSummaries,
  ValidateTemplate: validateTemplate,
};

const WRITES: Calls = {
  CancelUpdateStack: operations.cancelUpdateStack,
  ContinueUpdateRollback: operations.continueUpdateRollback,
  CreateChangeSet: createChangeSet,
  CreateStack: operations.createStack,
  DeleteChangeSet: deleteChangeSet,
  DeleteStack: operations.deleteStack,
  ExecuteChangeSet: executeChangeSet,
  RollbackStack: operations.rollbackStack,
  SetStackPolicy: setStackPolicy,
  SignalResource: signalResource,
  UpdateStack: operations.updateStack,
  UpdateTerminationProtection: updateTerminationProtection,
};

export function createCloudFormationHandlers(account: LiveAccount): ServiceHandlers {
  const formatTime: CallScope['formatTime'] = (atMs) => account.toWallMs(atMs) / SECOND_MS;
  const toHandlers = (calls: Calls, access: 'read' | 'write') =>
    Object.entries(calls).map(([action, call]): [string, OperationHandler] => [
      action,
      (input, request) => {
        const env = account.getEnvironment(request);
        const run = (session: Session, tx: Transaction) => {
          const { world } = session;
          return respond(call, { action, input, account, session, tx, world, env, formatTime });
        };
        return access === 'read' ? account.read(run) : account.write(run);
      },
    ]);
  return Object.fromEntries([...toHandlers(READS, 'read'), ...toHandlers(WRITES, 'write')]);
}

/** Masks NoEcho values (CloudFormation rule P17) and turns a rejection into AWS's error. */
function respond(call: Calls[string], scope: CallScope): JsonObject {
  try {
    return maskNoEchoDeep(call(scope));
  } catch (error) {
    if (error instanceof ApiError) throw new ApiError(error.code, maskNoEcho(error.message));
    if (!(error instanceof UserError) || error.code.startsWith('State')) throw error;
    const { code, message, hint } = error;
    const own = code === 'ValidationError' ? message : `overcast-cfn: ${message}. ${hint}`;
    throw createValidationError(maskNoEcho(own));
  }
}
