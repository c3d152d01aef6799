import { diagnoseFailure } from '../../analysis/diagnosis/index.ts';
import { createEcs } from '../../aws/ecs/index.ts';
import { toEnvironmentKey } from '../../base/common/index.ts';
import { getTraits } from '../../runtime/backends/backends.ts';
import { createEcsContext } from '../../runtime/world/index.ts';
import type { TaskTrial } from '../checks/idle-services.ts';
import { diagnoseOutages } from '../outcomes/findings.ts';
import { listLiveMembers } from '../outcomes/stack-results.ts';
import { getRegistry } from '../workspace/transaction.ts';
import { findOutages, observeServices } from './post-deployment.ts';
import { resolveStabilization } from './run-operation.ts';
import { forkAsSimulatedWorld } from './simulated-fork.ts';

/** Scales services to one task in a simulated copy of the world, and diagnoses those that hang. */
export const tryTasks: TaskTrial = async (world, services) => {
  const forked = forkAsSimulatedWorld(world);
  for (const { stack, arn } of services)
    createEcs(createEcsContext(forked, toEnvironmentKey(stack.place))).scaleService(arn, 1);
  const members = [...new Set(services.map(({ stack }) => stack))].flatMap((stack) =>
    listLiveMembers(forked, stack),
  );
  const stabilizing = resolveStabilization(getTraits(forked), {});
  await observeServices(forked, { registry: getRegistry(), stabilizing }, members);
  return services.map(({ stack, logicalId }) => {
    const outages = findOutages(forked, stack).filter((outage) => outage.logicalId === logicalId);
    return diagnoseOutages(stack, forked, outages, diagnoseFailure);
  });
};
