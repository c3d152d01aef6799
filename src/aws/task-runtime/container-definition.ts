export type NetworkMode = 'awsvpc' | 'bridge' | 'host' | 'none';

export type Platform = 'linux/amd64' | 'linux/arm64' | 'windows/amd64';

/** The supported fields of a container definition. Persisted. */
export interface ContainerDefinition {
  readonly name: string;
  readonly image: string;
  readonly essential: boolean;
  readonly entryPoint: readonly string[];
  readonly command: readonly string[];
  readonly environment: readonly EnvironmentVariable[];
  readonly secrets: readonly ContainerSecret[];
  readonly user?: string;
  readonly workingDirectory?: string;
  readonly cpuUnits?: number; // 1,024 units per vCPU
  readonly memoryMebibytes?: number; // hard limit
  readonly memoryReservationMebibytes?: number;
  readonly stopTimeoutSeconds?: number;
  readonly portMappings: readonly PortMapping[];
  readonly dependsOn: readonly ContainerDependency[];
  readonly healthCheck?: HealthCheck;
  readonly restartPolicy?: RestartPolicy;
  readonly startTimeoutSeconds?: number;
  /** Omitted if no setting is specified. */
  readonly settings?: ContainerSettings;
  /** API names of the fields that are set but not supported. */
  readonly unread: readonly string[];
}

/** Host settings other than CPU, memory and ports. The simulated runtime ignores them. */
export interface ContainerSettings {
  readonly privileged?: boolean;
  readonly readonlyRootFilesystem?: boolean;
  readonly interactive?: boolean;
  readonly hostname?: string;
  readonly links?: readonly string[]; // `db` or `db:alias`
  readonly extraHosts?: readonly { readonly hostname: string; readonly ipAddress: string }[];
  readonly dnsServers?: readonly string[];
  readonly dnsSearchDomains?: readonly string[];
  readonly systemControls?: readonly { readonly namespace: string; readonly value: string }[];
  readonly ulimits?: readonly {
    readonly name: string;
    readonly softLimit: number;
    readonly hardLimit: number;
  }[];
  readonly mountPoints?: readonly MountPoint[];
  readonly volumesFrom?: readonly {
    readonly sourceContainer: string;
    readonly readOnly: boolean;
  }[];
  readonly linuxParameters?: LinuxParameters;
}

export interface MountPoint {
  readonly sourceVolume: string;
  readonly containerPath: string;
  readonly readOnly: boolean;
}

export interface LinuxParameters {
  readonly initProcessEnabled: boolean;
  readonly sharedMemoryMebibytes?: number;
  readonly addedCapabilities: readonly string[];
  readonly droppedCapabilities: readonly string[];
  readonly devices: readonly {
    readonly hostPath: string;
    readonly containerPath: string;
    readonly permissions: readonly string[]; // read, write, mknod
  }[];
  readonly tmpfs: readonly {
    readonly containerPath: string;
    readonly sizeMebibytes: number;
    readonly mountOptions: readonly string[];
  }[];
}

export interface TaskVolume {
  readonly name: string;
  /**
   * Describes content that exists only on AWS: `the file system fs-0a1b`. Omitted if the volume
   * starts empty.
   */
  readonly holds?: string;
  /** The ID of an EFS file system that is mounted without an access point. */
  readonly fileSystem?: string;
  /** The source of a bind mount on the container instance. */
  readonly hostPath?: string;
}

/** A container health check (ECS rules 6.70 to 6.73). */
export interface HealthCheck {
  readonly command: readonly string[]; // starts with CMD or CMD-SHELL
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly retries: number;
  readonly startPeriodMs: number;
}

/** Restarts a container without replacing its task (ECS rules 6.40, 6.41). */
export interface RestartPolicy {
  readonly ignoredExitCodes: readonly number[];
  readonly attemptPeriodMs: number;
}

export interface EnvironmentVariable {
  readonly name: string;
  readonly value: string;
}

/** A variable that references a secret or an SSM parameter. The value is never persisted. */
export interface ContainerSecret {
  readonly name: string;
  readonly valueFrom: string;
}

export interface PortMapping {
  readonly containerPort: number;
  readonly hostPort?: number; // dynamic if 0 or omitted
  readonly protocol: 'tcp' | 'udp';
}

export interface ContainerDependency {
  readonly containerName: string;
  readonly condition: 'START' | 'COMPLETE' | 'SUCCESS' | 'HEALTHY';
}
