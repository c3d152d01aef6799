import {
  DEFAULT_EXPRESS_PORT,
  EXPRESS_CONTAINER,
  getExpressNames,
  omitUnspecified,
  resolveHealthCheckPath,
  toExpressDefinition,
  toExpressPath,
} from '../../../aws/ecs/index.ts';
import {
  EXPRESS_SERVICE,
  filterObjects,
  getAtPath,
  getMember,
  type JsonObject,
  type Path,
  type ServiceArn,
  toObject,
  toStrings,
} from '../../../base/common/index.ts';
import { restateDaemon } from './daemon-parts.ts';
import { toEcsRequest, toEcsTemplatePath, toEcsTemplateValue } from './property-names.ts';

interface DescribedResource {
  readonly logicalId: string;
  readonly type: string;
  readonly properties: JsonObject;
  readonly physicalId?: string | null;
}

/**
 * Replaces each Express service with the service, task definition and target groups that it stands
 * for, so that code for those types applies. All of them keep its logical ID, and the service comes
 * first. `toExpressPropertyPath` maps their properties back. Daemons are restated as services too.
 */
export function expandExpressServices<T extends DescribedResource>(
  resources: readonly T[],
): readonly T[] {
  return resources.flatMap((resource) =>
    resource.type === EXPRESS_SERVICE ? listParts(resource) : [restateDaemon(resource)],
  );
}

function listParts<T extends DescribedResource>(resource: T): readonly T[] {
  const { logicalId, physicalId, properties } = resource;
  const { TaskDefinitionArn, PrimaryContainer, NetworkConfiguration = {}, Cluster } = properties;
  const names = getExpressNames((physicalId ?? '') as ServiceArn);
  const self = { Ref: logicalId };
  const toPart = (type: string, id: string, model: JsonObject): T => ({
    ...resource,
    type,
    physicalId: physicalId && id,
    properties: model,
  });
  const port = getMember(PrimaryContainer, 'ContainerPort') ?? DEFAULT_EXPRESS_PORT;
  const target = { ContainerName: EXPRESS_CONTAINER, ContainerPort: port, TargetGroupArn: self };
  const service = toPart('AWS::ECS::Service', physicalId ?? '', {
    Cluster: Cluster ?? 'default',
    LaunchType: 'FARGATE',
    DesiredCount: getAtPath(properties, ['ScalingTarget', 'MinTaskCount']) ?? 1,
    TaskDefinition: TaskDefinitionArn ?? self,
    NetworkConfiguration: { AwsvpcConfiguration: NetworkConfiguration },
    LoadBalancers: TaskDefinitionArn === undefined ? [target] : [],
  });
  const check = { HealthCheckPath: resolveHealthCheckPath(properties['HealthCheckPath']) };
  // Only a service that was read from AWS has this attribute among its properties.
  const observed = getAtPath(properties, [
    'ECSManagedResourceArns',
    'IngressPath',
    'TargetGroupArns',
  ]);
  const groups = (observed ? toStrings(observed) : names.targetGroups).map((arn) =>
    toPart('AWS::ElasticLoadBalancingV2::TargetGroup', arn, check),
  );
  if (TaskDefinitionArn !== undefined) return [service, ...groups];
  const definition = toDefinition(properties, names);
  return [service, toPart('AWS::ECS::TaskDefinition', names.familyArn, definition), ...groups];
}

/** The user's values are kept as written, because conversion would respell intrinsic functions. */
function toDefinition(
  properties: JsonObject,
  names: { readonly family: string; readonly logGroup: string },
): JsonObject {
  const { PrimaryContainer, Cpu, Memory, CpuArchitecture, ExecutionRoleArn, TaskRoleArn } =
    properties;
  const { AwsLogsConfiguration: _, ContainerPort, ...own } = toObject(PrimaryContainer);
  const request = toExpressDefinition(toEcsRequest(omitUnspecified(properties)), {
    ...names,
    region: '',
  });
  const definition = toObject(toEcsTemplateValue(request));
  const [{ LogConfiguration: _logs, ...container } = {}] = filterObjects(
    definition['ContainerDefinitions'],
  );
  const written = Object.entries({ Cpu, Memory, ExecutionRoleArn, TaskRoleArn });
  return {
    ...definition,
    ...Object.fromEntries(written.filter(([, value]) => value !== undefined)),
    RuntimePlatform: { CpuArchitecture: CpuArchitecture ?? 'X86_64' },
    ContainerDefinitions: [
      { ...container, ...own, ...(ContainerPort && { PortMappings: [{ ContainerPort }] }) },
    ],
  };
}

const CONTAINER_PROPERTIES =
  /^(Image|ContainerPort|AwsLogsConfiguration|RepositoryCredentials|Command|Environment|Secrets)$/;
const MISSING_PROPERTIES = /^(HealthCheckGracePeriodSeconds|AssignPublicIp|EphemeralStorage)$/;

/** Maps a property of a part to the Express service. Returns undefined if it has no such setting. */
export function toExpressPropertyPath(path: Path): Path | undefined {
  const inApi = path.map((step) =>
    typeof step === 'string' ? step.charAt(0).toLowerCase() + step.slice(1) : step,
  );
  const mapped = toEcsTemplatePath(toExpressPath(inApi));
  const [first, member = 'Image'] = mapped;
  if (first === 'PrimaryContainer' && !CONTAINER_PROPERTIES.test(`${member}`)) return undefined;
  return mapped.some((step) => MISSING_PROPERTIES.test(`${step}`)) ? undefined : mapped;
}
