import type { JsonObject, StackId } from '../../base/common/index.ts';
import type { ProgressEvent } from '../../cloudformation/schemas/index.ts';
import type { World } from '../../runtime/world/index.ts';

const IMPORTABLE: ReadonlySet<string> = new Set(['CREATE_COMPLETE', 'UPDATE_COMPLETE']);

/**
 * Checks that a stack can be imported as a nested stack (CloudFormation rule C11).
 *
 * Sources: CloudFormation User Guide, "Nest an existing stack";
 * https://github.com/aws-cloudformation/cloudformation-coverage-roadmap/issues/925;
 * https://github.com/go-to-k/cdkd/issues/588
 */
export function readStackToNest({ engine }: World, identifier: JsonObject): ProgressEvent {
  const stackId = String(identifier['StackId']) as StackId;
  const stack = engine.stacks[stackId];
  if (stack === undefined || stack.deletedAtMs !== null) {
    return reject('NotFound', `Stack with id ${stackId} does not exist`);
  }
  const hasNested = Object.values(engine.stacks).some(
    ({ parentId, deletedAtMs }) => parentId === stackId && deletedAtMs === null,
  );
  if (hasNested) {
    return reject('InvalidRequest', 'Stacks to be imported cannot have any child stacks.');
  }
  const { status } = stack;
  if (IMPORTABLE.has(status)) return { status: 'SUCCESS', model: { StackId: stackId } };
  const message = `Stack ${stackId} is not in an importable status, current stack status is ${status}.`;
  return reject('InvalidRequest', message);
}

function reject(errorCode: 'NotFound' | 'InvalidRequest', message: string): ProgressEvent {
  return { status: 'FAILED', errorCode, message };
}
