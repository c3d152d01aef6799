/** The App Runner service to translate, in the shape of the App Runner API. */
import type { Blocker } from '../report.ts';
import type { SourceStack } from './source-stack.ts';

/** A value of a template that exists only once the stack is deployed. */
export interface DeferredValue {
  /** The resources, exports or parameters that determine it. */
  readonly dependsOn: string;
  /** Literal text that follows the unknown part, such as the JSON key of a secret. */
  readonly suffix?: string;
}

export type SourceValue = string | DeferredValue;

export type Tag = { readonly Key: string; readonly Value: string };

interface ContainerSettings {
  readonly Port?: number;
  readonly StartCommand?: SourceValue;
  readonly RuntimeEnvironmentVariables?: { readonly [name: string]: SourceValue };
  readonly RuntimeEnvironmentSecrets?: { readonly [name: string]: SourceValue };
}

/** The fields of DescribeService that affect the translation. Absent ones have the API's defaults. */
export interface SourceService {
  readonly ServiceName: string;
  readonly ServiceArn?: string;
  readonly ServiceUrl?: string;
  readonly SourceConfiguration: {
    readonly AutoDeploymentsEnabled?: boolean;
    readonly CodeRepository?: {
      readonly CodeConfiguration?: {
        readonly ConfigurationSource?: string;
        readonly CodeConfigurationValues?: ContainerSettings;
      };
    };
    readonly ImageRepository?: {
      readonly ImageIdentifier: SourceValue;
      readonly ImageRepositoryType: 'ECR' | 'ECR_PUBLIC';
      readonly ImageConfiguration?: ContainerSettings;
    };
  };
  readonly InstanceConfiguration?: {
    readonly Cpu?: string;
    readonly Memory?: string;
    readonly InstanceRoleArn?: SourceValue;
  };
  readonly EncryptionConfiguration?: { readonly KmsKey?: SourceValue };
  readonly HealthCheckConfiguration?: {
    readonly Protocol?: 'TCP' | 'HTTP';
    readonly Path?: string;
    readonly Interval?: number;
    readonly Timeout?: number;
    readonly HealthyThreshold?: number;
    readonly UnhealthyThreshold?: number;
  };
  readonly AutoScalingConfigurationSummary?: { readonly AutoScalingConfigurationArn?: SourceValue };
  readonly NetworkConfiguration?: {
    readonly EgressConfiguration?: {
      readonly EgressType?: 'DEFAULT' | 'VPC';
      readonly VpcConnectorArn?: SourceValue;
    };
    readonly IngressConfiguration?: { readonly IsPubliclyAccessible?: boolean };
    readonly IpAddressType?: 'IPV4' | 'DUAL_STACK';
  };
  readonly ObservabilityConfiguration?: { readonly ObservabilityEnabled?: boolean };
}

/** A service and the results of related reads. A part that was not read is undefined. */
export interface Source {
  readonly Service: SourceService;
  readonly VpcConnector?: {
    readonly Subnets: readonly SourceValue[];
    readonly SecurityGroups?: readonly SourceValue[];
  };
  readonly AutoScalingConfiguration?: {
    readonly MinSize?: number;
    readonly MaxSize?: number;
    readonly MaxConcurrency?: number;
  };
  readonly CustomDomains?: readonly {
    readonly DomainName: string;
    readonly EnableWWWSubdomain?: boolean;
  }[];
  readonly WebACL?: { readonly ARN: SourceValue };
  readonly Tags?: readonly { readonly Key: string; readonly Value?: string }[];
  /** The access role or the instance role. */
  readonly Role?: { readonly PermissionsBoundary?: { readonly PermissionsBoundaryArn?: string } };
  /** Set for an inventory that does not say whether the role has a permissions boundary. */
  readonly mayLackBoundary?: boolean;
  /** The connector's security group that belongs to this service alone. Tasks always join it. */
  readonly serviceSecurityGroup?: string;
  /** The decisions that an inventory answers. */
  readonly known?: { readonly web_acl: 'none'; readonly log_retention_days?: number | 'forever' };
  /** The name that the service gets without `--stack-name`. */
  readonly defaultName?: string;
  /** Set if the source is a template. */
  readonly stack?: SourceStack;
  /** Whether the tasks can leave the subnets of the connector. The gates of a rebuild verify only those. */
  readonly canChangeSubnets?: boolean;
  /** Problems that reading found. */
  readonly blockers: readonly Blocker[];
}

/** Returns the name by which decisions and reports refer to a value. */
export function getLabel(value: SourceValue): string {
  return typeof value === 'string' ? value : value.dependsOn;
}

export function getImageConfiguration({ Service }: Source) {
  return Service.SourceConfiguration.ImageRepository?.ImageConfiguration ?? {};
}

/** Returns the health check with App Runner's defaults applied. */
export function getHealthCheck({ Service }: Source) {
  const defaults = { Interval: 5, Timeout: 2, HealthyThreshold: 1, UnhealthyThreshold: 5 };
  return { Protocol: 'TCP', Path: '/', ...defaults, ...Service.HealthCheckConfiguration };
}

export function usesConnector({ Service }: Source): boolean {
  return Service.NetworkConfiguration?.EgressConfiguration?.EgressType === 'VPC';
}

/** A connector without security groups uses the default group of its VPC. */
export function listConnectorGroups({ VpcConnector }: Source): readonly SourceValue[] {
  if (VpcConnector === undefined) return [];
  const { SecurityGroups = [] } = VpcConnector;
  return SecurityGroups.length > 0 ? SecurityGroups : [{ dependsOn: 'default' }];
}

/** Lists the names of the connector's security groups that need a decision. */
export function listSharedGroups(source: Source): readonly string[] {
  const labels = new Set(listConnectorGroups(source).map(getLabel));
  return [...labels].filter((label) => label !== source.serviceSecurityGroup);
}

/** Returns the ARN of the permissions boundary for the new execution role. */
export function getBoundary({ Role, stack }: Source): string | undefined {
  return Role?.PermissionsBoundary?.PermissionsBoundaryArn ?? stack?.boundary;
}

export function isTraced({ Service }: Source): boolean {
  return Service.ObservabilityConfiguration?.ObservabilityEnabled === true;
}

export function isDualStack({ Service }: Source): boolean {
  return Service.NetworkConfiguration?.IpAddressType === 'DUAL_STACK';
}
