import type { EpochMs } from '../../../base/common/index.ts';
import type { EndpointKind, ResourceReference } from '../../../base/events/index.ts';
import type { NetworkLocation } from '../../ec2/index.ts';

/** A hostname that a resource of the deployment answers at. */
export interface Endpoint {
  readonly kind: EndpointKind;
  readonly resource: ResourceReference;
  readonly host: string;
  /** The ports that clients use, with the default first. Empty if unknown. */
  readonly ports: readonly number[];
  /** The port that security groups see, if a proxy translates it. */
  readonly targetPort?: number;
  /** Null if the subnets or security groups are unknown. */
  readonly location: NetworkLocation | null;
  /** Whether it may have a public address, which clients in other VPCs use. */
  readonly isPublic?: boolean;
  /** Set while a resource that the endpoint needs is still being created. */
  readonly waitsFor?: ResourceReference;
  /** The ID of the namespace, if only Service Connect clients resolve the name. */
  readonly namespace?: string;
  /** When the Service Connect endpoint was added to its namespace. */
  readonly sinceMs?: EpochMs;
  /** The only VPC in which a Cloud Map name resolves, if a stack created it. */
  readonly vpc?: string;
}
