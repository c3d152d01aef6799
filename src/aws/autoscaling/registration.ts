import { extractName } from '../../base/common/index.ts';
import type { PropertyReference } from '../../base/events/index.ts';
import type { InstanceSpec } from '../ecs/index.ts';
import type { LaunchNetwork, LaunchSource } from './launch.ts';
import { findArchitectureMismatch, findImageParameter } from './launch-validation.ts';
import { type AgentConfig, parseAgentConfig } from './user-data.ts';

/** Template information about an instance that is not in its properties. */
export interface LaunchMetadata {
  /** SSM parameter names by image ID. */
  readonly imageParameters: { readonly [imageId: string]: string };
  /** Serialized `Metadata` of the launch resources, which `cfn-init` reads. */
  readonly metadata: string;
  /** The logical ID of an SSM association that may run commands on the instances. */
  readonly association?: string | undefined;
  /** The logical ID of an actor that may turn on ENI trunking for the account. */
  readonly trunkedBy?: string | undefined;
}

/**
 * The cluster that instances join and their capacity, or the reason they join none. Persisted.
 * `saidBy` locates the launch settings; it is null if they are on the instance itself.
 */
export type AgentRegistration =
  | {
      readonly type: 'joins';
      readonly cluster: string;
      readonly saidBy: PropertyReference | null;
      /** Set if they join a different cluster than their user data names. */
      readonly lack?: RegistrationProblem;
      readonly instance: InstanceSpec;
      readonly network: LaunchNetwork | null;
      readonly instanceProfile: string;
    }
  /** The agent configuration comes from an external source. */
  | { readonly type: 'unknown'; readonly why: string }
  | {
      readonly type: 'none';
      readonly saidBy: PropertyReference | null;
      readonly lack: RegistrationProblem;
      readonly neverStarts?: true;
    };

/** A misconfiguration that keeps instances out of their intended cluster. */
interface RegistrationProblem {
  /** Identifies the problem independently of its wording. Absent in state from release 0.1. */
  readonly id?: string;
  readonly property: 'ImageId' | 'IamInstanceProfile' | 'UserData';
  readonly why: string;
  readonly hint: string;
}

/**
 * Assumed share of memory that the kernel leaves for the agent to register. The developer guide
 * shows 7985 of 8192 MiB on an m4.large ("Reserving Amazon ECS Linux container instance memory").
 */
const REGISTERED_SHARE = 0.97;
/** Public parameters of AMIs that include the ECS agent: Amazon Linux, Bottlerocket, Windows. */
const ECS_IMAGES = /^\/aws\/service\/ecs\/|\/aws-ecs-|ECS_Optimized/;
/** An unknown instance type is assumed to fit every task. */
const UNKNOWN_SIZE = { cpuUnits: 1_000_000_000, memoryMebibytes: 1_000_000_000 };

/** Returns undefined if nothing indicates that the instances run the ECS agent. */
export function resolveRegistration(
  source: LaunchSource,
  launch: LaunchMetadata,
): AgentRegistration | undefined {
  const config = applyAssociation(parseAgentConfig(source.userData, launch.metadata), launch);
  const image = findImageParameter(source, launch.imageParameters);
  const hasAgent = ECS_IMAGES.test(image);
  if (!config.mentionsAgent && !hasAgent) return undefined;
  const { definedAt: saidBy, network, instanceProfile } = source;
  const mismatch = findArchitectureMismatch(source, image);
  if (mismatch !== undefined) {
    return { type: 'none', saidBy, lack: describeMismatch(source, mismatch), neverStarts: true };
  }
  const lack = findAgentProblem(config, { image, hasAgent });
  if (lack !== undefined || instanceProfile === null) {
    return { type: 'none', saidBy, lack: lack ?? NO_PROFILE };
  }
  const isIgnored = isUserDataIgnored(config, image);
  const instance = toNewInstance(source, isIgnored ? parseAgentConfig('') : config, image, launch);
  const settings = { saidBy, instance, network, instanceProfile };
  if (isIgnored || config.clusterLostBy !== null) {
    const lost = config.clusterLostBy === 'rewritten' ? CONFIG_OVERWRITTEN : MISSING_SUB;
    const problem = isIgnored ? USER_DATA_IGNORED : lost;
    return { type: 'joins', cluster: 'default', lack: problem, ...settings };
  }
  if (config.cluster === null) {
    const why = launch.association
      ? `${launch.association} may set the cluster name`
      : 'its user data reads the cluster name from an external source';
    return { type: 'unknown', why };
  }
  const cluster = extractName(config.cluster); // The agent also accepts an ARN.
  return { type: 'joins', cluster, ...settings };
}

/** An association can install and configure the agent, like user data that is downloaded. */
function applyAssociation(config: AgentConfig, { association }: LaunchMetadata): AgentConfig {
  if (association === undefined) return config;
  const cluster = config.cluster === 'default' ? null : config.cluster;
  return { ...config, cluster, installsAgent: true, logDrivers: config.logDrivers ?? null };
}

/** Inferred details that differ between releases, or change while the launch settings do not. */
const UNCOMPARED: ReadonlySet<string> = new Set(['unknownSetup', 'volumePlugins', 'enis']);

/** Compares registrations without their explanations, whose wording differs between releases. */
export function isSameRegistration(saved: AgentRegistration, current: AgentRegistration): boolean {
  if (saved.type === 'unknown' || current.type === 'unknown') return saved.type === current.type;
  const key = saved.lack?.id === undefined ? 'property' : 'id';
  const [before, after] = [saved, current].map(({ lack, ...rest }) =>
    JSON.stringify([rest, lack?.[key]], (name, value) =>
      UNCOMPARED.has(name) ? undefined : value,
    ),
  );
  return before === after;
}

const NO_PROFILE: RegistrationProblem = {
  id: 'no-instance-profile',
  property: 'IamInstanceProfile',
  why: 'the ECS agent cannot register without an instance profile',
  hint: 'Add an instance profile whose role has the AmazonEC2ContainerServiceforEC2Role policy.',
};
const USER_DATA_IGNORED: RegistrationProblem = {
  id: 'user-data-ignored',
  property: 'UserData',
  why: 'the user data does not run because it does not start with a separate #! line',
  hint: 'Start the user data with the line #!/bin/bash. In YAML, use a | block so that line breaks and # lines are preserved.',
};
const CONFIG_OVERWRITTEN: RegistrationProblem = {
  id: 'config-overwritten',
  property: 'UserData',
  why: 'the user data sets the cluster in ecs.config and then overwrites the file with >',
  hint: 'Append to ecs.config with >> instead of >.',
};
const MISSING_SUB: RegistrationProblem = {
  id: 'missing-sub',
  property: 'UserData',
  why: 'the cluster reference in the user data is not substituted because Fn::Sub is missing',
  hint: 'Wrap the user data in Fn::Sub inside Fn::Base64.',
};
const NOT_TOML: RegistrationProblem = {
  id: 'not-toml',
  property: 'UserData',
  why: 'Bottlerocket does not boot unless its user data is TOML',
  hint: 'Write the user data as TOML: a [settings.ecs] section with cluster = "…".',
};

function describeMismatch(
  { typeName }: LaunchSource,
  mismatch: NonNullable<ReturnType<typeof findArchitectureMismatch>>,
): RegistrationProblem {
  return {
    id: `architecture-mismatch:${typeName}`,
    property: 'ImageId',
    why: `they cannot launch because ${typeName} is ${mismatch.type} but the AMI is ${mismatch.image}`,
    hint: 'Use an instance type and an AMI with the same architecture.',
  };
}

function findAgentProblem(
  { installsAgent, form }: AgentConfig,
  { image, hasAgent }: { readonly image: string; readonly hasAgent: boolean },
): RegistrationProblem | undefined {
  if (image.startsWith('/aws/service/') && !hasAgent && !installsAgent) {
    return {
      id: `no-agent:${image}`,
      property: 'ImageId',
      why: `AMI ${image} has no ECS agent`,
      hint: 'Use an ECS-optimized AMI, such as /aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id.',
    };
  }
  const isNotToml = form === 'script' || form === 'unread';
  return isNotToml && isBottlerocket(image) ? NOT_TOML : undefined;
}

/** Only Bottlerocket reads TOML settings. An AMI given by ID might be Bottlerocket. */
function isUserDataIgnored({ form }: AgentConfig, image: string): boolean {
  return form === 'unread' || (form === 'settings' && image !== '' && !isBottlerocket(image));
}

function isBottlerocket(image: string): boolean {
  return image.startsWith('/aws/service/bottlerocket/');
}

function toNewInstance(
  { instanceType, typeName, imageId }: LaunchSource,
  config: AgentConfig,
  image: string,
  { association, trunkedBy }: LaunchMetadata,
): InstanceSpec {
  const { attributes, logDrivers = getDefaultLogDrivers(image) } = config;
  const known = [
    ['ecs.instance-type', typeName],
    ['ecs.ami-id', imageId],
    ['ecs.os-type', /windows/i.test(image) ? 'windows' : null],
    ['ecs.cpu-architecture', instanceType?.architecture ?? null],
  ].filter(([, value]) => value !== null);
  const { enis, ...capacity } = computeCapacity(instanceType, config, image);
  const unknownSetup = describeUnknownSetup(config, image, association);
  return {
    ...capacity,
    ...(enis !== undefined && trunkedBy === undefined && { enis }),
    ...(config.plugins.length > 0 && { volumePlugins: config.plugins }),
    ...(Object.keys(unknownSetup).length > 0 && { unknownSetup }),
    attributes: { ...Object.fromEntries(known), ...attributes },
    ...(logDrivers !== null && { logDrivers }),
  };
}

function describeUnknownSetup(
  { hasUnknownCommands, hasUnknownAttributes, isExternal, attributes }: AgentConfig,
  image: string,
  association: string | undefined,
): NonNullable<InstanceSpec['unknownSetup']> {
  const other = association ?? (image.startsWith('/aws/service/') ? undefined : 'their AMI');
  const plugins = hasUnknownCommands || isExternal ? 'their user data' : other;
  // A literal list of attributes replaces any other.
  const isListed = Object.keys(attributes).length > 0;
  const isScripted = hasUnknownAttributes || (isExternal && !isListed);
  const source = isScripted ? 'their user data' : isListed ? association : other;
  return { ...(plugins && { plugins }), ...(source && { attributes: source }) };
}

/** Returns null if unknown. Source: aws/amazon-ecs-agent, `ecs-init/docker/docker.go`. */
function getDefaultLogDrivers(image: string): readonly string[] | null {
  const isKnown = image.startsWith('/aws/service/ecs/optimized-ami/amazon-linux');
  return isKnown ? ['json-file', 'syslog', 'awslogs', 'fluentd', 'none'] : null;
}

/** AMIs with GPU drivers: the ECS GPU-optimized AMIs and Bottlerocket's NVIDIA variants. */
const GPU_IMAGES = /gpu|nvidia/i;

/**
 * Without ENI trunking, which is opt-in, tasks can use every interface but the primary one. An AMI
 * given by ID is assumed to have GPU drivers.
 */
function computeCapacity(
  type: LaunchSource['instanceType'],
  { reservedMebibytes, hasGpuSupport }: AgentConfig,
  image: string,
): Pick<InstanceSpec, 'cpuUnits' | 'memoryMebibytes' | 'gpus' | 'enis'> {
  if (type === null) return UNKNOWN_SIZE;
  const { vcpus, memoryMebibytes, interfaces, gpus } = type;
  const detectsGpus = hasGpuSupport || image === '' || GPU_IMAGES.test(image);
  return {
    cpuUnits: vcpus * 1024,
    memoryMebibytes: Math.floor(memoryMebibytes * REGISTERED_SHARE) - reservedMebibytes,
    gpus: detectsGpus ? gpus : 0,
    enis: interfaces - 1,
  };
}
