// Starts the next task of one service in a forked world.

import { diagnoseAppRunnerOperation } from '../../analysis/diagnosis/index.ts';
import {
  type AppRunnerService,
  createAppRunnerContext,
  startDeployment,
} from '../../aws/apprunner/index.ts';
import { createEcs, type Ecs, EcsException, replaceOneTask } from '../../aws/ecs/index.ts';
import { type ServiceArn, toEnvironmentKey } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { toEcsRequest } from '../../cloudformation/resources/index.ts';
import { createEcsContext, getAccount, type World } from '../../runtime/world/index.ts';
import type { TriedService } from '../checks/next-tasks/trial.ts';
import { createDiagnosisContext } from '../outcomes/diagnosis-context.ts';
import { toEndedEvent } from '../outcomes/earlier-reverts.ts';
import { diagnoseOutage, diagnoseRejection, toStackFinding } from '../outcomes/findings.ts';
import { findActiveService } from '../outcomes/stack-services.ts';

/** Returns what stopped the service, once the world has advanced. */
type Diagnosis = () => readonly Finding[];

export function beginTrial(forked: World, service: TriedService): Diagnosis {
  const { stack, arn, startsTask } = service;
  const key = toEnvironmentKey(stack.place);
  const appRunner = getAccount(forked, key).apprunner?.services[arn];
  if (appRunner !== undefined) return beginAppRunnerTrial(forked, service, appRunner);
  const context = createEcsContext(forked, key);
  const ecs = createEcs(context);
  const active = findActiveService(forked, service);
  const rejections = service.deploy?.(forked, service);
  if (rejections !== undefined)
    return () => (rejections.length > 0 ? rejections : diagnoseHang(forked, ecs, service, arn));
  if (startsTask && active === undefined) return recreateService(forked, ecs, service);
  if (startsTask && active?.desiredCount === 0) ecs.scaleService(arn, 1);
  else if (startsTask && active) replaceOneTask(context, active);
  return () => diagnoseHang(forked, ecs, service, arn);
}

/** A service of the base that failed here is taken as deployed, although ECS does not have it. */
function recreateService(forked: World, ecs: Ecs, service: TriedService): Diagnosis {
  const resource = service.stack.resources[service.logicalId];
  if (forked.base === undefined || resource?.type !== 'AWS::ECS::Service') return () => [];
  // A circuit breaker does not watch a completed deployment.
  const { deploymentConfiguration, ...request } = toEcsRequest(resource.properties);
  const count = request['schedulingStrategy'] === 'DAEMON' ? {} : { desiredCount: 1 };
  try {
    const serviceName = `${service.stack.stackName}-${service.logicalId}`;
    const { service: arn } = ecs.createService({ ...request, ...count, serviceName });
    resource.physicalId = arn;
    return () => diagnoseHang(forked, ecs, service, arn);
  } catch (error) {
    if (!(error instanceof EcsException)) throw error;
    return () => diagnoseRejection(forked, service, error);
  }
}

function diagnoseHang(
  forked: World,
  ecs: Ecs,
  service: TriedService,
  arn: ServiceArn,
): readonly Finding[] {
  const watched = ecs.getCurrentRollout(arn);
  const rollout = watched && ecs.getRolloutStatus(watched);
  const hang = rollout?.hang();
  if (rollout === undefined || hang === undefined) return [];
  ecs.recordEnd(arn);
  return diagnoseOutage(forked, service, { ...rollout.reason(), limit: 'default', hang });
}

function beginAppRunnerTrial(
  forked: World,
  { stack, startsTask }: TriedService,
  service: AppRunnerService,
): Diagnosis {
  if (!startsTask || service.status !== 'RUNNING') return () => [];
  const key = toEnvironmentKey(stack.place);
  const context = createAppRunnerContext(getAccount(forked, key), createEcsContext(forked, key));
  startDeployment(context, service);
  return () => {
    if (service.operations[0]?.status === 'SUCCEEDED') return [];
    const diagnosis = createDiagnosisContext(stack, forked, []);
    return diagnoseAppRunnerOperation(diagnosis, toEndedEvent(forked, stack, service)).map(
      (finding) => toStackFinding(stack, finding),
    );
  };
}
