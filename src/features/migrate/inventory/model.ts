/** What `migrate inventory` reads from an account. Members in PascalCase are API responses. */

import type { JsonObject } from '../../../base/common/index.ts';
import type { Aws } from '../../../base/sdk/index.ts';
import type { ErrorRate } from '../rebuild/error-rate.ts';
import type { Blocker } from '../report.ts';
import type { VpcNetwork } from './vpc.ts';

export interface Location {
  readonly partition: string;
  readonly account: string;
  readonly region: string;
}

/** A simple record with one value. Names are lowercase and have no trailing dot. */
export interface DnsRecord {
  readonly name: string;
  readonly type: string;
  /** Exactly as Route 53 returns it. */
  readonly value: string;
  readonly ttl: number;
}

export interface Zone {
  /** Without the `/hostedzone/` prefix. */
  readonly id: string;
  readonly name: string;
}

export interface CustomDomain {
  readonly name: string;
  readonly hasWwwSubdomain: boolean;
  /** Absent if the zone rules fail, in which case the service has a blocker. */
  readonly zone?: Zone;
  /** The live CNAME to the service's DNS target. */
  readonly record?: DnsRecord;
  /** The live records that renew App Runner's certificate. */
  readonly validationRecords: readonly DnsRecord[];
}

export interface AppRunnerService {
  readonly Service: Aws.AppRunnerService;
  readonly VpcConnector?: Aws.VpcConnector;
  readonly VpcIngressConnections: readonly Aws.VpcIngressConnection[];
  readonly AutoScalingConfiguration?: JsonObject;
  readonly WebACL?: { readonly ARN: string };
  readonly DNSTarget: string;
  readonly domains: readonly CustomDomain[];
  /** The tags of the service, its connector and its ingress connections, by ARN. */
  readonly tags: { readonly [arn: string]: { readonly [key: string]: string } };
  /** The Copilot workload. Absent for a standalone service. */
  readonly workload?: string;
  /** Of the application log group. Absent if there is no such group. */
  readonly logRetentionDays?: number | 'forever';
  /** What prevents its adoption, including failed reads. */
  readonly blockers: readonly Blocker[];
}

export interface StackResource {
  readonly logicalId: string;
  readonly type: string;
  readonly physicalId: string;
  /** The declared properties, with the functions resolved that the stack's values determine. */
  readonly properties: JsonObject;
  /** Of an Elastic IP address, whose physical ID is the address. From DescribeNatGateways. */
  readonly allocationId?: string;
  readonly supplied?: SuppliedImport;
}

/** What the operator imports for a resource that the import table does not resolve. */
export interface SuppliedImport {
  /** The value of `--imports`. */
  readonly file: string;
  /** Empty if the resource is to remain without an owner. */
  readonly imports: readonly { readonly type: string; readonly id: string }[];
}

export interface InventoryStack {
  readonly name: string;
  readonly id: string;
  readonly kind: 'app' | 'environment' | 'workload' | 'addons';
  readonly status: string;
  /** The name of the parent of a nested stack. */
  readonly parent?: string;
  readonly workload?: string;
  readonly resources: readonly StackResource[];
}

/** An Application Load Balancer of the environment that a generated root owns. */
export interface SharedLoadBalancer {
  readonly arn: string;
  readonly dnsName: string;
  readonly securityGroups: readonly string[];
  readonly idleTimeoutSeconds: number;
  readonly webAcl?: string;
  /** The listener on port 443. */
  readonly listenerArn?: string;
  readonly rules: readonly { readonly priority: number; readonly hosts: readonly string[] }[];
  /** Its address in the adopted root. */
  readonly address: string;
}

/** A file of the adopted root with what a rebuild needs of the shared load balancer. */
export interface LoadBalancerClaim {
  readonly file: string;
  readonly idleTimeoutSeconds?: number;
  readonly priority?: number;
}

/** What only `inventory --mode rebuild` reads. */
export interface RebuildFacts {
  readonly handoff: Handoff;
  /** The image for ECS, pinned to the `linux/amd64` digest. Absent if the identifier is a tag. */
  readonly image?: string;
  /** If the identifier is a tag, the digest that it has now. That image may not be running. */
  readonly taggedImage?: string;
  /** The names of the application's stacks that remain. */
  readonly keptStacks?: readonly string[];
  readonly instanceRole?: {
    readonly arn: string;
    readonly trustPolicy: JsonObject;
    /** The ARN of its permissions boundary. */
    readonly boundary?: string;
    /** Absent from an inventory of 0.9.0 or earlier. Before 0.9.0, the boundary was not read. */
    readonly hasNoBoundary?: true;
    /** The inline and attached policy documents. */
    readonly policies: readonly JsonObject[];
  };
  /** The customer managed keys of the secrets. Absent if any is unknown. */
  readonly secretKeys?: readonly string[];
  readonly vpcHasIpv6: boolean;
  /** The groups of the VPC. */
  readonly SecurityGroups: readonly Aws.SecurityGroup[];
  /** The public zones of the account, from which a new host name takes its zone. */
  readonly zones: readonly Zone[];
  readonly sharedLoadBalancer?: SharedLoadBalancer;
  readonly claims?: readonly LoadBalancerClaim[];
  /** Absent if it could not be read, which is not a gap. The same holds for `errorRate`. */
  readonly network?: VpcNetwork;
  readonly errorRate?: ErrorRate;
  /** The most active instances in the day before the inventory. Absent if that is unknown. */
  readonly peakInstances?: number;
}

/** What the rebuild reuses of a Copilot environment. */
export interface EnvironmentResources {
  readonly vpcId?: string;
  readonly cluster?: string;
  readonly publicSubnets: readonly string[];
  readonly loadBalancerArn?: string;
}

export interface HandoffService {
  readonly arn: string;
  /** As the Terraform state has it. Absent if the handoff does not record it. */
  readonly imageIdentifier?: string;
  readonly securityGroup?: string;
}

/** The proof that Copilot is gone, which `verify-handoff` writes. */
export interface Handoff extends Location {
  readonly kind: 'handoff';
  readonly checkedAt: string;
  readonly app: string;
  readonly env: string;
  /** The service for which the adoption was requested, to which the image and the group belong. */
  readonly serviceArn: string;
  readonly imageIdentifier: string;
  readonly planHash: string;
  readonly stacks: readonly string[];
  readonly environment: EnvironmentResources;
  readonly serviceSecurityGroup?: string;
  /** Every adopted service that still exists. Read it with `listHandoffServices`. */
  readonly services?: readonly HandoffService[];
  /** The adopted root, relative to the directory in which the commands run. */
  readonly root: string;
  readonly lineage?: string;
  /** The address of each resource in the adopted root, by import ID. */
  readonly addresses: { readonly [importId: string]: string };
}

export interface Inventory extends Location {
  readonly kind: 'inventory';
  readonly capturedAt: string;
  /** Absent for a standalone service. */
  readonly copilot?: { readonly app: string; readonly env: string };
  /** The requested service, then the other App Runner services of its Copilot environment. */
  readonly services: readonly [AppRunnerService, ...AppRunnerService[]];
  /** The stacks of the Copilot environment and application. Empty after the handoff. */
  readonly stacks: readonly InventoryStack[];
  /** The DescribeCertificate results that cover a custom domain. */
  readonly Certificates: readonly Aws.CertificateDetail[];
  /** The public hosted zones, if an adopted service will need a new host. A failed read is not a gap. */
  readonly zones?: readonly Zone[];
  readonly rebuild?: RebuildFacts;
  /** Reads that failed. Any of them blocks generation. */
  readonly gaps: readonly string[];
}

/** A Copilot environment without App Runner, which can be adopted but has nothing to rebuild. */
interface EnvironmentInventory extends Omit<Inventory, 'kind' | 'services'> {
  readonly kind: 'environment-inventory';
  readonly copilot: NonNullable<Inventory['copilot']>;
  readonly services: readonly [];
  readonly rebuild?: never;
}

export type AnyInventory = Inventory | EnvironmentInventory;
