import { toServiceView } from '../../aws/apprunner/index.ts';
import { isEcsServiceType, toEnvironmentKey } from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { maskNoEchoDeep } from '../../input/language/index.ts';
import { findServiceView, type World } from '../../runtime/world/index.ts';
import { listUpdatedStackIds } from '../outcomes/stack-record.ts';
import type { Progress, ProgressView, StackProgress } from '../requests/index.ts';

/**
 * Returns a callback that passes new events and stack status to the progress listeners.
 *
 * @param stacks - A live list of the stacks with operations
 * @param reported - The number of events to skip
 */
export function createProgressReporter(
  { recorded, view }: Progress,
  stacks: readonly Stack[],
  hasManyStacks: boolean,
  reported = 0,
): (world: World) => void {
  let record: World['record'] | undefined;
  let hasOtherStacks = false;
  return (world) => {
    if (record !== undefined && record !== world.record) reported = 0;
    record = world.record;
    const { entries } = record;
    if (entries.length === reported) return;
    const added = entries.slice(reported);
    hasOtherStacks ||= listUpdatedStackIds(added).length > 0;
    recorded?.(
      maskNoEchoDeep(added),
      hasManyStacks || hasOtherStacks || stacks.length > 1,
      world.kind === 'docker',
    );
    reported = entries.length;
    if (stacks.length > 0) view?.(() => maskNoEchoDeep(toProgressView(world, stacks)));
  };
}

function toProgressView(world: World, all: readonly Stack[]): ProgressView {
  const started = all.map(
    ({ operation, operations }) => (operation ?? operations.at(-1))?.startedAtMs ?? world.nowMs,
  );
  const stacks = all.flatMap((stack) =>
    listStackTree(world.engine, stack).filter(
      (member) => member === stack || member.deletedAtMs === null,
    ),
  );
  return {
    elapsedMs: world.nowMs - Math.min(...started),
    stacks: stacks.map((stack) => toStackProgress(world, stack)),
  };
}

function toStackProgress(world: World, stack: Stack): StackProgress {
  const failures = world.record.entries
    .filter((event) => event.type === 'stack-resource')
    .filter(({ stackId, cause }) => stackId === stack.stackId && cause !== undefined);
  return {
    stackName: stack.stackName,
    status: stack.status,
    resources: Object.values(stack.resources).map((resource) => {
      const service = findServiceView(world, toEnvironmentKey(stack.place), resource.physicalId);
      const appRunner =
        world.accounts[toEnvironmentKey(stack.place)]?.apprunner?.services[
          resource.physicalId ?? ''
        ];
      const constructPath = stack.model.resources[resource.logicalId]?.constructPath;
      const failure = failures.find(({ logicalId }) => logicalId === resource.logicalId)?.cause;
      return {
        ...(constructPath && { constructPath }),
        ...(appRunner && { appRunner: toServiceView(appRunner, world.nowMs) }),
        ...(failure && { failure: failure.reason }),
        logicalId: resource.logicalId,
        type: resource.type,
        status: resource.status,
        statusReason: resource.statusReason,
        sinceMs: world.nowMs - resource.statusSinceMs,
        ...(isEcsServiceType(resource.type) && service !== undefined ? { service } : {}),
      };
    }),
  };
}
