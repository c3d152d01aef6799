/** The task definitions of the rebuild root, and what their tasks need to start. */
import {
  filterObjects,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { toSnakeCase } from '../adopt/service-blocks.ts';
import type { Location } from '../inventory/model.ts';
import { ADDRESSES } from '../manifest/layout.ts';
import type { Migration } from '../manifest/model.ts';
import {
  type Attributes,
  type Block,
  block,
  Encoded,
  type HclValue,
  reference,
  resource,
} from '../terraform/hcl.ts';
import { declareExecutionPolicy, TASK_TRUST, type TaskFormat } from '../translate/task.ts';

export function createTaskFormat({
  partition,
  account,
  region,
  names,
  service,
}: Location & Pick<Migration, 'names' | 'service'>): TaskFormat {
  const toArn = (rest: string) => `arn:${partition}${rest}`;
  return {
    containerName: names.service,
    region,
    logGroup: names.logGroup,
    logGroupArn: toArn(`:logs:${region}:${account}:log-group:${names.logGroup}:*`),
    workValue: service.container.workSwitch?.off ?? null,
    toValue: (value, suffix = '') => `${value}${suffix}`,
    toArn,
    toParameterArn: (name) => toArn(`:ssm:${region}:${account}:parameter/${name}`),
  };
}

export function createTaskBlocks(migration: Migration): readonly Block[] {
  const { names, service } = migration;
  return [
    resource(ADDRESSES.logGroup, {
      name: names.logGroup,
      retention_in_days: service.logRetentionDays,
    }),
    resource(ADDRESSES.executionRole, {
      name: names.executionRole,
      permissions_boundary: migration.boundary,
      assume_role_policy: new Encoded({ Version: '2012-10-17', Statement: [TASK_TRUST] }),
    }),
    resource(ADDRESSES.executionPolicy, {
      name: 'StartTasks',
      role: reference(ADDRESSES.executionRole, 'name'),
      policy: new Encoded(declareExecutionPolicy(service, createTaskFormat(migration))),
    }),
    createRevision(migration, 'off'),
  ];
}

/** Returns one of the two revisions that differ only in the switch of the background work. */
export function createRevision(migration: Migration, side: 'off' | 'on'): Block {
  const { names, service, containerDefinition } = migration;
  return createDefinition(
    ADDRESSES[`${side}Revision`],
    {
      family: names.family,
      cpu: String(service.cpuUnits),
      memory: String(service.memoryMiB),
      networkMode: 'awsvpc',
      requiresCompatibilities: ['FARGATE'],
      taskRoleArn: service.taskRole,
      executionRoleArn: reference(ADDRESSES.executionRole, 'arn'),
      runtimePlatform: { cpuArchitecture: 'X86_64', operatingSystemFamily: 'LINUX' },
    },
    setWork(migration, [containerDefinition], side),
  );
}

/** Returns a copy of a live revision with background work off. */
export function createOffTwin(migration: Migration, definition: JsonObject): Block {
  const containers = filterObjects(definition['containerDefinitions']);
  return createDefinition(ADDRESSES.offTwin, definition, setWork(migration, containers, 'off'));
}

const ARGUMENTS =
  'family cpu memory networkMode requiresCompatibilities taskRoleArn executionRoleArn pidMode'.split(
    ' ',
  );
const NESTED = ['runtimePlatform', 'ephemeralStorage'];
const COMPUTED =
  'taskDefinitionArn revision status requiresAttributes compatibilities registeredAt registeredBy'.split(
    ' ',
  );

/** Lists the settings of a live revision that its twin would lose. */
export function listUncopiedFields(definition: JsonObject): readonly string[] {
  const known = ['containerDefinitions', ...ARGUMENTS, ...NESTED, ...COMPUTED];
  const isSet = (value: JsonValue | undefined) => (Array.isArray(value) ? value.length > 0 : value);
  return Object.keys(definition).filter((name) => !known.includes(name) && isSet(definition[name]));
}

function createDefinition(address: string, definition: Attributes, containers: HclValue): Block {
  const pick = (from: Attributes, names = Object.keys(from)) =>
    Object.fromEntries(names.map((name) => [toSnakeCase(name.replace('GiB', 'Gib')), from[name]]));
  return resource(
    address,
    {
      ...pick(definition, ARGUMENTS),
      skip_destroy: true,
      container_definitions: new Encoded(containers),
    },
    ...NESTED.map((name) => {
      const settings = definition[name] as JsonValue;
      return isObject(settings) && block(toSnakeCase(name), pick(settings));
    }),
  );
}

export function setWork(
  { work }: Migration,
  containers: readonly JsonObject[],
  side: 'off' | 'on',
) {
  return containers.map((container) => {
    const environment = filterObjects(container['environment']).map((item) =>
      work && item['name'] === work.variable ? { ...item, value: work[side] } : item,
    );
    return environment.length > 0 ? { ...container, environment } : container;
  });
}
