import {
  asNumber,
  asText,
  type JsonObject,
  type JsonValue,
  parseObject,
} from '../../../base/common/index.ts';
import { findActiveCluster } from '../clusters.ts';
import type { EcsContext } from '../context.ts';
import { EcsException, invalidParameter } from '../exception.ts';
import { ecsFailures } from '../failures.ts';
import type { InstanceSpec } from '../model.ts';
import type { ContainerInstance } from '../placement/instance.ts';
import { getMember, list } from '../requests/request-values.ts';
import { parseValidTags, setTags } from '../tags.ts';
import { parseNameInCluster } from '../views/responses.ts';
import { describeInstances } from './instance-operations.ts';
import { registerInstances } from './instances.ts';
import { findContainerInstance } from './task-placement.ts';

/**
 * Registers an instance, or reconnects the agent of an existing one. The identity document's
 * signature is not verified.
 */
export function registerContainerInstance(context: EcsContext, request: JsonObject): JsonObject {
  const { state } = context;
  const cluster = findActiveCluster(state, asText(request['cluster']) ?? 'default');
  if (cluster === undefined)
    throw new EcsException('ClientException', ecsFailures.clusterNotFound.create());
  const { name } = cluster;
  const existing = findContainerInstance(
    state,
    name,
    parseNameInCluster(name, asText(request['containerInstanceArn']) ?? ''),
  );
  if (existing !== undefined) {
    existing.agentConnected = true;
    return toResponse(context, existing);
  }
  const tags = parseValidTags(request);
  const [instance] = registerInstances(context, name, [parseInstance(request)]);
  if (instance === undefined) return {};
  setTags(state, instance.arn, tags);
  return toResponse(context, instance);
}

function toResponse(context: EcsContext, instance: ContainerInstance): JsonObject {
  const [containerInstance = {}] = describeInstances(context, [instance], true);
  return { containerInstance };
}

function parseInstance(request: JsonObject): InstanceSpec {
  const document = parseIdentityDocument(request['instanceIdentityDocument']);
  const ec2InstanceId = asText(document['instanceId']);
  const agentVersion = asText(getMember(request['versionInfo'], 'agentVersion'));
  return {
    cpuUnits: getResourceAmount(request, 'CPU'),
    memoryMebibytes: getResourceAmount(request, 'MEMORY'),
    ...(ec2InstanceId !== undefined && { ec2InstanceId }),
    ...(agentVersion !== undefined && { agentVersion }),
    attributes: { ...getBuiltInAttributes(document), ...parseAttributes(request) },
  };
}

function parseIdentityDocument(input: JsonValue | undefined): JsonObject {
  const document = parseObject(asText(input) ?? '');
  if (document !== undefined) return document;
  throw invalidParameter(
    asText(input) === undefined
      ? 'The identity document and identity document signature were not valid.'
      : 'An identity document was provided, but not valid.',
  );
}

function getBuiltInAttributes(document: JsonObject): { [name: string]: string } {
  const known = [
    ['ecs.availability-zone', 'availabilityZone'],
    ['ecs.instance-type', 'instanceType'],
    ['ecs.ami-id', 'imageId'],
  ] as const;
  return Object.fromEntries(
    known.flatMap(([name, member]) => {
      const value = asText(document[member]);
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

function parseAttributes(request: JsonObject): { [name: string]: string } {
  const attributes = list(request['attributes']);
  return Object.fromEntries(
    attributes.map(({ name, value }) => [asText(name) ?? '', asText(value) ?? '']),
  );
}

function getResourceAmount(request: JsonObject, name: 'CPU' | 'MEMORY'): number {
  const found = list(request['totalResources']).find((resource) => resource['name'] === name);
  return asNumber(found?.['integerValue']) ?? 0;
}
