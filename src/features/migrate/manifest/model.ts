/** The documents that bind the steps of a migration to each other. */

import type { JsonObject, JsonValue } from '../../../base/common/index.ts';
import type { Aws } from '../../../base/sdk/index.ts';
import type {
  DnsRecord,
  EnvironmentResources,
  Location,
  SharedLoadBalancer,
  Zone,
} from '../inventory/model.ts';
import type { VpcNetwork } from '../inventory/vpc.ts';
import type { SwitchedWork } from '../translate/decision-values.ts';
import type { Input, TranslatedService } from '../translate/model.ts';

/** What a plan must do to one address. */
export interface ExpectedChange {
  readonly address: string;
  readonly action: 'create' | 'update' | 'replace' | 'import' | 'forget' | 'delete' | 'no-op';
  readonly importId?: string;
  /** The values before an update, by dotted attribute path. */
  readonly before?: { readonly [path: string]: JsonValue };
  /** The gated values, by dotted attribute path. An update may change no other attribute. */
  readonly after?: { readonly [path: string]: JsonValue };
  /** Whether the address may be absent from the plan. */
  readonly isOptional?: boolean;
  /** Whether a no-op that already has the `after` values is accepted. */
  readonly mayBeApplied?: boolean;
  /** The attributes that an update may set to any value, because a checked file determines them. */
  readonly derived?: readonly string[];
}

export type WeightPair = readonly [appRunner: number, ecs: number];

export interface WeightStep {
  /** The live pairs from which the step may start. */
  readonly from: readonly WeightPair[];
  readonly to: WeightPair;
}

/** What `migrate check` accepts in one phase. */
export interface Gate {
  readonly changes: readonly ExpectedChange[];
  /** The only other addresses that may be no-ops. If absent, any address may be one. */
  readonly bystanders?: readonly string[];
  /** What the check reads from the account. */
  readonly live?: 'certificate' | 'load-balancer' | 'weights' | 'revision' | 'app-runner';
  readonly weights?: WeightStep;
  /** The only addresses that the plan must cover. `scopeGate` sets it, and it is never stored. */
  readonly targets?: readonly string[];
}

/** The gates by the result of `toPhaseId`. */
export type Gates = { readonly [phaseId: string]: Gate };

/** The SHA-256 digest of each generated file, by its path relative to the manifest. */
type FileDigests = { readonly [path: string]: string };

export interface AdoptionManifest extends Location {
  readonly kind: 'adoption';
  readonly app: string;
  /** Empty if the application's own stacks are handed off. */
  readonly env: string;
  /** The name of the application's StackSet. Set only if its stacks are handed off. */
  readonly stackSet?: string;
  /** The requested service first. */
  readonly services: readonly {
    readonly arn: string;
    readonly address: string;
    /** The addresses of the association and the CNAME of each custom domain. */
    readonly domainAddresses: readonly string[];
    readonly securityGroup?: string;
    /** Why it cannot be rebuilt on ECS. */
    readonly obstacles?: readonly string[];
  }[];
  readonly imports: readonly {
    readonly address: string;
    readonly id: string;
    /** The operator chose the type and the ID. */
    readonly isSupplied?: boolean;
  }[];
  /** The stacks to delete, in order. */
  readonly handoffStacks: readonly string[];
  /** Their IDs, with which CloudFormation still describes them after the deletion. */
  readonly stackIds?: readonly string[];
  /** The reasons for which each other stack stays. */
  readonly keptStacks: { readonly [name: string]: readonly string[] };
  readonly environment: EnvironmentResources;
  /** Absent if the runbook is from a release that did not protect the imported data. */
  readonly hasProtectStep?: boolean;
  readonly files: FileDigests;
}

type Literal<T> = T extends Input
  ? never
  : T extends object
    ? { readonly [Key in keyof T]: Literal<T[Key]> }
    : T;

/** The facts and decisions of a rebuild. A stage or an amendment changes decisions, and a carry-over the container. */
export interface Migration extends Location {
  readonly generatedAt: string;
  /** The adopted root, relative to the directory in which the commands run. */
  readonly adoptedRoot: string;
  readonly lineage?: string;
  /** Distinguishes what the rebuild adds to the adopted root. Absent for that root's first service. */
  readonly scope?: string;
  readonly appRunner: {
    readonly arn: string;
    readonly name: string;
    readonly id: string;
    readonly address: string;
    /** The response of DescribeService. */
    readonly Service: Aws.AppRunnerService;
  };
  /** The ECS service. Its certificate is empty, because the migration requests one. */
  readonly service: Literal<TranslatedService> & { readonly cluster: string };
  /** The only container of the `off` revision, as RegisterTaskDefinition takes it. */
  readonly containerDefinition: JsonObject;
  /** For every resource of the rebuild root. They are fixed once the rebuild has begun. */
  readonly tags?: { readonly [key: string]: string };
  /** The ARN of the execution role's permissions boundary. */
  readonly boundary?: string;
  /** The names of the new resources, by which the verification finds them. */
  readonly names: {
    readonly service: string;
    readonly family: string;
    readonly loadBalancer: string;
    readonly targetGroup: string;
    readonly logGroup: string;
    readonly executionRole: string;
    readonly taskSecurityGroup: string;
    readonly loadBalancerSecurityGroup: string;
    readonly loadBalancerAlarm: string;
    readonly appRunnerAlarm: string;
    /** Set by an amendment, because a new name would replace the policy. */
    readonly scalingPolicy?: string;
  };
  readonly host: string;
  /** Absent if `host` is a new name whose DNS is outside Route 53. */
  readonly zone?: Zone;
  /** Absent if `host` is a new name. */
  readonly domain?: {
    /** The simple CNAME to App Runner, with its TTL before `prepare`. */
    readonly record: DnsRecord;
    readonly address: string;
    readonly cutover: 'weighted' | 'switch';
    /** App Runner's validation records, which the adopted root owns. */
    readonly validationRecords: readonly DnsRecord[];
  };
  /** The names of the other validation records for the host that the adopted root owns. */
  readonly adoptedValidationNames?: readonly string[];
  /** What to do with a matching validation record that neither root owns. */
  readonly unownedValidationRecord?: 'import' | 'reference';
  /** How the operator confirmed that nothing else owns that record. */
  readonly validationRecordProvenance?: string;
  readonly instanceRole?: {
    readonly arn: string;
    readonly address: string;
    readonly trustBefore: JsonObject;
    readonly trustAfter: JsonObject;
    /** Pairs that the role's policies allow, to confirm that it still allows them. */
    readonly grants: readonly { readonly action: string; readonly resource: string }[];
  };
  readonly work?: SwitchedWork;
  /** The CIDR blocks that may reach a dedicated load balancer. */
  readonly ingressSources: readonly string[];
  /** A request without side effects, and the status that it returns. */
  readonly probe: { readonly path: string; readonly status: number };
  readonly shared?: SharedLoadBalancer & {
    readonly listenerArn: string;
    readonly priority: number;
    /** Whether `prepare` records the idle timeout and the priority in files of their own. */
    readonly hasClaims?: boolean;
  };
  /** The 5xx responses per minute that each alarm tolerates, if not the default. */
  readonly alarmThreshold?: number;
  /** The load in the inventory, if it was known. */
  readonly peakInstances?: number;
  /** The most tasks or instances that a gate may require for all traffic. */
  readonly acceptedSize?: number;
  /** As it was when the decisions were last checked. */
  readonly network?: VpcNetwork;
  readonly amendment?: Amendment;
  /** Present once a change of App Runner has replaced the container. */
  readonly carryOver?: {
    /** Whether the staged revisions are still those from before the change. */
    readonly isPending: boolean;
    /** Whether the rebuild root has the revision with background work on. */
    readonly hasOnRevision: boolean;
  };
}

/** The latest change of decisions after their resources were created. */
export interface Amendment {
  /** The keys of the changed decisions, including those of earlier amendments that were not applied. */
  readonly decisions: readonly string[];
  /** Whether the `start` phase had been applied. */
  readonly isStarted: boolean;
  /** Whether background work or deployments had moved, so that `ready` no longer applies. */
  readonly isPastReady?: boolean;
  /** The ID of the tasks' own security group. */
  readonly taskGroup: string;
  /** Identifies the load balancer and the target group in a scaling policy. */
  readonly resourceLabel: string;
}

interface Binding {
  readonly account: string;
  readonly region: string;
  /** The `migrationHash` of the manifest. */
  readonly manifestHash: string;
  readonly checkedAt: string;
}

interface Revision {
  readonly arn: string;
  readonly family: string;
  readonly revision: number;
}

/** Values that AWS computes. `verify-cutover` writes each to `evidence/<kind>.json`. */
export interface EvidenceValues {
  readonly 'cert-requested': {
    readonly arn: string;
    readonly createdAt: string;
    /** With the TTL of the live record, if there is one. */
    readonly record: DnsRecord;
    /**
     * `owned`: the adopted root has the record. `unowned`: it exists, and neither root has it.
     * `external`: the operator has created it at another DNS provider.
     */
    readonly outcome: 'absent' | 'owned' | 'unowned' | 'external';
  };
  readonly 'alb-created': {
    readonly arn: string;
    readonly dnsName: string;
    readonly hostedZoneId: string;
    /** The ARN of the `off` revision. */
    readonly taskDefinition: string;
  };
  readonly 'taskdef-on': Revision;
  readonly 'live-revision': Revision & {
    readonly serviceArn: string;
    readonly image: string;
    /** The `taskDefinition` of DescribeTaskDefinition. */
    readonly definition: JsonObject;
  };
  readonly 'taskdef-off': Revision & {
    /** The ARN of the live revision that the twin copies. */
    readonly source: string;
  };
}

export type EvidenceKind = keyof EvidenceValues;

export type Evidence<Kind extends EvidenceKind = EvidenceKind> = Kind extends EvidenceKind
  ? Binding & { readonly kind: Kind } & EvidenceValues[Kind]
  : never;

/** The evidence that `generate --stage` has accepted. */
export type Staged = Partial<EvidenceValues>;

export interface RebuildManifest {
  readonly kind: 'rebuild';
  /** The digest of `migration` as first generated, to which evidence is bound. */
  readonly migrationHash: string;
  readonly migration: Migration;
  readonly staged: Staged;
  /** The phases whose values are known so far. */
  readonly gates: Gates;
  readonly files: FileDigests;
}
