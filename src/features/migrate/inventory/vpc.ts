import type { JsonObject } from '../../../base/common/index.ts';

/** What determines where tasks and a load balancer can run in a VPC. */
export interface VpcNetwork {
  readonly vpc: string;
  /** Includes the subnets that another account shares, which `resources` omits. */
  readonly subnets: readonly string[];
  /** The IDs of the security groups, by name. */
  readonly groupIds: { readonly [name: string]: string };
  /** Subnets, routes, NAT gateways, endpoints and their groups, by CloudFormation type and ID. */
  readonly resources: { readonly [type: string]: { readonly [id: string]: JsonObject } };
  /** The gateways that routes name, but that are not available. Those routes are omitted. */
  readonly unusableGateways: readonly string[];
}
