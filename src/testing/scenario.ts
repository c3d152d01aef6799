/** The scenario file format as types. A test compares them with `data/scenario.schema.json`. */

/** For example, `90s` or `1h30m`. */
type Duration = string | 0;
type Scalar = string | number | boolean;
type ByName<Value> = { readonly [name: string]: Value };
type PullResult = 'ok' | 'not-found' | 'denied' | 'timeout';
type Response = 'success' | 'failed' | 'never';
type ExternalType =
  | 'AWS::CertificateManager::Certificate'
  | `AWS::EC2::${'NatGateway' | 'Route' | 'RouteTable' | 'SecurityGroup' | 'VPCEndpoint'}`
  | `AWS::EC2::${'Subnet' | 'SubnetRouteTableAssociation'}`
  | 'AWS::EC2::SecurityGroupVpcAssociation'
  | 'AWS::ECR::PullThroughCacheRule'
  | 'AWS::ECR::RegistryPolicy'
  | 'AWS::ECR::Repository'
  | `AWS::ElasticLoadBalancingV2::${'Listener' | 'ListenerRule' | 'LoadBalancer' | 'TargetGroup'}`
  | `AWS::IAM::${'ManagedPolicy' | 'Role'}`
  | 'AWS::KMS::Key'
  | `AWS::RDS::${'DBCluster' | 'DBInstance'}`
  | 'AWS::SecretsManager::ResourcePolicy';
type MissingKind =
  | 'certificates'
  | 'clusters'
  | 'exports'
  | 'images'
  | 'hosted_zones'
  | 'listener_rules'
  | 'listeners'
  | 'load_balancers'
  | 'log_groups'
  | 'policies'
  | 'roles'
  | 'secrets'
  | 'security_groups'
  | 'ssm'
  | 'stacks'
  | 'subnets'
  | 'target_groups';

export type ParameterValues = ByName<Scalar | readonly Scalar[]>;

/** Describes images and the account, with the keys of `docs/reference/scenario.md`. */
export interface Scenario {
  /** The 12-digit AWS account ID. */
  readonly account?: string;
  /** The AWS Region. */
  readonly region?: string;
  /** Template parameter values. */
  readonly parameters?: ParameterValues;
  /** Image behavior by image reference or `*` pattern. */
  readonly images?: ByName<ImageScenario>;
  /** What exists outside the template. */
  readonly world?: WorldScenario;
}

/** How the process of a container behaves. */
export interface ProcessScenario {
  /** When the process exits on its own, and its exit code. */
  readonly exits?: { readonly after?: Duration; readonly code: number };
  /** How long the process takes to exit after SIGTERM, and its exit code. */
  readonly stops?: { readonly after?: Duration; readonly code?: number };
  /** The log output, as a string or a list of lines. */
  readonly output?: string | readonly string[];
  /** The peak memory usage, such as `64MiB`. */
  readonly memory?: string;
  /** How long the process takes to reach its peak memory usage. */
  readonly memory_after?: Duration;
  /** The port that the process listens on, and the delay until it opens. */
  readonly listens?: { readonly port?: number; readonly after?: Duration };
  /** Required connections: variable names, or `database`, `cache`, `service` or `load-balancer`. */
  readonly needs?: readonly string[];
  /** HTTP status codes by request path. */
  readonly paths?: ByName<number>;
  /** The result of the container health check. */
  readonly healthcheck?: 'pass' | 'fail';
  /** The output of a failed container health check. */
  readonly healthcheck_output?: string;
}

/** How an image and its process behave. */
export interface ImageScenario extends ProcessScenario {
  /** The result of pulling the image, or one result per attempt. */
  readonly pull?: PullResult | readonly PullResult[];
  /** The platforms that the image supports, such as `linux/amd64`. */
  readonly platforms?: readonly string[];
  /** The complete list of executables in the image. */
  readonly executables?: readonly string[];
  /** Overrides by container command. */
  readonly commands?: ByName<ProcessScenario>;
  /** Overrides by container name or `Service/container`. */
  readonly containers?: ByName<ProcessScenario>;
}

/** What exists outside the template. Without a key, whatever the template refers to exists. */
export interface WorldScenario {
  /** Egress by subnet ID. */
  readonly subnets?: ByName<'public' | 'nat' | 'isolated'>;
  /** The Availability Zone and the number of free IP addresses of existing subnets, by ID. */
  readonly subnet_metadata?: {
    readonly [id: string]: { readonly zone?: string; readonly free_addresses?: number };
  };
  /** The DNS attributes of existing VPCs that use the Amazon resolver, by ID. Both default to true. */
  readonly vpc_dns?: ByName<{ readonly support?: boolean; readonly hostnames?: boolean }>;
  /** The CIDR block of the VPC. */
  readonly vpc_cidr?: string;
  /** The complete list of container instances. */
  readonly instances?: readonly {
    readonly cluster: string;
    readonly count?: number;
    readonly cpu?: number;
    readonly memory?: number;
    readonly group?: string;
    readonly registers?: string;
    readonly attributes?: ByName<string>;
    readonly volume_plugins?: readonly string[];
  }[];
  /** Existing clusters by name. */
  readonly clusters?: ByName<{
    readonly capacity_providers?: readonly string[];
    readonly default_strategy?: readonly {
      readonly provider: string;
      readonly weight?: number;
      readonly base?: number;
    }[];
  }>;
  /** The platforms in the registry, by image. */
  readonly image_platforms?: ByName<readonly string[]>;
  /** Running tasks that do not belong to a service. */
  readonly running_tasks?: readonly {
    readonly cluster: string;
    readonly task_definition: string;
    readonly count?: number;
    readonly started_by?: string;
  }[];
  /** The names of existing log groups. */
  readonly log_groups?: readonly string[];
  /** Secrets by name: a string, the keys of a JSON secret, or true if the content is unknown. */
  readonly secrets?: ByName<string | ByName<string> | true>;
  /** The ARN of the customer managed key and the staging labels of existing secrets, by name. */
  readonly secret_metadata?: ByName<{ readonly key?: string; readonly stages?: readonly string[] }>;
  /** SSM parameters by name. */
  readonly ssm?: ByName<
    | string
    | {
        readonly type?: 'String' | 'StringList' | 'SecureString';
        readonly value: string;
        readonly versions?: readonly string[] | ByName<string>;
        readonly key?: string;
      }
  >;
  /** The names of existing buckets. */
  readonly buckets?: readonly string[];
  /** The logical IDs of buckets and repositories that are not empty. */
  readonly not_empty?: readonly string[];
  /** Services whose service-linked role exists, such as `ecs`. */
  readonly service_linked_roles?: readonly string[];
  /** The importing stacks by export name. */
  readonly importers?: ByName<readonly string[]>;
  /** Responses by the logical ID of a function or topic. */
  readonly functions?: ByName<{
    readonly responds:
      | Response
      | { readonly Create?: Response; readonly Update?: Response; readonly Delete?: Response };
    readonly after?: Duration;
  }>;
  /** Responses to deployment pauses by the logical ID of a service. */
  readonly pauses?: ByName<{ readonly responds: Response; readonly after?: Duration }>;
  /** The number of signals received, by logical ID. */
  readonly signals?: ByName<number>;
  /** State changes over time, by alarm. */
  readonly alarms?: ByName<
    readonly {
      readonly during?: 'before' | 'create' | 'update';
      readonly after?: Duration;
      readonly state: 'OK' | 'ALARM' | 'INSUFFICIENT_DATA';
    }[]
  >;
  /** Creation times by logical ID. */
  readonly create_times?: ByName<Duration>;
  /** Local files by `s3://bucket/key` or nested template URL. */
  readonly artifacts?: ByName<string>;
  /** The values of exports from other stacks, by name. */
  readonly exports?: ByName<string>;
  /** The properties of network and IAM resources, by type and ID. */
  readonly resources?: { readonly [Type in ExternalType]?: ByName<ByName<unknown>> };
  /** What does not exist. With it, `instances`, `log_groups`, `secrets` and `ssm` are partial lists. */
  readonly missing?: { readonly [Kind in MissingKind]?: readonly string[] };
  /** What `--from-aws` did not check, with any IAM action to grant. It does not affect the verdict. */
  readonly unchecked?: readonly {
    readonly subject: string;
    readonly reason: string;
    readonly action?: string;
  }[];
  /** Names in use outside the stacks. */
  readonly taken?: {
    /** The exporting stack by export name. */
    readonly exports?: ByName<string>;
    /** The naming properties of resources by type. */
    readonly resources?: ByName<readonly ByName<string>[]>;
  };
  /** The weights by target group of each production listener rule that forwards to several. */
  readonly split_rules?: ByName<ByName<number>>;
  /** What the roles that deploy may do, by ARN. */
  readonly deploying_roles?: ByName<{
    readonly stacks?: readonly string[];
    readonly kind?: 'service' | 'caller' | 'untrusted' | 'missing';
    readonly answers?: readonly {
      readonly action: string;
      readonly resource: string;
      readonly passed_to?: string;
      readonly context?: { readonly [key: string]: string };
      readonly of?: string;
      readonly arn?: string;
      readonly decision:
        | 'allowed'
        | 'unknown'
        | 'ungranted'
        | 'implicit'
        | 'explicit'
        | 'boundary'
        | 'organization';
    }[];
  }>;
  /** Reads that failed in `deploy --from-aws`. Any entry prevents the verdict `stable`. */
  readonly unread?: { readonly [Kind in 'exports' | 'stacks' | 'resources']?: readonly string[] };
  /** The stacks in `ROLLBACK_COMPLETE`. */
  readonly rolled_back?: readonly string[];
  /** Deployed stacks by name. They are the base of the update. */
  readonly stacks?: ByName<{
    readonly status?: string;
    readonly parameters?: ByName<string>;
    readonly ssm?: ByName<string>;
    readonly tags?: ByName<string>;
    readonly name?: string;
    readonly template: string;
    readonly nested?: ByName<string>;
    readonly resources?: ByName<string>;
    readonly services?: ByName<{
      readonly task_definition?: string;
      readonly desired_count?: number;
      readonly running_count?: number;
      readonly images?: ByName<string>;
      readonly digests?: ByName<string>;
      readonly released?: readonly string[];
    }>;
    readonly attached?: ByName<{
      readonly ingress?: readonly ByName<unknown>[];
      readonly egress?: readonly ByName<unknown>[];
      readonly capacity_providers?: readonly string[];
      readonly default_providers?: readonly string[];
    }>;
    readonly deleted?: readonly string[];
  }>;
}
