import { asText, type JsonObject } from '../../../base/common/index.ts';
import { getRequestClusterName } from '../clusters.ts';
import type { EcsContext } from '../context.ts';
import { EcsException, invalidParameter } from '../exception.ts';
import { type ContainerInstance, getInstanceAttribute } from '../placement/index.ts';
import { list } from '../requests/request-values.ts';
import {
  type EcsReadContext,
  omitNullish,
  paginate,
  parseNameInCluster,
} from '../views/responses.ts';
import { notifyInstancesChanged } from './instances.ts';
import { findContainerInstance, findDeregisteredInstance } from './task-placement.ts';

const MAX_CUSTOM_ATTRIBUTES = 10;
const MAX_VALUE_LENGTH = 128;
const TARGET_TYPE = 'container-instance';

interface InstanceAttribute {
  readonly instance: ContainerInstance;
  readonly name: string;
  readonly value: string | undefined;
}

/** Sets attributes and retries placement, since constraints may now match (ECS rule 7.6). */
export function putAttributes(context: EcsContext, request: JsonObject): JsonObject {
  const cluster = getRequestClusterName(context, request);
  const input = parseAttributes(context, cluster, request);
  if (input.some(({ value }) => value === '' || (value ?? '').length > MAX_VALUE_LENGTH)) {
    throw invalidParameter('Invalid length for attribute value.');
  }
  for (const { instance } of input) assertAttributeLimit(instance, input);
  for (const { instance, name, value } of input) instance.attributes[name] = value ?? '';
  notifyInstancesChanged(context.state, cluster);
  return { attributes: input.map(describeChange) };
}

export function deleteAttributes(context: EcsContext, request: JsonObject): JsonObject {
  const cluster = getRequestClusterName(context, request);
  const input = parseAttributes(context, cluster, request);
  if (input.some(({ value }) => value !== undefined)) {
    throw invalidParameter('Attribute values are not an accepted for this request');
  }
  const deleted = input.filter(
    ({ instance, name }) => getInstanceAttribute(instance, name) !== undefined,
  );
  for (const { instance, name } of deleted) delete instance.attributes[name];
  notifyInstancesChanged(context.state, cluster);
  return { attributes: deleted.map(describeChange) };
}

export function listAttributes(reader: EcsReadContext, request: JsonObject): JsonObject {
  const { attributeName, attributeValue, targetType = TARGET_TYPE } = request;
  const instances = reader.state.instances[getRequestClusterName(reader, request)] ?? [];
  if (targetType !== TARGET_TYPE) throw invalidParameter(`Unexpected targetType '${targetType}'.`);
  const attributes = instances.flatMap((instance) =>
    Object.entries(instance.attributes)
      .filter(([name]) => attributeName === undefined || name === attributeName)
      .filter(([, value]) => attributeValue === undefined || value === attributeValue)
      .map(([name, value]) => describeAttribute({ instance, name, value })),
  );
  return paginate(attributes, request, { field: 'attributes' });
}

function parseAttributes(
  { state }: EcsContext,
  cluster: string,
  request: JsonObject,
): readonly InstanceAttribute[] {
  return list(request['attributes']).map(({ name, value, targetId }) => {
    const id = parseNameInCluster(cluster, asText(targetId) ?? '');
    const instance = findContainerInstance(state, cluster, id);
    if (instance === undefined) {
      const status = findDeregisteredInstance(state, cluster, id) ? 'is inactive' : 'not found';
      throw new EcsException('TargetNotFoundException', `Container instance ${id} ${status}.`);
    }
    return { instance, name: asText(name) ?? '', value: asText(value) };
  });
}

/** Attributes set by the agent do not count. */
function assertAttributeLimit(
  { id, attributes }: ContainerInstance,
  input: readonly InstanceAttribute[],
): void {
  const added = input.filter(({ instance }) => instance.id === id).map(({ name }) => name);
  const names = new Set([...Object.keys(attributes), ...added]);
  const custom = [...names].filter((name) => !/^(ecs|com\.amazonaws)\./.test(name));
  if (custom.length <= MAX_CUSTOM_ATTRIBUTES) return;
  throw new EcsException('AttributeLimitExceededException', 'Attribute per target limit exceeded.');
}

function describeAttribute({ instance, name, value }: InstanceAttribute): JsonObject {
  return omitNullish({ name, value: value === '' ? undefined : value, targetId: instance.arn });
}

function describeChange(attribute: InstanceAttribute): JsonObject {
  return { ...describeAttribute(attribute), targetType: TARGET_TYPE };
}
