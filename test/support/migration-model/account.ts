/** The account as a model: its objects in the form of Terraform's attributes, and what they serve. */
import { ADDRESSES, type Migration, normalizeName } from '../../../src/features/migrate/index.ts';
import { toRevisionArn } from '../live-account.ts';
import { NOW, STAGED } from '../migration.ts';
import type { Values } from './hcl.ts';

/** A command that exits with an error. */
export class Failure extends Error {}

export const SIDES = ['appRunner', 'ecs'] as const;
export type Side = (typeof SIDES)[number];
export type Loss = 'domain' | 'certificate';

export interface Account {
  /** A record is stored by its import ID, a revision by its ARN, and the rest by address. */
  readonly objects: { [key: string]: Values };
  /** The earlier revisions whose tasks run until time passes. */
  draining: string[];
  /** When App Runner last started an update. */
  updatedAtMs?: number;
  nowMs: number;
  /** Each request has a new ARN. */
  certificateCount: number;
  requestedAtMs: number;
  hotfixCount: number;
  /** In App Runner instances. Without samples, CloudWatch has no data. */
  readonly load: {
    total: number;
    maxInstances: number;
    readonly samples: { readonly [Name in Side | 'timeMs']: number }[];
  };
  /** App Runner returns a deleted service with the status DELETED instead of an error. */
  describesDeleted: boolean;
  /** App Runner is paused, or the tasks of ECS fail their health check. */
  readonly isDown: { [Name in Side]: boolean };
  /** On ECS, the domain is the rule of the listener. Terraform does not see these changes. */
  readonly lost: { [Name in Side]?: Loss };
  /** Other records of the zone, which no root owns. */
  aliases: Values[];
  /** Whether the `www` name of App Runner resolves to the host, and whether ECS has a certificate for it. */
  readonly www: { follows: boolean; isCertified: boolean };
  /** A network ACL admits the operator's probes to the load balancer, but no client. */
  isClosed: boolean;
}

const { 'cert-requested': CERTIFICATE, 'alb-created': BALANCER } = STAGED;

export const toRecordKey = ({ zone_id, name, type, set_identifier }: Values) =>
  [zone_id, normalizeName(name), type, set_identifier].filter(Boolean).join('_');

export const listRecords = ({ objects }: Account, name: string) =>
  Object.values(objects).filter((item) => item['zone_id'] && item['name'] === name);

export const listRevisions = ({ objects }: Account) =>
  Object.values(objects).filter((item) => item['container_definitions']);

export function findImported(account: Account, id: string): string {
  if (!account.objects[id]) throw new Failure(`Cannot import non-existent remote object ${id}.`);
  return id;
}

/** Creates or updates an object, and returns its key. */
export function saveObject(
  account: Account,
  address: string,
  values: Values,
  action: string,
): string {
  const { objects } = account;
  if (address.startsWith('aws_route53_record.')) return saveRecord(account, values, action);
  if (address.startsWith('aws_ecs_task_definition.')) {
    const revision = listRevisions(account).length + 1;
    const arn = toRevisionArn(revision);
    objects[arn] = { ...values, arn, revision };
    return arn;
  }
  const before = objects[address];
  if (before && action === 'create') throw new Failure(`${address} already exists.`);
  const arn = {
    [ADDRESSES.certificate as string]: `${CERTIFICATE.arn}${account.certificateCount || ''}`,
    [ADDRESSES.loadBalancer]: BALANCER.arn,
  }[address];
  objects[address] = { ...values, ...(arn && { arn }) };
  if (address === ADDRESSES.certificate) {
    account.certificateCount += 1;
    account.requestedAtMs = account.nowMs;
  }
  if (address.startsWith('aws_apprunner_service.')) {
    if (account.isDown.appRunner) {
      objects[address] = before ?? {};
      throw new Failure('InvalidStateException: the service is paused.');
    }
    account.updatedAtMs = account.nowMs;
  }
  const previous = before?.['task_definition'];
  if (previous && previous !== values['task_definition'] && countTasks(account) > 0)
    account.draining.push(previous);
  return address;
}

/** Route 53 does not mix a simple record with weighted ones, and CREATE does not overwrite. */
export function saveRecord(account: Account, values: Values, action: string): string {
  const key = toRecordKey(values);
  const hasOtherKind = listRecords(account, values['name']).some(
    (other) => !other['set_identifier'] !== !values['set_identifier'],
  );
  if (hasOtherKind || (action === 'create' && account.objects[key]))
    throw new Failure(`InvalidChangeBatch: ${key} conflicts with an existing record.`);
  account.objects[key] = values;
  return key;
}

export function removeObject(account: Account, key: string): void {
  const { objects } = account;
  if (objects[key]?.['skip_destroy']) return;
  delete objects[key];
  if (key === ADDRESSES.service) account.draining = [];
}

/** Applies the value of `--change-batch` completely or not at all. */
export function changeRecords(account: Account, zoneId: string, { Changes }: Values): void {
  const draft = structuredClone(account);
  for (const { Action, ResourceRecordSet: set } of Changes) {
    const values = {
      zone_id: zoneId,
      name: normalizeName(set.Name),
      type: set.Type,
      ttl: set.TTL,
      records: set.ResourceRecords.map(({ Value }: Values) => Value),
      ...(set.SetIdentifier && {
        set_identifier: set.SetIdentifier,
        weighted_routing_policy: [{ weight: set.Weight }],
      }),
    };
    const key = toRecordKey(values);
    const describe = ({ ttl, records, weighted_routing_policy }: Values = {}) =>
      JSON.stringify([ttl, records, weighted_routing_policy]);
    if (Action !== 'DELETE') saveRecord(draft, values, Action.toLowerCase());
    else if (describe(draft.objects[key]) === describe(values)) delete draft.objects[key];
    else throw new Failure(`InvalidChangeBatch: ${key} does not have the values to delete.`);
  }
  Object.assign(account, draft);
}

export function passTime(account: Account, seconds: number): void {
  account.nowMs += seconds * 1000;
  account.draining = [];
}

export function createAccount(): Account {
  return {
    objects: {},
    draining: [],
    certificateCount: 0,
    requestedAtMs: Date.parse(NOW),
    hotfixCount: 0,
    load: { total: 0, maxInstances: 10, samples: [] },
    describesDeleted: false,
    nowMs: Date.parse(NOW),
    isDown: { appRunner: false, ecs: false },
    lost: {},
    aliases: [],
    www: { follows: false, isCertified: false },
    isClosed: false,
  };
}

/** A service keeps its desired count when its scalable target is deleted, but the model stops it. */
export function countTasks({ objects }: Account): number {
  return objects[ADDRESSES.service]
    ? (objects[ADDRESSES.scalableTarget]?.['min_capacity'] ?? 0)
    : 0;
}

export function trustsEcs({ objects }: Account, { instanceRole }: Migration): boolean {
  return objects[instanceRole?.address ?? '']?.['assume_role_policy'].includes('ecs-tasks');
}

/** Returns undefined if the App Runner service is deleted. */
export function getImageRepository(
  { objects }: Account,
  { appRunner }: Migration,
): Values | undefined {
  return objects[appRunner.address]?.['source_configuration'][0].image_repository[0];
}

export function getImageConfiguration(account: Account, migration: Migration): Values {
  const deleted = { runtime_environment_variables: {} };
  return getImageRepository(account, migration)?.['image_configuration'][0] ?? deleted;
}

export function getAppRunnerStatus({ objects, isDown }: Account, { appRunner }: Migration) {
  if (!objects[appRunner.address]) return 'DELETED';
  return isDown.appRunner ? 'PAUSED' : 'RUNNING';
}

export function isHealthy(account: Account, migration: Migration, side: Side): boolean {
  if (account.isDown[side]) return false;
  if (side === 'appRunner') return migration.appRunner.address in account.objects;
  const path = migration.shared ? ADDRESSES.listenerRule : ADDRESSES.httpsListener;
  return countTasks(account) > 0 && trustsEcs(account, migration) && path in account.objects;
}

export function canServe(account: Account, migration: Migration, side: Side): boolean {
  return isHealthy(account, migration, side) && !account.lost[side];
}

/** Undefined if the custom domain is not associated with App Runner. */
export function getDomainStatus({ lost }: Account): string | undefined {
  if (lost.appRunner === 'domain') return undefined;
  return lost.appRunner ? 'pending_certificate_dns_validation' : 'active';
}

/** The domains as the emergency command queries them. */
export function formatDomains(account: Account, { host }: Migration): string {
  const status = getDomainStatus(account);
  return status ? `${host}=${status}` : '';
}

/** The share of the custom domain's requests. Without one, clients choose a host. */
export function getShares(account: Account, { domain, host }: Migration) {
  const records = domain ? listRecords(account, host) : [];
  const weights = records.map((record) => record['weighted_routing_policy']?.[0].weight ?? 1);
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const shares = { appRunner: domain ? 0 : 1, ecs: 0 };
  for (const [index, record] of records.entries()) {
    const side = record['records'][0] === domain?.record.value ? 'appRunner' : 'ecs';
    // Route 53 answers equally often if all weights are 0.
    shares[side] += total === 0 ? 1 / records.length : weights[index] / total;
  }
  return shares;
}

/** The sides on which a task or instance has background work on. */
export function listWorkers(account: Account, migration: Migration): Side[] {
  const { work } = migration;
  if (!work) return [];
  const { objects, draining } = account;
  const isOn = (arn: string) =>
    JSON.parse(objects[arn]?.['container_definitions'])[0].environment.some(
      ({ name, value }: Values) => name === work.variable && value === work.on,
    );
  const current = countTasks(account) > 0 ? [objects[ADDRESSES.service]?.['task_definition']] : [];
  const variables = getImageConfiguration(account, migration)['runtime_environment_variables'];
  return SIDES.filter((side) =>
    side === 'ecs' ? [...current, ...draining].some(isOn) : variables[work.variable] === work.on,
  );
}
