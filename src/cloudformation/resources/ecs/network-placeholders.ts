import { isObject, type JsonObject, type JsonValue, toObject } from '../../../base/common/index.ts';

/**
 * The ID of a registry extension, or of a custom resource that is not run, can be that of a subnet
 * or a security group. Its placeholder gets the prefix that ECS checks.
 */
export function prefixNetworkPlaceholders(
  desired: JsonObject,
  placeholders: readonly string[],
): JsonObject {
  const network = toObject(desired['NetworkConfiguration']);
  const awsvpc = network['AwsvpcConfiguration'];
  if (!isObject(awsvpc)) return desired;
  // An ID of another kind, such as a VPC's, remains a mistake. The CDK's dummy subnets, such as
  // `s-12345`, have known routes under their own IDs.
  const isUnknownId = (id: JsonValue) =>
    typeof id === 'string' &&
    !/^(subnet|sg|vpc)-|^[sp]-\d+$|,/.test(id) &&
    placeholders.some((text) => id === text || (text.endsWith('-') && id.includes(`-${text}`)));
  const addPrefix = (name: string, prefix: string): JsonObject => {
    const ids = awsvpc[name];
    if (!Array.isArray(ids)) return {};
    return { [name]: ids.map((id) => (isUnknownId(id) ? `${prefix}${id}` : id)) };
  };
  const AwsvpcConfiguration = {
    ...awsvpc,
    ...addPrefix('Subnets', 'subnet-'),
    ...addPrefix('SecurityGroups', 'sg-'),
  };
  return { ...desired, NetworkConfiguration: { ...network, AwsvpcConfiguration } };
}
