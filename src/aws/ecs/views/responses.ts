import {
  asNumber,
  asText,
  type EpochMs,
  extractName,
  formatArn,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import type { EcsContext } from '../context.ts';
import { type EcsException, invalidParameter } from '../exception.ts';
import { asStringList } from '../requests/request-values.ts';

export type EcsReadContext = Pick<EcsContext, 'state' | 'env' | 'nowMs'>;

/** The API uses epoch seconds; the CLI commands use RFC 3339. */
export type TimestampFormatter = (at: EpochMs) => JsonValue;

export const toEpochSeconds: TimestampFormatter = (at) => at / 1000;

export function omitNullish(fields: {
  readonly [field: string]: JsonValue | readonly JsonValue[] | undefined;
}): JsonObject {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries.filter(([, value]) => value !== null)) as JsonObject;
}

/** Builds an entry of a response's `failures` (ECS rules 1.8, 6.63). */
export function toApiFailure(arn: string, reason: string): JsonObject {
  return { arn, reason };
}

/** Operations that change something name an instance by an ARN without its cluster. */
export function toInstanceFailure(
  { env }: Pick<EcsReadContext, 'env'>,
  nameOrArn: string,
  reason: string,
): JsonObject {
  const arn = formatArn('ecs', env, `container-instance/${extractName(nameOrArn)}`);
  return toApiFailure(arn, reason);
}

export function formatClusterArn({ env }: Pick<EcsReadContext, 'env'>, name: string): string {
  return formatArn('ecs', env, `cluster/${name}`);
}

export function isIncluded(request: JsonObject, part: string): boolean {
  return asStringList(request['include']).includes(part);
}

interface PageOptions {
  readonly field: string;
  readonly size?: number;
  /** Creates the error for a `nextToken` that no response contained. */
  readonly rejectToken?: (token: string) => EcsException;
}

export function paginate(
  items: readonly (string | JsonObject)[],
  request: JsonObject,
  { field, size = 100, rejectToken = () => invalidParameter('Invalid token') }: PageOptions,
): JsonObject {
  const token = asText(request['nextToken']) ?? '0';
  if (!/^\d+$/.test(token)) throw rejectToken(token);
  const from = Number(token);
  const until = from + (asNumber(request['maxResults']) ?? size);
  const next = until < items.length ? { nextToken: String(until) } : {};
  return { [field]: items.slice(from, until), ...next };
}

export function requireNames(request: JsonObject, field: string, max: number): readonly string[] {
  const names = asStringList(request[field]);
  if (names.length === 0) throw invalidParameter(`${capitalize(field)} can not be blank.`);
  if (names.length > max)
    throw invalidParameter(`${capitalize(field)} can have at most ${max} items.`);
  return names;
}

function capitalize(name: string): string {
  return `${name.charAt(0).toUpperCase()}${name.slice(1)}`;
}

/** Extracts `web` from `…:service/main/web`. Throws if the ARN names a different cluster. */
export function parseNameInCluster(
  cluster: string,
  nameOrArn: string,
  errorMessage?: string,
): string {
  const [, owner] = /^arn:[^/]*\/([^/]+)\/[^/]+$/.exec(nameOrArn) ?? [];
  if (owner !== undefined && owner !== cluster) {
    const message = `Invalid identifier: Identifier is for cluster ${owner}. Your cluster is ${cluster}`;
    throw invalidParameter(errorMessage ?? message);
  }
  return extractName(nameOrArn);
}

/** Builds a Describe response: resources under `field`, and unknown ones under `failures`. */
export function describeEach(
  field: string,
  arns: readonly string[],
  describe: (arn: string) => JsonObject | undefined,
): JsonObject {
  const results = arns.map(describe);
  const missing = arns.filter((_, index) => results[index] === undefined);
  return {
    [field]: results.filter((result) => result !== undefined),
    failures: missing.map((arn) => toApiFailure(arn, 'MISSING')),
  };
}

/** How the operations that change a task reject one of another cluster. */
export const CLUSTER_MISMATCH = 'Invalid identifier: cluster identifiers mismatch';
