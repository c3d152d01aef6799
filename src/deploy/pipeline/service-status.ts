// Says for each service of a deployed stack whether its task definition was seen and a task was started.

import type { EcsState } from '../../aws/ecs/index.ts';
import { type ServiceArn, type TaskId, toEnvironmentKey } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import {
  type ChecklistStatus,
  markUnchecked,
  type StackResult,
} from '../../output/result/index.ts';
import { getServicePath } from '../../runtime/loop/known-images.ts';
import { getAccount } from '../../runtime/world/index.ts';
import type { StackCoverage } from '../documents/proof.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';
import {
  findServiceTask,
  listStackServices,
  type StackService,
} from '../outcomes/stack-services.ts';
import { findPipelineDefinition } from '../targets/pipeline-definition.ts';

export function listServiceStatuses(outcome: StackOutcome, root: Stack): StackCoverage['services'] {
  const { world, plan } = outcome;
  return listStackServices(world, root).map((service) => {
    const { stack, logicalId, arn } = service;
    const { services, taskDefinitions } = getAccount(world, toEnvironmentKey(stack.place)).ecs;
    const revision = services[arn]?.deployments[0]?.revision;
    const path = getServicePath(world, stack, logicalId);
    const nestedPath = path.split('/').slice(0, -1);
    const isOutside =
      revision !== undefined && taskDefinitions[revision.taskDefinition]?.assumed === true;
    const lacksDefinition =
      isOutside && !findPipelineDefinition(plan?.target, { nestedPath, logicalId });
    return { path, lacksDefinition, start: rateStart(outcome, service) };
  });
}

function rateStart(
  { world, result, nested = [], placeholderImages = [] }: StackOutcome,
  { stack, logicalId, arn }: StackService,
): ChecklistStatus {
  const placeholder = placeholderImages.find(
    ({ service }) => service.stackName === stack.stackName && service.logicalId === logicalId,
  );
  if (placeholder !== undefined)
    return markUnchecked(
      'start',
      'its image is a placeholder',
      `Pass the image with --image ${placeholder.name}=<image>.`,
    );
  const retrying = findServiceTask(world, { stack, logicalId, arn })?.retrying;
  if (retrying)
    return markUnchecked(
      'start',
      `it only keeps retrying, because it lacks ${retrying.name}`,
      'Give the container test values under containers in overcast-cfn.yml.',
    );
  const { ecs } = getAccount(world, toEnvironmentKey(stack.place));
  const service = ecs.services[arn];
  const hasRun = service
    ? Object.keys(service.taskIds).some((id) => ecs.tasks[id as TaskId]?.startedAtMs) ||
      hasStoppedNewTask(ecs, arn, result)
    : [result, ...nested].some(({ appRunnerServices = [] }) =>
        appRunnerServices.some((one) => one.serviceArn === arn && one.image),
      );
  if (hasRun) return { status: 'checked' };
  return markUnchecked(
    'start',
    'none of its tasks ran',
    'To give it a task, use "overcast-cfn deploy --runtime docker --scale <service>=1" or "overcast-cfn check --runtime docker".',
  );
}

/** Whether a task of the operation has run and stopped. In a crash loop, no other may be running. */
export function hasStoppedNewTask(
  { stoppedTasks }: EcsState,
  arn: ServiceArn,
  { startedAt }: StackResult,
): boolean {
  const sinceMs = Date.parse(startedAt ?? '');
  return Object.values(stoppedTasks).some(
    ({ service, createdAtMs, startedAtMs }) =>
      service === arn && createdAtMs >= sinceMs && startedAtMs !== null,
  );
}
