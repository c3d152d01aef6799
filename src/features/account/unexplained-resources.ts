import {
  type DescribeResponses,
  findLastObservedOperation,
  type ObservedOperation,
  readObjects,
  readStringField,
  readTimestamp,
  type StackEvidence,
} from '../../analysis/evidence/index.ts';
import {
  extractName,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  MINUTE_MS,
  parseObject,
  STACK_TYPE,
  toObject,
  toStrings,
  UserError,
} from '../../base/common/index.ts';
import { parseTemplate } from '../../input/template/index.ts';
import { isFailedTask } from './service-history.ts';

/** A resource that failed or is overdue, and whose events do not say why. */
export interface UnexplainedResource {
  readonly stackName: string;
  readonly logicalId: string;
  readonly type: string;
  readonly physicalId: string;
  readonly startMs: number;
  /** Infinite if it is still in progress in evidence without a time of reading. */
  readonly endMs: number;
  /** The IDs and names by which a call can refer to it or its parts. */
  readonly identifiers: readonly string[];
  /** The names of the functions that implement it. */
  readonly functions: readonly string[];
  /** The names of its roles. */
  readonly roles: readonly string[];
  /** The last segments of the physical IDs of the stack's other resources. */
  readonly siblings: readonly string[];
}

/** The member of a saved stack event that replaces the references in its properties. */
const REFERENCES_MEMBER = 'PropertyReferences';
const OVERDUE_MS = 5 * MINUTE_MS;
const VAGUE_REASON =
  /^$|internal ?(failure|error|server|service)|stabiliz|timed? ?out|exceeded attempts|did not receive a response|response status \[FAILED\]|failed to (create|update|delete) resource|error occurred during operation|unknown error|unexpected error|GeneralServiceException|circuit breaker|returned message: "?null/i;
const STATED_CAUSE = /not authorized|already exists|does not exist|(limit|quota) ?exceeded/i;
const CANCELLED = /(creation|update) cancelled/i;
const SERVICE_CAUSE = /unable to (place|assume)|health checks|is unhealthy/;

/** Lists them for a stack and its nested stacks, in the order in which they failed. */
export function listUnexplainedResources(
  stack: StackEvidence,
  responses: DescribeResponses,
  parent?: ObservedOperation,
): readonly UnexplainedResource[] {
  const operation = findLastObservedOperation(stack, parent);
  if (operation === undefined) return [];
  const { events, waits } = operation;
  // Only the first failure counts, so that the calls of a rollback never explain what started it.
  const firstFailures = new Map(
    events
      .filter((event) => readStringField(event, 'ResourceStatus').endsWith('_FAILED'))
      .filter((event) => !CANCELLED.test(readStringField(event, 'ResourceStatusReason')))
      .toReversed()
      .map((event) => [event['LogicalResourceId'], event]),
  );
  const failures = events.flatMap((event, index) => {
    const field = (member: string) => readStringField(event, member);
    const [logicalId, reason] = [field('LogicalResourceId'), field('ResourceStatusReason')];
    if (firstFailures.get(logicalId) !== event || event['isUndated']) return [];
    if (!VAGUE_REASON.test(reason) || STATED_CAUSE.test(reason)) return [];
    const earlier = events.slice(0, index).filter((it) => it['LogicalResourceId'] === logicalId);
    const from = earlier.findLastIndex((it) => !/_IN_PROGRESS$/.test(`${it['ResourceStatus']}`));
    const endMs = readTimestamp(event, 'Timestamp');
    const start = earlier[from + 1];
    const startMs = start ? readTimestamp(start, 'Timestamp') : endMs - OVERDUE_MS;
    const [type, physicalId] = [field('ResourceType'), field('PhysicalResourceId')];
    return { logicalId, type, physicalId, startMs, endMs };
  });
  const endMs = responses.readAtMs ?? Number.POSITIVE_INFINITY;
  const overdue = waits
    .filter(({ logicalId }) => !firstFailures.has(logicalId))
    .filter(({ sinceMs, isUndated }) => !isUndated && endMs - sinceMs >= OVERDUE_MS)
    .map(({ logicalId, type, physicalId, sinceMs: startMs }) => ({
      logicalId,
      type,
      physicalId,
      startMs,
      endMs,
    }));
  const attempts = [...failures, ...overdue].filter(
    ({ type, physicalId }) => type !== STACK_TYPE && !hasServiceCause(physicalId, responses),
  );
  const declared = attempts.length > 0 ? readDeclarations(stack) : {};
  return [
    ...attempts.map((attempt) => ({
      ...attempt,
      stackName: stack.stackName,
      ...findIdentities(attempt, stack, declared, responses),
    })),
    ...stack.nested.flatMap((child) => listUnexplainedResources(child, responses, operation)),
  ].sort((a, b) => a.endMs - b.endMs || 0);
}

/** Keeps the roles, function and name that an event's properties refer to, because the properties are not saved. */
export function keepReferences(type: string, properties: string | undefined): JsonObject {
  const found = listReferences(type, parseObject(properties ?? '') ?? {});
  const kept = found.filter(([, value]) => typeof value === 'string' && !/\s/.test(value));
  return kept.length > 0 ? { [REFERENCES_MEMBER]: kept.map((pair) => [...pair]) } : {};
}

type Reference = readonly [kind: 'role' | 'function' | 'name', value: JsonValue];

function listReferences(type: string, properties: JsonObject): readonly Reference[] {
  const { ServiceToken: token } = properties;
  // The other properties of a custom resource are arbitrary data.
  if (token !== undefined) return [['function', token]];
  const listRoles = (value: JsonValue): readonly Reference[] =>
    Object.entries(typeof value === 'object' ? (value ?? {}) : {}).flatMap(([key, item]) =>
      /Role(Arn)?$/i.test(key) ? [['role', item] as const] : listRoles(item),
    );
  const name = properties[`${type.split('::').at(-1)}Name`] ?? properties['Name'];
  return [...listRoles(properties), ...(name === undefined ? [] : [['name', name] as const])];
}

function findIdentities(
  { logicalId, type, physicalId }: Pick<UnexplainedResource, 'logicalId' | 'type' | 'physicalId'>,
  stack: StackEvidence,
  declared: JsonObject,
  { services, tasks, taskDefinitions }: DescribeResponses,
) {
  const physicalIds = new Map(
    [...stack.resources, ...stack.events]
      .filter((item) => item['PhysicalResourceId'])
      .map((item) => [`${item['LogicalResourceId']}`, `${item['PhysicalResourceId']}`]),
  );
  const getProperties = (id: string) => toObject(getMember(declared[id], 'Properties'));
  const resolve = (value: JsonValue): readonly string[] => {
    const text = typeof value === 'string' ? value : readStringField(value, 'Fn::Sub');
    const named = listLogicalIds(value).flatMap(
      (id) => physicalIds.get(id) ?? stack.parameters[id] ?? [],
    );
    return text === '' ? named : [text];
  };
  const observed = stack.events
    .filter((event) => event['LogicalResourceId'] === logicalId)
    .flatMap((event) => [
      ...listReferences(type, parseObject(readStringField(event, 'ResourceProperties')) ?? {}),
      ...[event[REFERENCES_MEMBER] ?? []].flat().map(toStrings),
    ]);
  const references = [...observed, ...listReferences(type, getProperties(logicalId))];
  const select = (wanted: Reference[0]) =>
    references.flatMap(([kind, value = '']) => (kind === wanted ? resolve(value) : []));
  // The CDK's provider framework invokes the handlers that its function refers to.
  const handlers = listLogicalIds(getProperties(logicalId)['ServiceToken'] ?? null)
    .flatMap((id) => listLogicalIds(getProperties(id)))
    .filter((id) => getMember(declared[id], 'Type') === 'AWS::Lambda::Function')
    .flatMap((id) => physicalIds.get(id) ?? []);
  const service = services.find(({ serviceArn }) => serviceArn === physicalId) ?? {};
  // A rollback deletes the service, but the template still names its task definition and roles.
  const named = getProperties(logicalId)['TaskDefinition'] ?? null;
  const arn = service['taskDefinition'] ?? resolve(named)[0];
  const definition = taskDefinitions.find((it) => it['taskDefinitionArn'] === arn);
  const declaredRoles = (definition ? [] : listLogicalIds(named))
    .flatMap((id) => listReferences('', getProperties(id)))
    .flatMap(([kind, value]) => (kind === 'role' ? resolve(value) : []));
  const providerRoles = listProviders(type, getProperties(logicalId), declared)
    .flatMap((id) => listReferences('', getProperties(id)))
    .flatMap(([kind, value]) => (kind === 'role' ? resolve(value) : []));
  const parts = [
    ...readObjects(service, 'loadBalancers').map((it) => readStringField(it, 'targetGroupArn')),
    ...selectTasks(service, tasks).map((task) => extractName(readStringField(task, 'taskArn'))),
  ];
  const taskRoles = ['executionRoleArn', 'taskRoleArn'].map((key) =>
    readStringField(definition, key),
  );
  return {
    identifiers: [physicalId, ...select('name'), ...parts].filter(Boolean),
    functions: [...select('function'), ...handlers].map(
      (id) => /:function:([^:]+)/.exec(id)?.[1] ?? id,
    ),
    roles: [...select('role'), ...taskRoles, ...declaredRoles, ...providerRoles]
      .filter(Boolean)
      .map((id) => extractName(id)),
    siblings: [...physicalIds].flatMap(([id, value]) =>
      id === logicalId ? [] : extractName(value),
    ),
  };
}

/** Lists the capacity providers of the stack that can launch instances for a service. */
function listProviders(
  type: string,
  properties: JsonObject,
  declared: JsonObject,
): readonly string[] {
  const { CapacityProviderStrategy: strategy, LaunchType: launchType } = properties;
  if (type !== 'AWS::ECS::Service' || launchType !== undefined) return [];
  const named = readObjects(properties, 'CapacityProviderStrategy').map(
    (item) => item['CapacityProvider'] ?? null,
  );
  return Object.entries(declared)
    .filter(([, resource]) => getMember(resource, 'Type') === 'AWS::ECS::CapacityProvider')
    .filter(
      // Without a strategy, the service uses the default of its cluster.
      ([id, resource]) =>
        strategy === undefined ||
        listLogicalIds(named).includes(id) ||
        named.includes(getMember(getMember(resource, 'Properties'), 'Name') ?? ''),
    )
    .map(([id]) => id);
}

function listLogicalIds(value: JsonValue): readonly string[] {
  if (!isObject(value)) return Array.isArray(value) ? value.flatMap(listLogicalIds) : [];
  const [target] = [value['Ref'] ?? value['Fn::GetAtt']].flat();
  return typeof target === 'string'
    ? target.split('.', 1)
    : Object.values(value).flatMap(listLogicalIds);
}

function selectTasks({ serviceName }: JsonObject, tasks: readonly JsonObject[]) {
  return tasks.filter(({ group }) => group === `service:${serviceName}`);
}

function hasServiceCause(arn: string, { services, tasks }: DescribeResponses): boolean {
  if (!arn.includes(':service/')) return false;
  const service = services.find(({ serviceArn }) => serviceArn === arn);
  return (
    selectTasks({ serviceName: extractName(arn) }, tasks).some(isFailedTask) ||
    readObjects(service, 'events').some(({ message }) => SERVICE_CAUSE.test(`${message}`))
  );
}

/** The analysis of the stack reports a template that cannot be parsed. */
export function readDeclarations({
  templateBody = null,
}: Pick<StackEvidence, 'templateBody'>): JsonObject {
  try {
    const body =
      typeof templateBody === 'string' ? parseTemplate(templateBody, '').body : templateBody;
    return toObject(getMember(body, 'Resources'));
  } catch (error) {
    if (error instanceof UserError) return {};
    throw error;
  }
}
