// A recreated resource gets its real name and ID, so that whatever names it literally matches.

import type { Environment, JsonObject, JsonValue } from '../../../base/common/index.ts';
import { getPhysicalId, type ResourceProvider, type TypeFacts } from '../../schemas/index.ts';

/** Where a physical ID that is an ARN or a URL has the resource's name. */
const NAME_PATTERNS = [
  /^arn:.*:task-definition\/([^:]+):\d+$/,
  /^arn:.*:ecs:.*:(?:service|cluster)\/(?:[^/]+\/)?([^/|]+)/,
  /^arn:.*:(?:stack|targetgroup|loadbalancer\/\w+)\/([^/]+)\//,
  /^arn:.*:secret:(.+)-\w{6}$/,
  /^arn:.*:iam::\d+:policy\/(?:.*\/)?([^/]+)$/,
  /^arn:.*:sns:[^:]+:\d+:([^:]+)$/,
  /^https:\/\/.*\/([^/]+)$/,
];
const EC2_ID = /^([a-z-]+-)[0-9a-f]{8,}$/;
const PART = /[^:/|]+/g;
/** A shorter part, such as a version, could also be in unrelated attributes. */
const MIN_PART_LENGTH = 8;

export function withDeployedIds(
  provider: ResourceProvider,
  findId: (logicalId: string) => string | undefined,
): ResourceProvider {
  return {
    ...provider,
    create(request) {
      const id = findId(request.logicalId);
      return provider.create(id === undefined ? request : { ...request, deployedId: id });
    },
  };
}

/** Returns undefined if the physical ID does not show a name. */
export function findDeployedName(id: string | undefined): string | undefined {
  if (id === undefined || /^[a-z-]+-[0-9a-f]{17}$|\|(?!.*arn:)/.test(id)) return undefined;
  if (!/^(arn|https):/.test(id)) return id;
  return NAME_PATTERNS.map((pattern) => pattern.exec(id)?.[1]).find(Boolean);
}

/** Replaces the random parts of a new resource's ID, in all the attributes that contain them. */
export function adoptDeployedId(
  facts: TypeFacts,
  model: JsonObject,
  { desired, deployedId }: { readonly desired: JsonObject; readonly deployedId?: string },
  { accountId, region }: Environment,
): JsonObject {
  if (deployedId === undefined) return model;
  const [local, real] = [getPhysicalId(facts, model), deployedId].map((id) => id.match(PART) ?? []);
  if (local === undefined || local.length !== real?.length) return model;
  const given = [JSON.stringify(desired), accountId, region].join(' ');
  const replacements = new Map<string, string>();
  for (const [index, part] of local.entries()) {
    const other = real[index] ?? part;
    // The physical ID of a security group in the default VPC is its name.
    const isAlike = other.startsWith(EC2_ID.exec(part)?.[1] ?? '');
    if (isAlike && part.length >= MIN_PART_LENGTH && !given.includes(part))
      replacements.set(part, other);
  }
  const replace = (value: JsonValue) =>
    typeof value === 'string' ? value.replace(PART, (one) => replacements.get(one) ?? one) : value;
  return Object.fromEntries(Object.entries(model).map(([key, value]) => [key, replace(value)]));
}
