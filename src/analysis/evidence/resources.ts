import { extractName, type JsonObject, MASK } from '../../base/common/index.ts';
import { readObjects, readStringField } from './fields.ts';
import { toPascalCase } from './key-casing.ts';
import type { DescribeResponses } from './responses.ts';
import type { ObservedService } from './views.ts';

/** A resource with the properties that describe calls show, named as in a template. */
export interface ObservedResource {
  readonly logicalId: string;
  readonly type: string;
  readonly physicalId: string | null;
  readonly properties: JsonObject;
}

export const SERVICE_TYPE = 'AWS::ECS::Service';

/** Lists the resources that events or resource summaries name, each with its ID in the operation. */
export function listNamedResources(items: readonly JsonObject[]): readonly ObservedResource[] {
  const resources = new Map<string, ObservedResource>();
  const finished = new Set<string>();
  for (const item of items) {
    const logicalId = readStringField(item, 'LogicalResourceId');
    // Later events belong to the cleanup or the rollback, and have the previous ID.
    if (finished.has(logicalId)) continue;
    if (/_(COMPLETE|FAILED)$/.test(readStringField(item, 'ResourceStatus')))
      finished.add(logicalId);
    const known = resources.get(logicalId);
    const isService = /ECS Deployment Circuit Breaker|:service\//.test(JSON.stringify(item));
    resources.set(logicalId, {
      logicalId,
      type: readStringField(item, 'ResourceType') || known?.type || (isService ? SERVICE_TYPE : ''),
      physicalId: readStringField(item, 'PhysicalResourceId') || (known?.physicalId ?? null),
      properties: {},
    });
  }
  return [...resources.values()];
}

/** Describes a service, its task definition and its target groups without a template. */
export function reconstructResources(
  service: ObservedService,
  { taskDefinitions, targetGroups }: DescribeResponses,
): readonly ObservedResource[] {
  const { view, response, definitionArn } = service;
  const { events, deployments, ...settings } = response;
  const properties = {
    ...toPascalCase(settings),
    Cluster: /:service\/([^/]+)\//.exec(view.serviceArn)?.[1] ?? 'default',
    TaskDefinition: definitionArn,
  };
  const definition = findTaskDefinition(definitionArn, taskDefinitions);
  return [
    { logicalId: view.serviceName, type: SERVICE_TYPE, physicalId: view.serviceArn, properties },
    ...(definition ? [definition] : []).map((item) => ({
      logicalId: extractName(definitionArn) || 'TaskDefinition',
      type: 'AWS::ECS::TaskDefinition',
      physicalId: definitionArn,
      properties: toPascalCase({
        ...item,
        containerDefinitions: readObjects(item, 'containerDefinitions').map(maskEnvironment),
      }),
    })),
    ...targetGroups.map((group) => ({
      logicalId: readStringField(group, 'TargetGroupName') || 'TargetGroup',
      type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
      physicalId: readStringField(group, 'TargetGroupArn'),
      properties: group,
    })),
  ];
}

/** If either side has no ARN, the only task definition is assumed to be the service's. */
function findTaskDefinition(arn: string, all: readonly JsonObject[]): JsonObject | undefined {
  const getArn = (item: JsonObject) => readStringField(item, 'taskDefinitionArn');
  return all.find((item) => getArn(item) === arn || (all.length === 1 && !(arn && getArn(item))));
}

function maskEnvironment(container: JsonObject): JsonObject {
  const environment = readObjects(container, 'environment').map((item) => ({
    ...item,
    value: MASK,
  }));
  return { ...container, environment };
}
