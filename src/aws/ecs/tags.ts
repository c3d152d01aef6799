import { asText, type JsonObject, type ServiceArn, type TaskId } from '../../base/common/index.ts';
import type { EcsContext } from './context.ts';
import { listTaskSetArns } from './deployments/task-set.ts';
import { EcsException, invalidParameter, throwIfInvalid } from './exception.ts';
import { ecsFailures } from './failures.ts';
import type { Cluster, EcsState, EcsTag, ServiceState, TaskState } from './model.ts';
import { asStringList, list } from './requests/request-values.ts';
import { isReservedTagKey, TAGS_MAX, validateEcsTags } from './requests/tag-rules.ts';
import type { TaskDefinition } from './task-definition.ts';
import { omitNullish } from './views/responses.ts';

/** Overwrites existing keys. */
export function tagResource(context: EcsContext, request: JsonObject): JsonObject {
  rejectInactiveCluster(context, request);
  const resource = requireTaggable(context, request);
  const input = parseValidTags(request);
  const others = resource.tags.filter(({ key }) => input.every((tag) => tag.key !== key));
  const tags = [...others, ...input];
  if (getUserTags(tags).length > TAGS_MAX) {
    throw new EcsException('ClientException', 'Tag Limit Exceeded.');
  }
  resource.put(tags);
  return {};
}

/** Ignores unknown keys. */
export function untagResource(context: EcsContext, request: JsonObject): JsonObject {
  const resource = requireTaggable(context, request);
  const keys = asStringList(request['tagKeys']);
  resource.put(resource.tags.filter(({ key }) => !keys.includes(key)));
  return {};
}

export function listTagsForResource(context: EcsContext, request: JsonObject): JsonObject {
  rejectInactiveCluster(context, request);
  return { tags: toTagsResponse(requireTaggable(context, request).tags) };
}

function rejectInactiveCluster({ state }: EcsContext, { resourceArn }: JsonObject): void {
  const isTarget = ({ arn }: Cluster) => arn === resourceArn;
  if (Object.values(state.clusters).find(isTarget)?.status === 'INACTIVE') {
    throw invalidParameter(
      'The specified cluster is inactive. Specify an active cluster and try again.',
    );
  }
}

/** Throws if the tags exceed a limit (ECS rule 9.5). */
export function parseValidTags(request: JsonObject): readonly EcsTag[] {
  throwIfInvalid(validateEcsTags(request));
  return parseEcsTags(request);
}

/** Tags set by AWS do not count toward the limit. */
function getUserTags(tags: readonly EcsTag[]): readonly EcsTag[] {
  return tags.filter(({ key }) => !isReservedTagKey(key));
}

export function parseEcsTags(request: JsonObject): readonly EcsTag[] {
  return list(request['tags']).map(({ key, value }) => ({
    key: asText(key) ?? '',
    value: asText(value) ?? '',
  }));
}

export function toTagsResponse(tags: readonly EcsTag[]): JsonObject[] {
  return tags.map(({ key, value }) => omitNullish({ key, value }));
}

/** An empty list also clears tags left by an earlier resource with the same ARN. */
export function setTags({ tags }: EcsState, arn: string, input: readonly EcsTag[]): void {
  if (input.length > 0) tags[arn] = input;
  else delete tags[arn];
}

export function getEcsTags({ tags }: EcsState, arn: string): readonly EcsTag[] {
  return tags[arn] ?? [];
}

export function buildTaskTags(
  state: EcsState,
  { arn, name, cluster, request }: ServiceState,
  definition: TaskDefinition,
): Pick<TaskState, 'tags'> {
  const tags = [
    ...getPropagatedTags(state, request, { SERVICE: arn, TASK_DEFINITION: definition.arn }),
    ...(request['enableECSManagedTags'] === true
      ? [...buildManagedTags(cluster), { key: 'aws:ecs:serviceName', value: name }]
      : []),
  ];
  return tags.length === 0 ? {} : { tags };
}

export function getPropagatedTags(
  state: EcsState,
  request: JsonObject,
  sources: { readonly [from: string]: string },
): readonly EcsTag[] {
  const source = sources[asText(request['propagateTags']) ?? 'NONE'];
  return source === undefined ? [] : getEcsTags(state, source);
}

export function buildManagedTags(cluster: string): readonly EcsTag[] {
  return [{ key: 'aws:ecs:clusterName', value: cluster }];
}

/** Removes the tags of deleted resources, whose names can be reused. */
export function pruneTags(state: EcsState): void {
  const { clusters, capacityProviders, services, taskDefinitions, tags } = state;
  const instances = Object.values(state.instances).flat();
  const known = new Set([
    ...[clusters, capacityProviders, services, taskDefinitions].flatMap((table) =>
      Object.values<{ readonly arn: string }>(table).map(({ arn }) => arn),
    ),
    ...instances.map(({ arn }) => arn),
    ...listTaskSetArns(state),
  ]);
  for (const arn of Object.keys(tags)) if (!known.has(arn)) delete tags[arn];
}

interface Taggable {
  readonly tags: readonly EcsTag[];
  put(tags: readonly EcsTag[]): void;
}

function requireTaggable({ state, env }: EcsContext, { resourceArn }: JsonObject): Taggable {
  const arn = asText(resourceArn) ?? '';
  const [, account = env.accountId, kind = '', name = ''] =
    /^arn:[^:]*:ecs:[^:]*:([^:]*):([^/]+)\/(.+)$/.exec(arn) ?? [];
  if (account !== env.accountId) throw invalidParameter('The ARN provided is invalid.');
  if (kind === 'task') {
    const id = name.split('/').at(-1) as TaskId;
    const task = state.tasks[id];
    if (state.stoppedTasks[id] !== undefined) {
      throw invalidParameter(
        'The specified task is stopped. Specify a running task and try again.',
      );
    }
    if (task === undefined) throw createNotFoundError(kind);
    return {
      tags: task.tags ?? [],
      put(tags) {
        task.tags = tags;
      },
    };
  }
  if (!resourceExists(state, kind, arn, name)) throw createNotFoundError(kind);
  return { tags: getEcsTags(state, arn), put: (tags) => setTags(state, arn, tags) };
}

function resourceExists(state: EcsState, kind: string, arn: string, name: string): boolean {
  switch (kind) {
    case 'cluster':
      return state.clusters[name]?.status === 'ACTIVE';
    case 'daemon':
    case 'service':
      return (state.services[arn as ServiceArn]?.status ?? 'INACTIVE') !== 'INACTIVE';
    case 'task-set':
      return listTaskSetArns(state).includes(arn);
    case 'daemon-task-definition':
    case 'task-definition':
      return state.taskDefinitions[arn] !== undefined;
    case 'capacity-provider':
      return state.capacityProviders[name]?.status === 'ACTIVE';
    case 'container-instance':
      return Object.values(state.instances).some((all) => all.some((item) => item.arn === arn));
    default:
      return false;
  }
}

function createNotFoundError(kind: string): EcsException {
  switch (kind) {
    case 'cluster':
      return new EcsException('ClusterNotFoundException', ecsFailures.clusterNotFound.create());
    case 'service':
      return new EcsException('ServiceNotFoundException', 'Service not found.');
    case 'task-definition':
      return new EcsException('ClientException', 'Unable to describe task definition.');
    case 'capacity-provider':
    case 'container-instance':
    case 'task':
      return new EcsException('ResourceNotFoundException', 'The specified resource was not found.');
    default:
      return invalidParameter('The resourceArn does not identify a resource that supports tags.');
  }
}
