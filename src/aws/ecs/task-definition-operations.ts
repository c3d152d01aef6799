import {
  asText,
  extractName,
  isObject,
  type JsonObject,
  type TaskDefinitionArn,
} from '../../base/common/index.ts';
import type { EcsContext } from './context.ts';
import { EcsException, invalidParameter } from './exception.ts';
import type { EcsState } from './model.ts';
import { asStringList, list } from './requests/request-values.ts';
import { getEcsTags, parseValidTags, toTagsResponse } from './tags.ts';
import { isDaemonDefinition, type TaskDefinition } from './task-definition.ts';
import {
  deregisterTaskDefinition as deregister,
  findLatestActiveRevision,
  formatTaskDefinitionArn,
  registerTaskDefinition as register,
} from './task-definition-registration.ts';
import {
  type EcsReadContext,
  isIncluded,
  omitNullish,
  paginate,
  requireNames,
  toApiFailure,
  toEpochSeconds,
} from './views/responses.ts';

const MAX_BATCH_SIZE = 10;

export function registerTaskDefinition(context: EcsContext, request: JsonObject): JsonObject {
  const tags = parseValidTags(request);
  const taskDefinition = describeDefinition(register(context, request));
  return { taskDefinition, tags: toTagsResponse(tags) };
}

/** Also describes INACTIVE revisions until they are pruned. */
export function describeTaskDefinition(reader: EcsReadContext, request: JsonObject): JsonObject {
  const name = requireName(request);
  if (!name.startsWith('arn:') && /[^\w:-]/.test(name)) {
    throw new EcsException('ClientException', 'Family contains invalid characters.');
  }
  const definition = findTaskDefinition(reader, name);
  if (definition === undefined) throw createNotFoundError();
  const tags = isIncluded(request, 'TAGS') ? getEcsTags(reader.state, definition.arn) : [];
  return { taskDefinition: describeDefinition(definition), tags: toTagsResponse(tags) };
}

/** Requires an explicit revision. Running tasks are unaffected. */
export function deregisterTaskDefinition(context: EcsContext, request: JsonObject): JsonObject {
  const name = requireName(request);
  if (!/:\d+$/.test(name)) throw createMissingRevisionError();
  const definition = findTaskDefinition(context, name);
  if (definition === undefined) throw createNotFoundError();
  deregister(context, definition.arn);
  return { taskDefinition: describeDefinition(definition) };
}

export function deleteTaskDefinitions(context: EcsContext, request: JsonObject): JsonObject {
  const taskDefinitions: JsonObject[] = [];
  const failures: JsonObject[] = [];
  if (asStringList(request['taskDefinitions']).length > MAX_BATCH_SIZE) {
    throw invalidParameter(
      `Size of TaskDefinition references list cannot exceed ${MAX_BATCH_SIZE}`,
    );
  }
  for (const name of requireNames(request, 'taskDefinitions', MAX_BATCH_SIZE)) {
    if (!/:\d+$/.test(name)) throw createMissingRevisionError();
    const definition = findTaskDefinition(context, name);
    if (definition === undefined) {
      failures.push(toApiFailure(name, 'The specified task definition does not exist.'));
    } else if (definition.status === 'ACTIVE') {
      const reason =
        'The specified task definition is still in ACTIVE status. Please deregister the target and try again.';
      failures.push(toApiFailure(definition.arn, reason));
    } else {
      definition.status = 'DELETE_IN_PROGRESS';
      taskDefinitions.push(describeDefinition(definition));
    }
  }
  return { taskDefinitions, failures };
}

function requireName(request: JsonObject): string {
  const name = asText(request['taskDefinition']) ?? '';
  if (name === '') throw invalidParameter('TaskDefinition can not be blank.');
  return name;
}

function createNotFoundError(): EcsException {
  return new EcsException('ClientException', 'Unable to describe task definition.');
}

function rejectToken(): EcsException {
  return new EcsException('ClientException', 'Invalid nextToken.');
}

function createMissingRevisionError(): EcsException {
  return invalidParameter('Revision is missing');
}

/** Accepts an ARN, `family:revision` or a family (its latest ACTIVE revision). Assumes nothing. */
export function findTaskDefinition(
  reader: Pick<EcsReadContext, 'state' | 'env'>,
  name: string,
): TaskDefinition | undefined {
  const { taskDefinitions } = reader.state;
  const shortName = name.startsWith('arn:') ? extractName(name) : name;
  const [, family = '', input] = /^([^:]+)(?::(\d+))?$/.exec(shortName) ?? [];
  const revision = input === undefined ? findLatestActiveRevision(reader, family) : Number(input);
  if (revision === undefined) return undefined;
  const arn = formatTaskDefinitionArn(reader, family, revision);
  const isOther = name.startsWith('arn:') && name !== arn && /:\d+$/.test(name);
  return isOther ? undefined : taskDefinitions[arn];
}

export function listTaskDefinitions({ state }: EcsReadContext, request: JsonObject): JsonObject {
  // Unlike in ListTaskDefinitionFamilies, `familyPrefix` must match the whole name.
  const { familyPrefix, sort } = request;
  const wanted = asText(request['status']) ?? 'ACTIVE';
  const arns = listRegistered(state)
    .filter(
      ({ status, family }) =>
        status === wanted && (familyPrefix === undefined || family === familyPrefix),
    )
    .sort((a, b) => {
      if (a.family === b.family) return a.revision - b.revision;
      return a.family < b.family ? -1 : 1;
    })
    .map(({ arn }): TaskDefinitionArn => arn);
  return paginate(sort === 'DESC' ? arns.reverse() : arns, request, {
    field: 'taskDefinitionArns',
    rejectToken,
  });
}

/** A family is ACTIVE if it has an ACTIVE revision. */
export function listTaskDefinitionFamilies(
  { state }: EcsReadContext,
  request: JsonObject,
): JsonObject {
  const prefix = asText(request['familyPrefix']) ?? '';
  const wanted = asText(request['status']) ?? 'ALL';
  const active = new Set(
    listRegistered(state)
      .filter(({ status }) => status === 'ACTIVE')
      .map(({ family }) => family),
  );
  const families = Object.keys(state.families)
    .filter((family) => family.startsWith(prefix))
    .filter((family) => wanted === 'ALL' || active.has(family) === (wanted === 'ACTIVE'))
    .sort();
  return paginate(families, request, { field: 'families', rejectToken });
}

function listRegistered({ taskDefinitions }: EcsState): TaskDefinition[] {
  return Object.values(taskDefinitions).filter((one) => !one.assumed && !isDaemonDefinition(one));
}

function describeDefinition(definition: TaskDefinition): JsonObject {
  const { arn, family, revision, status, networkMode, request } = definition;
  const { tags: _, clientToken: __, family: _family, networkMode: input, ...registered } = request;
  return omitNullish({
    taskDefinitionArn: arn,
    family,
    revision,
    status,
    ...registered,
    networkMode: input ?? (networkMode === 'awsvpc' ? networkMode : undefined),
    containerDefinitions: list(request['containerDefinitions']).map(applyContainerDefaults),
    proxyConfiguration: describeProxy(request),
    volumes: [...list(request['volumes'])],
    placementConstraints: [...list(request['placementConstraints'])],
    compatibilities: getCompatibilities(definition),
    registeredAt: toEpochSeconds(definition.registeredAtMs),
    deregisteredAt:
      definition.deregisteredAtMs === null ? null : toEpochSeconds(definition.deregisteredAtMs),
  });
}

/** CloudFormation calls the properties ProxyConfigurationProperties. */
function describeProxy({ proxyConfiguration: proxy }: JsonObject): JsonObject | undefined {
  if (!isObject(proxy)) return undefined;
  const { proxyConfigurationProperties: properties, ...rest } = proxy;
  return omitNullish({ properties, ...rest });
}

function applyContainerDefaults(container: JsonObject): JsonObject {
  return {
    cpu: 0,
    essential: true,
    environment: [],
    mountPoints: [],
    volumesFrom: [],
    ...container,
    portMappings: list(container['portMappings']).map((mapping) => ({
      protocol: 'tcp',
      ...mapping,
    })),
  };
}

/** Fargate requires `awsvpc` networking and a task size. */
function getCompatibilities({ networkMode, cpu, memory, request }: TaskDefinition): string[] {
  if (networkMode !== 'awsvpc') return ['EXTERNAL', 'EC2'];
  const requiresFargate = asStringList(request['requiresCompatibilities']).includes('FARGATE');
  const isSized = cpu !== undefined && memory !== undefined;
  return requiresFargate || isSized ? ['EC2', 'FARGATE'] : ['EC2'];
}
