import type { Account } from '../../../aws/account/index.ts';
import { hasLaunchedInstances } from '../../../aws/autoscaling/index.ts';
import { ecsFailures } from '../../../aws/ecs/index.ts';
import { MINUTE_MS } from '../../../base/common/index.ts';
import type { Registry, ResourceProvider } from '../../schemas/index.ts';
import type { ProviderDecorator } from '../definition.ts';
import { toFailedEvent, withCheck } from '../generic/handlers.ts';
import { createAssociationsProvider, createCapacityProviderHandlers } from './capacity-provider.ts';
import { createClusterProvider } from './cluster.ts';
import { createDaemonDefinitionProvider, createDaemonProvider } from './daemon.ts';
import { createExpressProvider } from './express-service.ts';
import { createPrimaryTaskSetProvider } from './primary-task-set.ts';
import { createServiceProvider } from './service.ts';
import type { StabilizationOptions } from './stabilization.ts';
import { createTaskDefinitionProvider } from './task-definition.ts';
import { createTaskSetProvider } from './task-set.ts';

/** Kept out of the ECS definitions because these providers import the scheduler. */
export const ECS_PROVIDERS: { readonly [typeName: string]: ProviderDecorator } = {
  'AWS::ECS::CapacityProvider': (base, { connectEcs }) =>
    createCapacityProviderHandlers(base, connectEcs()),
  'AWS::ECS::Cluster': (_base, { account, connectEcs, ecs }) =>
    withInstanceCheck(createClusterProvider(connectEcs(), ecs.random), account),
  'AWS::ECS::ClusterCapacityProviderAssociations': (base, { connectEcs }) =>
    createAssociationsProvider(base, connectEcs()),
  'AWS::ECS::Daemon': (base, context) =>
    createDaemonProvider(base, {
      ...context,
      stabilizing: capTimeout(context.stabilizing, context.registry, base.typeName),
    }),
  'AWS::ECS::DaemonTaskDefinition': createDaemonDefinitionProvider,
  'AWS::ECS::ExpressGatewayService': (base, context) =>
    createExpressProvider(base, {
      ...context,
      stabilizing: capTimeout(context.stabilizing, context.registry, base.typeName),
    }),
  'AWS::ECS::PrimaryTaskSet': (_base, { connectEcs }) => createPrimaryTaskSetProvider(connectEcs()),
  'AWS::ECS::Service': ({ typeName }, { connectEcs, ecs, registry, stabilizing }) =>
    createServiceProvider(connectEcs(), ecs.random, capTimeout(stabilizing, registry, typeName)),
  'AWS::ECS::TaskDefinition': (_base, { connectEcs, ecs }) =>
    createTaskDefinitionProvider(connectEcs(), ecs.random),
  'AWS::ECS::TaskSet': ({ typeName }, { connectEcs, ecs, registry, stabilizing }) =>
    createTaskSetProvider(connectEcs(), ecs.env, capTimeout(stabilizing, registry, typeName)),
};

/** A cluster cannot be deleted while it has instances, including terminating ones. */
function withInstanceCheck(
  base: ResourceProvider,
  { autoscaling, other }: Account,
): ResourceProvider {
  return withCheck(base, ['delete'], ({ desired, previous = desired }) =>
    hasLaunchedInstances(autoscaling, other, String(previous['ClusterName']))
      ? toFailedEvent(ecsFailures.clusterHasInstances.create(), 'ResourceConflict')
      : undefined,
  );
}

/** Caps the wait at the registry's handler timeout, which counts as a default limit. */
function capTimeout(
  stabilizing: StabilizationOptions,
  registry: Registry,
  typeName: string,
): StabilizationOptions {
  const ms = registry.handlerTimeoutMinutes(typeName, 'create') * MINUTE_MS;
  return stabilizing.limitMs <= ms ? stabilizing : { ...stabilizing, limitMs: ms, isSet: false };
}
