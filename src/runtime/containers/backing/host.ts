import { createHash } from 'node:crypto';
import type { TaskId } from '../../../base/common/index.ts';

export interface CommandResult {
  readonly exitCode: number;
  /** Standard output and standard error, interleaved. */
  readonly lines: readonly string[];
}

export interface CommandOptions {
  readonly user?: string;
  /** `NAME=value`. Unlike arguments, variables are not visible in the daemon's events. */
  readonly environment?: readonly string[];
  readonly signal?: AbortSignal;
}

export interface ContainerFile {
  /** Absolute. Missing directories are created. */
  readonly path: string;
  /** Null for a directory. */
  readonly content: string | Buffer | null;
  /** @default 0o644 */
  readonly mode?: number;
  /** The owner and group, which are root by default. */
  readonly uid?: number;
  readonly gid?: number;
}

/** A directory in a volume, which containers mount as a volume of its own. */
export interface VolumeDirectory extends Pick<ContainerFile, 'mode' | 'uid' | 'gid'> {
  readonly key: string;
  /** The key of the volume that holds the data. */
  readonly parent: string;
  /** Absolute and normalized. */
  readonly path: string;
}

export interface BackingContainerSpec {
  readonly key: string;
  readonly image: string;
  /** A container with another image or revision is replaced. Must not contain secrets. */
  readonly revision: string;
  readonly entryPoint?: readonly string[];
  readonly command?: readonly string[];
  readonly environment?: readonly string[]; // NAME=value
  /** Joins the daemon host's network instead of the shared one. Its `address` is then empty. */
  readonly usesHostNetwork?: boolean;
  /** DNS names in the shared network. */
  readonly aliases?: readonly string[];
  /** Volume keys by mount path. */
  readonly volumes?: { readonly [path: string]: string };
  /** Set if it writes its data to the volume with its key when it is asked to stop, within this time. */
  readonly saveSeconds?: number;
  /** Written once, before the container first starts. */
  readonly files?: readonly ContainerFile[];
  /** The TCP ports that tasks connect to. A cluster forwards no others. */
  readonly listens?: readonly number[];
  /** TCP ports to publish. Without `hostPort`, the daemon picks a free one. */
  readonly ports?: readonly PublishedPort[];
}

interface PublishedPort {
  readonly port: number;
  readonly address: string;
  readonly hostPort?: number;
}

/** A running backing container. Its methods throw `BackingError`. */
export interface BackingContainer {
  /** False if an earlier call or command created it. */
  readonly isNew: boolean;
  /** In the shared network. */
  readonly address: string;
  readonly ports: {
    readonly [portAndProtocol: string]:
      | readonly { readonly HostIp: string; readonly HostPort: string }[]
      | null;
  };
  /** Why its volumes last only as long as it does, if that is so. */
  readonly whyTransient?: string | undefined;
  /** A host that replaces a lost container repeats the last command with `isSetup`. */
  run(
    command: readonly string[],
    options?: CommandOptions & { readonly isSetup?: true },
  ): Promise<CommandResult>;
  write(files: readonly ContainerFile[]): Promise<void>;
  isRunning(): Promise<boolean>;
  readLog(lines: number): Promise<readonly string[]>;
}

/** Something that is unavailable on this machine. It says nothing about the template. */
export class BackingError extends Error {
  /** An instruction, if another image would not help. */
  readonly hint: string | undefined;

  constructor(message: string, options?: ErrorOptions & { readonly hint?: string }) {
    super(message, options);
    this.hint = options?.hint;
  }
}

/** The network interface of a task. In bridge mode, each container has its own. */
export interface TaskInterface {
  readonly task: TaskId;
  readonly container?: string;
}

export interface HostEntry {
  readonly hostname: string;
  readonly address: string;
}

/** What a cluster needs in addition, because it has no DNS for our names and no common disk. */
export interface ClusterBacking {
  /** Lists the aliases of backing containers, and the names that `ensureName` has provided. */
  listHosts(): Promise<readonly HostEntry[]>;
  /** Provides an address that leads to these and earlier ports of the tasks that have the alias. */
  ensureName(key: string, alias: string, ports: readonly number[]): Promise<void>;
  /** Returns a read-only volume with the files, by their base names. */
  shareFiles(key: string, files: readonly ContainerFile[]): Promise<string>;
  /** Returns the command that publishes a container's port while this tool does not run. */
  formatForwardCommand(key: string, port: Required<PublishedPort>): string;
  /** Returns the command that removes a volume, if `removeUnneeded` has kept one. */
  formatRemoveCommand(key: string): string | undefined;
}

/** What a daemon can do with the data of backing containers. */
export interface VolumeAccess {
  /** Copies a file between a container and the root of a volume. */
  copyFile(
    container: string,
    path: string,
    direction: 'to-volume' | 'from-volume',
    volume: string,
  ): Promise<void>;
  remove(key: string): Promise<void>;
  /**
   * Makes a container with `saveSeconds` save its data and exit. It also works after `closing`.
   *
   * @returns false if it runs, and cannot save
   */
  save(key: string): Promise<boolean>;
}

/**
 * Creates the objects of backing services by key. Every method is idempotent, and throws
 * `BackingError` if the engine rejects it.
 */
export interface BackingHost {
  /** Aborted when the command exits. */
  readonly closing: AbortSignal;
  /** Undefined if all containers run on one machine. */
  readonly cluster?: ClusterBacking;
  /** Undefined in a cluster. */
  readonly volumes?: VolumeAccess;
  /** Set if the daemon has a network namespace of its own, which hides this machine's loopback interface. */
  readonly isRootless?: boolean;
  /** Resolves when the calls made so far have ended. After `closing`, no others begin. */
  settle(): Promise<void>;
  /** Returns the name of the shared network. */
  ensureNetwork(): Promise<string>;
  /** Returns the address of the daemon's host in the shared network. */
  findGateway(): Promise<string | undefined>;
  /** Returns the CIDR block of the shared network. A cluster has none. */
  findSubnet?(): Promise<string | undefined>;
  /**
   * Returns the engine's reference to the volume.
   *
   * @param images - overrides from `--image`, for a container that prepares it
   */
  ensureVolume(key: string, images?: { readonly [from: string]: string }): Promise<string>;
  /** A cluster does not tell. */
  hasVolume?(key: string): Promise<boolean>;
  /** A cluster does not tell. */
  isRunning?(key: string): Promise<boolean>;
  /** Removes a container whose data nobody needs. */
  removeContainer?(key: string): Promise<void>;
  /** Returns the reference to a volume that shows a directory of an existing volume. */
  ensureDirectory(directory: VolumeDirectory): Promise<string>;
  ensureContainer(spec: BackingContainerSpec): Promise<BackingContainer>;
  /** Returns a task's address in the shared network, or undefined if it is not running. */
  findAddress(of: TaskInterface): Promise<string | undefined>;
  /**
   * Removes every object that is not listed. It also works after `closing`.
   *
   * @returns a message for each object whose removal must be repeated later
   */
  removeUnneeded(needed: NeededObjects): Promise<readonly string[]>;
}

/** Derives a key that is valid in Docker names and DNS labels, such as `postgres-0a1b2c3d4e5f`. */
export function toBackingKey(kind: string, id: string): string {
  return `${kind}-${createHash('sha256').update(id).digest('hex').slice(0, 12)}`;
}

/** The key of the server for task metadata, which runs for as long as any ECS task. */
export const METADATA_KEY = 'metadata';

export interface NeededObjects {
  readonly keys: readonly string[];
  /** Further keys whose volumes are kept, but not their containers. */
  readonly volumes: readonly string[];
  /** The data volumes to remove. A copy or a backup of the state directory does not know all others. */
  readonly deleted?: readonly string[];
  readonly hasTasks: boolean;
}
