import type { NetworkHop, Path } from '../common/index.ts';

export type EndpointKind = 'database' | 'cache' | 'load-balancer' | 'service';

/** A resource in the account, by type and physical ID. */
export interface ResourceReference {
  readonly type: string;
  readonly id: string;
}

/** A security group rule that a connection needs. */
export interface MissingRule {
  readonly direction: 'in' | 'out';
  /** The security group that lacks the rule. */
  readonly group: string;
  readonly port: number;
  /** A security group of the other side. Null if it has none. */
  readonly peerGroup: string | null;
  /** The CIDR blocks of the other side's subnets. Empty unless all are known. */
  readonly peerBlocks: readonly string[];
}

interface BlockedHops {
  /** The hops between the container and the endpoint. Absent in records of earlier releases. */
  readonly hops?: readonly NetworkHop[];
}

/** Why a container cannot use an endpoint. */
export type ConnectionProblem =
  | (BlockedHops & {
      readonly type: 'rules';
      readonly rules: readonly [MissingRule, ...MissingRule[]];
    })
  /** A route or network ACL. `text` is a clause with physical IDs. */
  | (BlockedHops & {
      readonly type: 'network';
      readonly text: string;
      readonly at: ResourceReference | null;
    })
  /** The endpoint accepts other ports. `path` is the variable that holds only the port. */
  | { readonly type: 'port'; readonly ports: readonly number[]; readonly path: Path | null }
  /** The name is a Service Connect alias, and the client does not use Service Connect. */
  | { readonly type: 'service-connect' }
  /** The Service Connect endpoint was added after the client's deployment began. */
  | { readonly type: 'late-endpoint' }
  /** The name is in a private DNS namespace of another VPC. */
  | { readonly type: 'private-dns'; readonly vpc: string }
  /** The endpoint is private, and the client is an App Runner service without a VPC connector. */
  | { readonly type: 'outside-vpc' }
  | { readonly type: 'creating'; readonly resource: ResourceReference };

/** An endpoint that a container is configured with but cannot use. Never contains a secret. */
export interface BlockedConnection {
  readonly container: string;
  /** Null if the endpoint is in the command. */
  readonly variable: string | null;
  /** Set instead if the container reads the address itself, such as `parameter /db/host`. */
  readonly storedIn?: string;
  readonly definition: string; // The ARN of the task definition.
  /** The variable or command in the task definition, in CloudFormation's spelling. */
  readonly path: Path;
  readonly kind: EndpointKind;
  readonly resource: ResourceReference;
  readonly host: string;
  readonly port: number;
  readonly problem: ConnectionProblem;
}

/** A host name that a container is configured with and that resolves nowhere on AWS. */
export interface UnknownHost {
  readonly container: string;
  /** Null if the name is in the command. */
  readonly variable: string | null;
  readonly host: string;
}

/** The names that matter to the diagnosis of a service whose containers fail. */
export interface HostNames {
  /** The Service Connect and Cloud Map names of all services. */
  readonly known: readonly string[];
  readonly unknown: readonly UnknownHost[];
}
