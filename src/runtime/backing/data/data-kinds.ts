// Says which resources hold data on this machine, and which of them can read each other's volumes.

import type { ResourceStore } from '../../../aws/resources/index.ts';
import {
  isServerType,
  SERVER_NAMES,
  SERVERS,
  type ServerName,
} from '../../../base/common/index.ts';
import type { ResourceReference } from '../../../base/events/index.ts';
import type { DataVolume } from '../../containers/index.ts';
import { describeServer } from './servers.ts';

/** A resource can use a volume only if both are of the same kind. */
export type DataKind = ServerName | 'bucket' | 'table' | 'file system' | 'user pool';

/** The resources whose data the AWS emulator holds. */
export const STORE_KINDS: ReadonlyMap<string, 'bucket' | 'table'> = new Map([
  ['AWS::S3::Bucket', 'bucket'],
  ['AWS::DynamoDB::Table', 'table'],
  ['AWS::DynamoDB::GlobalTable', 'table'],
]);

const KINDS_BY_TYPE: ReadonlyMap<string, DataKind> = new Map<string, DataKind>([
  ...STORE_KINDS,
  ['AWS::EFS::FileSystem', 'file system'],
  ['AWS::Cognito::UserPool', 'user pool'],
]);

/** Returns undefined for a resource without data of its own, such as a subnet group or a replica. */
export function findDataKind(
  store: ResourceStore,
  resource: ResourceReference,
): DataKind | undefined {
  if (!isServerType(resource.type)) return KINDS_BY_TYPE.get(resource.type);
  const server = describeServer(store, resource);
  if (typeof server === 'string') return undefined;
  const isOwner = server.resource.type === resource.type && server.resource.id === resource.id;
  return isOwner ? server.engine : undefined;
}

/** Whether a resource can use the data of a volume. */
export function canReceive(
  store: ResourceStore,
  resource: ResourceReference,
  { image, resource: former }: DataVolume,
): boolean {
  const kind = findDataKind(store, resource);
  if (kind === undefined) return false;
  if (image !== undefined)
    return kind === SERVER_NAMES.find((name) => image.startsWith(`${SERVERS[name].repository}:`));
  // The volume of a server that never started has no engine.
  return kind === KINDS_BY_TYPE.get(former.type) || resource.type === former.type;
}

/** Release 0.10.0 could give a database's volume to a resource such as a subnet group. */
export function isStranded({ image, resource }: DataVolume): boolean {
  return image !== undefined && !isServerType(resource.type);
}
