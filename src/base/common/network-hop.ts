/** One step on the way from a client to its destination. */
export interface NetworkHop {
  readonly kind:
    | 'task'
    | 'instance'
    | 'load-balancer'
    | 'subnet'
    | 'route-table'
    | 'network-acl'
    | 'gateway'
    | 'vpc-endpoint'
    | 'dns'
    | 'security-group'
    | 'destination';
  /** The resources, or the name of an AWS service. Empty if unknown. */
  readonly names: readonly string[];
  /** Why traffic stops here. A hop without it was not necessarily checked. */
  readonly problem?: string;
}
