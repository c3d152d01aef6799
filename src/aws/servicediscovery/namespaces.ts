import { extractName, type JsonObject } from '../../base/common/index.ts';
import {
  listResourcesOfType,
  markMissing,
  type ResourceStore,
  wasDeleted,
} from '../resources/index.ts';

const NAMESPACE_TYPES: readonly string[] = [
  'AWS::ServiceDiscovery::HttpNamespace',
  'AWS::ServiceDiscovery::PrivateDnsNamespace',
  'AWS::ServiceDiscovery::PublicDnsNamespace',
];

const ANY_NAMESPACE = 'AWS::ServiceDiscovery::Namespace';

export interface DiscoveryState {
  /** IDs of namespaces that are still being created and cannot be looked up yet. */
  readonly making: { [namespaceId: string]: true };
}

export function createDiscoveryState(): DiscoveryState {
  return { making: {} };
}

/** A namespace `outside` the stacks is assumed to exist (decisions.md#assumptions). */
type NamespaceStatus = 'there' | 'in-the-making' | 'deleted' | 'outside';

export function getNamespaceStatus(
  { making }: DiscoveryState,
  store: ResourceStore,
  nameOrArn: string,
): NamespaceStatus {
  const { id, isInStack } = lookUpNamespace(store, nameOrArn);
  if (!isInStack)
    return wasDeleted(store, ANY_NAMESPACE, (key) => key === id) ? 'deleted' : 'outside';
  return making[id] === undefined ? 'there' : 'in-the-making';
}

/** Ends the assumption that a namespace with this ID or name exists outside the stacks. */
export function markNamespaceDeleted(store: ResourceStore, { Id, Name }: JsonObject): void {
  for (const key of [Id, Name]) markMissing(store, ANY_NAMESPACE, String(key));
}

export interface Namespace {
  readonly id: string; // the given name, if the namespace is external
  readonly name: string;
  readonly arn: string;
  readonly isInStack: boolean;
}

/** Accepts a name, ID or ARN. */
export function lookUpNamespace(store: ResourceStore, nameOrArn: string): Namespace {
  const resourceId = extractName(nameOrArn);
  for (const type of NAMESPACE_TYPES) {
    const found = listResourcesOfType(store, type).find(
      ([id, { Name }]) => id === resourceId || Name === nameOrArn,
    );
    if (found === undefined) continue;
    const [id, { Name, Arn }] = found;
    return { id, name: String(Name), arn: String(Arn), isInStack: true };
  }
  return { id: resourceId, name: resourceId, arn: nameOrArn, isInStack: false };
}
