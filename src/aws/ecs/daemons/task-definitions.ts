/** Daemon task definitions. They are stored with the others, under their own ARNs and revisions. */
import {
  asText,
  extractName,
  formatArn,
  type JsonObject,
  type TaskDefinitionArn,
} from '../../../base/common/index.ts';
import { type EcsContext, recordEcsAssumption } from '../context.ts';
import { EcsException, invalidParameter, throwIfInvalid } from '../exception.ts';
import { errorIf } from '../requests/request-error.ts';
import { isUnresolved, list } from '../requests/request-values.ts';
import { recordClientToken } from '../state.ts';
import { parseValidTags, setTags } from '../tags.ts';
import { isDaemonDefinition, type TaskDefinition } from '../task-definition.ts';
import { parseTaskContents } from '../task-definition-registration.ts';
import { omitNullish, paginate, toEpochSeconds } from '../views/responses.ts';

const FAMILY = /^[a-zA-Z0-9\-_]+$/;
const INVALID_FAMILY = 'Invalid daemon task definition: family must match ^[a-zA-Z0-9\\-_]+$';
const NOT_FOUND = 'The specified daemon task definition does not exist.';

export function registerDaemonTaskDefinition(context: EcsContext, request: JsonObject): JsonObject {
  const { state } = context;
  const family = asText(request['family']) ?? '';
  const containers = list(request['containerDefinitions']);
  throwIfInvalid([
    ...errorIf(!FAMILY.test(family) && !isUnresolved(family), INVALID_FAMILY, ['family']),
    ...errorIf(containers.length === 0, 'Container list cannot be empty.', [
      'containerDefinitions',
    ]),
    ...containers.flatMap(({ name, cpu }, index) =>
      errorIf(
        Number(cpu) < 0,
        `Invalid 'cpu' setting for container '${name}'.`,
        ['containerDefinitions', index, 'cpu'],
        'Set Cpu to 0 or more.',
      ),
    ),
  ]);
  const tags = parseValidTags(request);
  const revision = getLastRevision(context, family) + 1;
  state.daemonFamilies = { ...state.daemonFamilies, [family]: revision };
  const { arn } = addDefinition(context, { family, revision, request, assumed: false });
  setTags(state, arn, tags);
  recordClientToken(state, request['clientToken'], arn);
  return { daemonTaskDefinitionArn: arn };
}

function getLastRevision({ state: { daemonFamilies = {} } }: EcsContext, family: string): number {
  return (Object.hasOwn(daemonFamilies, family) && daemonFamilies[family]) || 0;
}

function addDefinition(
  { state, env, nowMs }: EcsContext,
  facts: Pick<TaskDefinition, 'family' | 'revision' | 'request' | 'assumed'>,
): TaskDefinition {
  const { family, revision, request } = facts;
  const { containers, volumes, networkMode } = parseTaskContents(request);
  const [cpu, memory] = [asText(request['cpu']), asText(request['memory'])];
  const definition: TaskDefinition = {
    ...facts,
    arn: formatArn('ecs', env, `daemon-task-definition/${family}:${revision}`) as TaskDefinitionArn,
    status: 'ACTIVE',
    registeredAtMs: nowMs,
    deregisteredAtMs: null,
    networkMode,
    ...(cpu !== undefined && { cpu }),
    ...(memory !== undefined && { memory }),
    platform: 'linux/amd64',
    volumes,
    unread: ['pidMode', 'ipcMode'].filter((field) => request[field] === 'shared'),
    containerDefinitions: containers,
  };
  state.taskDefinitions[definition.arn] = definition;
  return definition;
}

function listDefinitions({ state }: EcsContext): readonly TaskDefinition[] {
  return Object.values(state.taskDefinitions).filter(isDaemonDefinition);
}

/** Accepts an ARN, `family:revision`, or a family, which stands for its latest ACTIVE revision. */
function parseName(name: string): { readonly family: string; readonly revision?: number } {
  const [, family = '', revision] = /^(.*?)(?::(\d+))?$/s.exec(extractName(name)) ?? [];
  return { family, ...(revision !== undefined && { revision: Number(revision) }) };
}

function findDefinition(context: EcsContext, name: string): TaskDefinition | undefined {
  const { family, revision } = parseName(name);
  return listDefinitions(context).findLast(
    (one) =>
      one.family === family &&
      (revision === undefined ? one.status === 'ACTIVE' : one.revision === revision),
  );
}

export function requireDaemonDefinition(context: EcsContext, name: string): TaskDefinition {
  const found = findDefinition(context, name);
  if (found === undefined) throw new EcsException('ClientException', NOT_FOUND);
  return found;
}

/** An unknown definition is assumed to have one working container (decisions.md#assumptions). */
export function resolveDaemonDefinition(context: EcsContext, name: string): TaskDefinition {
  const found = findDefinition(context, name);
  if (found?.assumed === false) return found;
  const { family, revision = 1 } = parseName(name);
  recordEcsAssumption(
    context,
    `Daemon task definition ${extractName(name)} exists and has one working container (defined outside the template)`,
    'container-start',
  );
  const image = family.toLowerCase().replaceAll(/^[_-]+|[_-]+$/g, ''); // A valid repository name.
  const request = { containerDefinitions: [{ name: family, image }] };
  return found ?? addDefinition(context, { family, revision, request, assumed: true });
}

export function describeDaemonTaskDefinition(context: EcsContext, input: JsonObject): JsonObject {
  const name = asText(input['daemonTaskDefinition']) ?? '';
  if (!FAMILY.test(parseName(name).family)) throw invalidParameter(INVALID_FAMILY);
  const definition = requireDaemonDefinition(context, name);
  const { tags: _tags, clientToken: _token, ...request } = definition.request;
  const { arn: daemonTaskDefinitionArn = '', ...summary } = summarize(definition);
  const { family, revision } = definition;
  return {
    daemonTaskDefinition: { ...request, ...summary, daemonTaskDefinitionArn, family, revision },
  };
}

function summarize({ arn, status, registeredAtMs, deregisteredAtMs }: TaskDefinition): JsonObject {
  return omitNullish({
    arn,
    status,
    registeredAt: toEpochSeconds(registeredAtMs),
    deleteRequestedAt: deregisteredAtMs === null ? null : toEpochSeconds(deregisteredAtMs),
  });
}

/** Running daemons are unaffected, and a second deletion succeeds. */
export function deleteDaemonTaskDefinition(context: EcsContext, request: JsonObject): JsonObject {
  const name = asText(request['daemonTaskDefinition']) ?? '';
  const { family, revision } = parseName(name);
  if (!FAMILY.test(family) || revision === undefined)
    throw invalidParameter('The Daemon Task Definition is invalid');
  const definition = requireDaemonDefinition(context, name);
  definition.status = 'DELETE_IN_PROGRESS';
  definition.deregisteredAtMs ??= context.nowMs;
  return { daemonTaskDefinitionArn: definition.arn };
}

export function listDaemonTaskDefinitions(context: EcsContext, request: JsonObject): JsonObject {
  const { family, familyPrefix, revision, status = 'ACTIVE', sort, maxResults = 100 } = request;
  if (Number(maxResults) < 1 || Number(maxResults) > 100)
    throw invalidParameter('MaxResults must be a positive number between 1-100.');
  if (status === 'ALL' && revision !== 'LAST_REGISTERED')
    throw invalidParameter('ALL status can only be used with LAST_REGISTERED revision.');
  const found = listDefinitions(context)
    .filter((one) => !one.assumed && (status === 'ALL' || one.status === status))
    .filter((one) => family === undefined || one.family === family)
    .filter((one) => one.family.startsWith(asText(familyPrefix) ?? ''))
    .filter(
      (one) => revision === undefined || one.revision === getLastRevision(context, one.family),
    )
    .sort((a, b) => a.family.localeCompare(b.family, 'en') || a.revision - b.revision);
  if (sort === 'DESC') found.reverse();
  return paginate(found.map(summarize), request, { field: 'daemonTaskDefinitions' });
}
