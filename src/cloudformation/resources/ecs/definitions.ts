import { ecsFailures } from '../../../aws/ecs/index.ts';
import {
  type DetailedFailure,
  getAtPath,
  getMember,
  type JsonObject,
} from '../../../base/common/index.ts';
import type { NameReference, ResourceDefinition, RuleViolation } from '../definition.ts';
import { rejectIf } from '../generic/rules.ts';
import { gatewayDefinitions } from './gateway.ts';

function toHandlerFailure(
  operation: string,
  { message, detail }: DetailedFailure,
): DetailedFailure {
  return { message: `Invalid request provided: ${operation}: ${message}`, detail };
}

function referToCapacityProviders(operation: string): NameReference {
  return {
    type: 'AWS::ECS::CapacityProvider',
    property: 'Name',
    names: ({ CapacityProviders: names }) => (Array.isArray(names) ? names : []),
    failure: () => toHandlerFailure(operation, ecsFailures.capacityProviderNotFound.create()),
  };
}

/**
 * Source: the API reference allows an ARN, but users report a rejection, as in
 * https://dev.to/aws-builders/amazon-ecs-express-mode-from-an-iac-perspective-294i
 */
function findClusterArn({ Cluster = '' }: JsonObject): readonly RuleViolation[] {
  const error = 'Unexpected number of separators';
  return rejectIf(
    /^(\{"Fn::(Sub|Join)":[[",]*)?"arn:|^\{"Fn::GetAtt":.*[."]Arn"/.test(JSON.stringify(Cluster)),
    'An Express service names its cluster by ARN',
    ['Cluster'],
    `The documentation allows an ARN, but deployments have failed with "${error}". Use the name of the cluster for a new service.`,
  ).map((violation) => ({ ...violation, symptom: { error } }));
}

const OPTION_PATH = ['ManagedInstancesProvider', 'InstanceLaunchTemplate', 'CapacityOptionType'];

function getPurchaseOption(provider: JsonObject): unknown {
  return getAtPath(provider, OPTION_PATH) ?? 'ON_DEMAND';
}

export const ecsDefinitions: readonly ResourceDefinition[] = [
  {
    type: 'AWS::ECS::CapacityProvider',
    // Source: observed on AWS, https://github.com/k-k1/agent-fleet/commit/dceb2405cd
    immutable: (before, desired) =>
      getPurchaseOption(before) === getPurchaseOption(desired) ? [] : [`/${OPTION_PATH.join('/')}`],
    nameReferences: [
      {
        type: 'AWS::AutoScaling::AutoScalingGroup',
        property: 'AutoScalingGroupName',
        names: ({ AutoScalingGroupProvider: group }) => [getMember(group, 'AutoScalingGroupArn')],
        failure: () =>
          toHandlerFailure(
            'CreateCapacityProvider error',
            ecsFailures.scalingGroupNotFound.create(),
          ),
      },
    ],
  },
  {
    type: 'AWS::ECS::Cluster',
    nameReferences: [referToCapacityProviders('CreateCluster Invalid Request')],
  },
  {
    type: 'AWS::ECS::ClusterCapacityProviderAssociations',
    nameReferences: [referToCapacityProviders('Create ClusterCapacityProviderAssociations')],
  },
  {
    type: 'AWS::ECS::ExpressGatewayService',
    disputedRule: findClusterArn,
    nameReferences: [
      {
        type: 'AWS::ECS::Cluster',
        property: 'ClusterName',
        names: ({ Cluster }) => [Cluster],
        failure: () => ecsFailures.clusterNotFound.create(),
      },
    ],
    waitsForTasks: true,
  },
  {
    type: 'AWS::ECS::Service',
    // The cluster and task definition must exist (ECS rules 1.20, 1.76).
    nameReferences: [
      {
        type: 'AWS::ECS::Cluster',
        property: 'ClusterName',
        names: ({ Cluster }) => [Cluster],
        failure: () => ecsFailures.clusterNotFound.create(),
      },
      {
        type: 'AWS::ECS::TaskDefinition',
        property: 'Family',
        names: ({ TaskDefinition }) => [String(TaskDefinition).replace(/:\d+$/, '')],
        failure: () =>
          toHandlerFailure('Create Service', ecsFailures.taskDefinitionNotFound.create()),
      },
    ],
    waitsForTasks: true,
  },
  ...gatewayDefinitions,
  { type: 'AWS::ECS::Daemon', waitsForTasks: true },
  { type: 'AWS::ECS::TaskSet', waitsForTasks: true },
];
