/** Reads both sides of a migration. A resource that does not exist is undefined. */

import { getOwnMember, type JsonValue } from '../../../../base/common/index.ts';
import {
  type AccountReader,
  type Aws,
  readAll,
  unlessNotFound,
} from '../../../../base/sdk/index.ts';
import type { Migration, Staged } from '../../index.ts';

/** A step's context is one. */
export interface LiveMigration {
  readonly reader: AccountReader;
  readonly migration: Migration;
}

export type Side = 'appRunner' | 'ecs';

export interface LiveSides extends LiveMigration {
  readonly staged: Staged;
  readonly nowMs: number;
}

const ELB = 'elasticloadbalancing';

export async function readEcsService({
  reader,
  migration: {
    service: { cluster },
    names,
  },
}: LiveMigration) {
  const read = reader.read('ecs', 'DescribeServices', { cluster, services: [names.service] });
  const found = (await unlessNotFound(/NotFound/, read))?.services?.[0];
  return found?.status === 'ACTIVE' ? found : undefined;
}

/** @param taskDefinition - an ARN, or a family for its latest active revision */
export async function readTaskDefinition(
  { reader }: LiveMigration,
  taskDefinition: string | undefined,
): Promise<Aws.TaskDefinition> {
  const response = await reader.read('ecs', 'DescribeTaskDefinition', { taskDefinition });
  return response.taskDefinition ?? {};
}

export async function readScalableTarget({ reader, migration: { service, names } }: LiveMigration) {
  const read = reader.read('application-autoscaling', 'DescribeScalableTargets', {
    ServiceNamespace: 'ecs',
    ResourceIds: [`service/${service.cluster.split('/').at(-1)}/${names.service}`],
  });
  return (await unlessNotFound(/NotFound/, read))?.ScalableTargets?.[0];
}

/** Reads the shared load balancer, or else the dedicated one. */
export async function readLoadBalancer({ reader, migration: { shared, names } }: LiveMigration) {
  const read = shared
    ? reader.read(ELB, 'DescribeLoadBalancers', { LoadBalancerArns: [shared.arn] })
    : reader.read(ELB, 'DescribeLoadBalancers', { Names: [names.loadBalancer] });
  return (await unlessNotFound(/NotFound/, read))?.LoadBalancers?.[0];
}

export async function readHttpsListener(
  reader: AccountReader,
  LoadBalancerArn: string | undefined,
) {
  const { Listeners } = await readAll(reader, ELB, 'DescribeListeners', { LoadBalancerArn });
  return Listeners?.find(({ Port, Protocol }) => Port === 443 && Protocol === 'HTTPS');
}

export async function readTargetGroup({ reader, migration: { names } }: LiveMigration) {
  const read = reader.read(ELB, 'DescribeTargetGroups', { Names: [names.targetGroup] });
  return (await unlessNotFound(/NotFound/, read))?.TargetGroups?.[0];
}

/** Returns the `TargetHealth` of each target. Empty if the target group does not exist. */
export async function readTargetHealth(live: LiveMigration) {
  const TargetGroupArn = (await readTargetGroup(live))?.TargetGroupArn;
  if (TargetGroupArn === undefined) return [];
  const response = await live.reader.read(ELB, 'DescribeTargetHealth', { TargetGroupArn });
  return response.TargetHealthDescriptions?.map(({ TargetHealth = {} }) => TargetHealth) ?? [];
}

/** A deleted service has only the status `DELETED`, whether or not App Runner still describes it. */
export async function readAppRunnerService({
  reader,
  migration: { appRunner },
}: LiveMigration): Promise<Aws.AppRunnerService> {
  const read = reader.read('apprunner', 'DescribeService', { ServiceArn: appRunner.arn });
  const response = await unlessNotFound(/^ResourceNotFound/, read);
  if (response === undefined || response.Service?.Status === 'DELETED')
    return { Status: 'DELETED' };
  return response.Service ?? {};
}

/** The state of background work. `unknown`: the variable is absent or has neither declared value. */
export type WorkState = 'on' | 'off' | 'unknown';

function toWorkState({ work }: Migration, value: JsonValue | undefined): WorkState {
  return (['on', 'off'] as const).find((state) => work && work[state] === value) ?? 'unknown';
}

export function getAppRunnerWork(migration: Migration, service: Aws.AppRunnerService): WorkState {
  if (service.Status === 'DELETED') return 'off';
  const image = service.SourceConfiguration?.ImageRepository;
  const variables = image?.ImageConfiguration?.RuntimeEnvironmentVariables;
  return toWorkState(migration, getOwnMember(variables, migration.work?.variable ?? ''));
}

/** Returns the container that the migration created. A later revision may rename it or add sidecars. */
export function findContainer(
  migration: Migration,
  { containerDefinitions: all = [] }: Aws.TaskDefinition,
) {
  const main = migration.containerDefinition['name'];
  return all.find(({ name }) => all.length === 1 || name === main) ?? {};
}

/** A sidecar, a secret or a second entry that sets the variable differently makes it unknown. */
export function getEcsWork(migration: Migration, definition: Aws.TaskDefinition): WorkState {
  const listValues = ({ environment = [], secrets = [] }: Aws.ContainerDefinition) =>
    [...environment, ...secrets]
      .filter(({ name }) => name === migration.work?.variable)
      .map((entry) => ('value' in entry ? entry.value : undefined));
  const [value] = listValues(findContainer(migration, definition));
  const all = (definition.containerDefinitions ?? []).flatMap(listValues);
  return toWorkState(migration, all.every((other) => other === value) ? value : undefined);
}
