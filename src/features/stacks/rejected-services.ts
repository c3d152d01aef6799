// Lets a task definition start although ECS rejects the service that would run it.

import { createEcs, EcsException, type TaskDefinition } from '../../aws/ecs/index.ts';
import { omitUndefined, toEnvironmentKey } from '../../base/common/index.ts';
import { toEcsRequest } from '../../cloudformation/resources/index.ts';
import type { StackService } from '../../deploy/outcomes/stack-services.ts';
import { findActiveService } from '../../deploy/outcomes/stack-services.ts';
import { createEcsContext, getAccount, type World } from '../../runtime/world/index.ts';
import { listLinkedServices } from './needed-services.ts';

const NETWORK = { awsvpcConfiguration: { subnets: ['subnet-0123456789abcdef0'] } };

/** Returns the task definition that a service's properties name, if the account has it. */
export function findStatedDefinition(
  world: World,
  { stack, logicalId }: StackService,
): TaskDefinition | undefined {
  const name = stack.resources[logicalId]?.properties['TaskDefinition'];
  const { taskDefinitions } = getAccount(world, toEnvironmentKey(stack.place)).ecs;
  return Object.values(taskDefinitions).findLast(
    ({ arn, request, assumed }) => !assumed && (arn === name || request['family'] === name),
  );
}

/** Creates a plain service for each, with the same health checks. The simulation reports the rejection. */
export function replaceRejectedServices(world: World): void {
  for (const service of listLinkedServices(world)) {
    const { stack, logicalId } = service;
    const resource = stack.resources[logicalId];
    const definition = findStatedDefinition(world, service);
    if (!resource || !definition || findActiveService(world, service)) continue;
    const context = createEcsContext(world, toEnvironmentKey(stack.place));
    const { loadBalancers, networkConfiguration, healthCheckGracePeriodSeconds } = toEcsRequest(
      resource.properties,
    );
    const plain = {
      serviceName: `${stack.stackName}-${logicalId}`,
      taskDefinition: definition.arn,
      desiredCount: 1,
      ...(definition.networkMode === 'awsvpc' && { networkConfiguration: NETWORK }),
    };
    const checks = omitUndefined({ loadBalancers, healthCheckGracePeriodSeconds });
    const requests = [
      { ...plain, ...checks, ...omitUndefined({ networkConfiguration }) },
      { ...plain, ...checks },
    ];
    for (const request of requests) {
      try {
        resource.physicalId = createEcs(context).createService(request).service;
        break;
      } catch (error) {
        // The start then names the original rejection as its obstacle.
        if (!(error instanceof EcsException)) throw error;
      }
    }
  }
}
