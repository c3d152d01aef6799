/** Reports the App Runner services of a stack. */

import {
  type AppRunnerService,
  createAppRunnerContext,
  differsFromStack,
  readImage,
  toServiceView,
} from '../../aws/apprunner/index.ts';
import { getAtPath, type LogicalId, toEnvironmentKey } from '../../base/common/index.ts';
import { type AppRunnerEndedEvent, findFailedPhysicalId } from '../../base/events/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import {
  addAppRunnerRollbacks,
  type StackResult,
  toAppRunnerResult,
} from '../../output/result/index.ts';
import { createEcsContext, getAccount, type World } from '../../runtime/world/index.ts';

const SERVICE = 'AWS::AppRunner::Service';

function findService(
  world: World,
  { place }: Stack,
  arn: string | null | undefined,
): AppRunnerService | undefined {
  return world.accounts[toEnvironmentKey(place)]?.apprunner?.services[arn ?? ''];
}

/** Whether the resource is an App Runner service whose image is run, or would have been. */
export function runsAppRunnerImage(world: World, stack: Stack, logicalId: LogicalId): boolean {
  const model = stack.model.resources[logicalId];
  if (model?.type !== SERVICE) return false;
  const { physicalId, properties = {} } = stack.resources[logicalId] ?? {};
  const service = findService(world, stack, physicalId);
  if (service !== undefined) return readImage(service.latest.settings) !== undefined;
  // A service that exists without App Runner state was imported, or created by an earlier release.
  return (
    !physicalId && getAtPath(properties, ['SourceConfiguration', 'CodeRepository']) === undefined
  );
}

/** Lists the services that App Runner rolled back and that still differ from the template. */
export function listRevertedServices(world: World, stack: Stack) {
  return Object.values(stack.resources).flatMap(({ logicalId, physicalId }) => {
    const service = findService(world, stack, physicalId);
    if (service?.status !== 'RUNNING') return [];
    const key = toEnvironmentKey(stack.place);
    const context = createAppRunnerContext(getAccount(world, key), createEcsContext(world, key));
    return differsFromStack(context, service) ? [{ logicalId, service }] : [];
  });
}

/**
 * Adds each service as it was when its handler finished, and lowers the verdict to `reverted` if
 * App Runner rolled back an update in the stack or a nested stack.
 *
 * @param hasOperation - false if the record belongs to an earlier command
 */
export function addAppRunnerResults(
  world: World,
  stack: Stack,
  result: StackResult,
  hasOperation: boolean,
): StackResult {
  const { record, nowMs } = world;
  if (world.accounts[toEnvironmentKey(stack.place)]?.apprunner === undefined) return result;
  const findEnd = (arn: string | null) =>
    record.entries.find(
      (event): event is AppRunnerEndedEvent =>
        hasOperation && event.type === 'apprunner-service-ended' && event.service === arn,
    );
  const services = Object.values(stack.resources).flatMap(({ logicalId, physicalId }) => {
    const arn =
      (hasOperation && findFailedPhysicalId(record, stack.stackId, logicalId)) || physicalId;
    const service = findService(world, stack, arn);
    const view = findEnd(arn)?.view ?? (service && toServiceView(service, nowMs));
    return view === undefined ? [] : [toAppRunnerResult(logicalId, view)];
  });
  const reverted = listStackTree(world.engine, stack).flatMap((member) => [
    ...listRevertedServices(world, member).map(({ service }) => service),
    ...Object.values(member.resources)
      .filter(
        ({ physicalId }) =>
          findEnd(physicalId)?.view.operations[0]?.status === 'ROLLBACK_SUCCEEDED',
      )
      .flatMap(({ physicalId }) => findService(world, member, physicalId) ?? []),
  ]);
  return addAppRunnerRollbacks(
    { ...result, ...(services.length > 0 && { appRunnerServices: services }) },
    reverted.map(({ failures }) => ({
      isLocalProblem: failures.some(({ localProblem }) => localProblem),
    })),
  );
}
