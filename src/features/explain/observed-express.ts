/** Describes an Express service on AWS in the terms of its resource type. */

import {
  type ObservedResource,
  type ObservedService,
  readObjects,
  readStringField,
} from '../../analysis/evidence/index.ts';
import { EXPRESS_CONTAINER } from '../../aws/ecs/index.ts';
import { getAtPath, getMember, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import { readUnhealthyTarget } from '../../base/events/index.ts';

/** The deployments of an Express service alternate between two target groups. */
export function addAlternateTargetGroups(service: JsonObject): JsonObject {
  const balancers = readObjects(service, 'loadBalancers');
  const alternates = balancers.flatMap(({ advancedConfiguration, ...balancer }) => {
    const targetGroupArn = readStringField(advancedConfiguration, 'alternateTargetGroupArn');
    return targetGroupArn === '' ? [] : { ...balancer, targetGroupArn };
  });
  return { ...service, loadBalancers: [...balancers, ...alternates] };
}

/**
 * Gives an Express service the ARNs of its target groups. If its template is unknown, derives its
 * properties from the resources that ECS manages for it.
 *
 * @param parts - The service, task definition and target groups, as the evidence describes them.
 * @returns the Express service, followed by its task definition unless ECS generates that
 */
export function toExpressResources(
  express: ObservedResource,
  { response, events, view }: ObservedService,
  parts: readonly ObservedResource[],
): readonly ObservedResource[] {
  const arns = [
    ...readObjects(response, 'loadBalancers').map((item) =>
      readStringField(item, 'targetGroupArn'),
    ),
    ...events.map(({ detail }) => readUnhealthyTarget(detail).targetGroup),
  ];
  const TargetGroupArns = [...new Set(arns)].filter((arn) => arn !== '');
  const definition = parts.find(({ type }) => type === 'AWS::ECS::TaskDefinition');
  const isDeclared = Object.keys(express.properties).length > 0;
  const properties: JsonObject = {
    ...(isDeclared ? express.properties : deriveProperties(parts, definition, TargetGroupArns)),
    ECSManagedResourceArns: { IngressPath: { TargetGroupArns } },
  };
  const own = { ...express, physicalId: view.serviceArn, properties };
  return definition && 'TaskDefinitionArn' in properties ? [own, definition] : [own];
}

function deriveProperties(
  parts: readonly ObservedResource[],
  definition: ObservedResource | undefined,
  targetGroups: readonly string[],
): JsonObject {
  const service = parts[0]?.properties;
  const group = parts.find(({ physicalId }) => targetGroups.includes(physicalId ?? ''));
  const shared = omitUndefined({
    Cluster: service?.['Cluster'],
    HealthCheckPath: group?.properties['HealthCheckPath'],
    NetworkConfiguration: getAtPath(service, ['NetworkConfiguration', 'AwsvpcConfiguration']),
  });
  const [container, ...sidecars] = readObjects(definition?.properties, 'ContainerDefinitions');
  if (container?.['Name'] !== EXPRESS_CONTAINER || sidecars.length > 0)
    return { ...shared, TaskDefinitionArn: service?.['TaskDefinition'] ?? '' };
  const { Cpu, Memory, ExecutionRoleArn, TaskRoleArn, RuntimePlatform } =
    definition?.properties ?? {};
  const { Image, Command, Secrets, RepositoryCredentials } = container;
  const ContainerPort = getAtPath(container, ['PortMappings', 0, 'ContainerPort']);
  const CpuArchitecture = getMember(RuntimePlatform, 'CpuArchitecture');
  const own = { Image, ContainerPort, Command, Secrets, RepositoryCredentials };
  return {
    ...shared,
    ...omitUndefined({ Cpu, Memory, ExecutionRoleArn, TaskRoleArn, CpuArchitecture }),
    PrimaryContainer: omitUndefined(own),
  };
}

function omitUndefined(members: { readonly [name: string]: JsonValue | undefined }): JsonObject {
  return Object.fromEntries(
    Object.entries(members).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, value]],
    ),
  );
}
