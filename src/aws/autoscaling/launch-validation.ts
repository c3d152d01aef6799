import {
  type DetailedFailure,
  defineFailure,
  type FailureParser,
  isImageMetadataParameter,
  type JsonObject,
} from '../../base/common/index.ts';
import type { ResourceStore } from '../resources/index.ts';
import { isInvalidInstanceType, requiresLaunchTemplate } from './instance-types.ts';
import {
  type LaunchSource,
  resolveGroupLaunchSource,
  resolveInstanceLaunchSource,
} from './launch.ts';

type Architecture = 'x86_64' | 'arm64';

const INVALID_TYPE = defineFailure(
  'invalid-instance-type',
  "Invalid value '{type}' for InstanceType.",
  {
    hint: 'EC2 has no such instance type. Use a size that the family offers, in lowercase.',
    variants: /Invalid value '(?<type>\S+)' for InstanceType/,
  },
);
const UNSUPPORTED_TYPE = defineFailure(
  'unsupported-instance-type',
  'The specified instance type {type} is not valid',
  {
    hint: 'Launch configurations do not support instance types released in 2023 or later. Use an AWS::EC2::LaunchTemplate or an older instance type.',
  },
);
const VOLUME_TOO_SMALL = defineFailure(
  'root-volume-too-small',
  'Volume of size {size}GB is smaller than snapshot of the image, expect size >= {minimum}GB',
  {
    hint: 'The root volume (/dev/xvda) is smaller than the AMI. Increase its VolumeSize or remove it from BlockDeviceMappings.',
    variants: /Volume of size (?<size>\d+)GB is smaller than snapshot/,
  },
);
const ARCHITECTURE_MISMATCH = defineFailure(
  'ami-architecture-mismatch',
  "The architecture '{type}' of the specified instance type does not match the architecture '{image}' of the specified AMI. Specify an instance type and an AMI that have matching architectures, and try again. You can use 'describe-instance-types' or 'describe-images' to discover the architecture of the instance type or AMI.",
  {
    hint: 'Use an AMI that matches the architecture of the instance type. For Graviton types, choose an SSM parameter with arm64 in its name (AmiHardwareType.ARM in the CDK).',
    variants: /The architecture '(?<type>\w+)' of the specified instance type does not match/,
  },
);
/** The wording is that for any malformed ID: https://github.com/aws/aws-cdk/issues/28090 */
const IMAGE_METADATA = defineFailure(
  'ami-metadata-as-id',
  'Invalid id: "{value}" (expecting "ami-...")',
  {
    hint: 'ImageId is not an AMI ID. If it comes from the SSM parameter of an ECS-optimized AMI, which contains JSON, append /image_id to the parameter name.',
  },
);

export const LAUNCH_FAILURES: readonly FailureParser[] = [
  INVALID_TYPE,
  UNSUPPORTED_TYPE,
  VOLUME_TOO_SMALL,
  ARCHITECTURE_MISMATCH,
  IMAGE_METADATA,
];

/**
 * Validates the instance type and AMI of an Auto Scaling group, instance or launch configuration.
 * AWS accepts a group that uses a launch configuration; its launches fail later.
 * @param request - resource properties and the placeholder values among them
 * @param imageParameters - SSM parameter names by image ID
 * @see https://github.com/aws-samples/aws-cdk-examples/issues/585
 * @see https://github.com/aws/aws-cdk/issues/28459
 */
export function findLaunchFailure(
  store: ResourceStore,
  typeName: string,
  request: { readonly desired: JsonObject; readonly placeholders?: readonly string[] },
  imageParameters: { readonly [imageId: string]: string },
): DetailedFailure | undefined {
  const { desired, placeholders = [] } = request;
  if (typeName === 'AWS::AutoScaling::LaunchConfiguration') {
    const type = String(desired['InstanceType'] ?? '');
    const isAccepted =
      placeholders.includes(type) || !(isInvalidInstanceType(type) || requiresLaunchTemplate(type));
    if (!isAccepted) return UNSUPPORTED_TYPE.create({ type });
    const imageId = String(desired['ImageId'] ?? '');
    return rejectImageMetadata(findImageParameter({ imageId }, imageParameters));
  }
  const isGroup = typeName === 'AWS::AutoScaling::AutoScalingGroup';
  if (isGroup && desired['LaunchConfigurationName'] !== undefined) return undefined;
  const source = isGroup
    ? resolveGroupLaunchSource(store, desired)
    : resolveInstanceLaunchSource(store, desired);
  if (source === undefined) return undefined;
  const parameter = findImageParameter(source, imageParameters);
  const failure = rejectImageMetadata(parameter) ?? validateType(source, parameter, placeholders);
  if (failure === undefined || !isGroup) return failure;
  const message = `You must use a valid fully-formed launch template. ${failure.message}`;
  return { ...failure, message };
}

function rejectImageMetadata(parameter: string): DetailedFailure | undefined {
  if (!isImageMetadataParameter(parameter)) return undefined;
  return IMAGE_METADATA.create({ value: '{"image_id":"ami-…",…}' });
}

function validateType(
  source: LaunchSource,
  parameter: string,
  placeholders: readonly string[],
): DetailedFailure | undefined {
  const { typeName: type } = source;
  if (type !== null && placeholders.includes(type)) return undefined;
  if (type !== null && isInvalidInstanceType(type)) return INVALID_TYPE.create({ type });
  return validateImage(source, parameter);
}

/**
 * Snapshot size of the ECS-optimized Amazon Linux 2 and 2023 AMIs.
 * @see https://github.com/amazonlinux/amazon-linux-2023/issues/268
 */
const MIN_ROOT_GIBIBYTES = 30;

function validateImage(source: LaunchSource, parameter: string): DetailedFailure | undefined {
  const { rootGibibytes: size } = source;
  const isEcsImage = /^\/aws\/service\/ecs\/optimized-ami\/amazon-linux-2/.test(parameter);
  if (isEcsImage && size !== null && size < MIN_ROOT_GIBIBYTES)
    return VOLUME_TOO_SMALL.create({ size, minimum: MIN_ROOT_GIBIBYTES });
  const mismatch = findArchitectureMismatch(source, parameter);
  if (mismatch === undefined) return undefined;
  return ARCHITECTURE_MISMATCH.create(mismatch);
}

/** Returns the name of the SSM parameter that supplied the AMI, or '' if unknown. */
export function findImageParameter(
  { imageId }: Pick<LaunchSource, 'imageId'>,
  parameters: { readonly [imageId: string]: string },
): string {
  const id = imageId ?? '';
  return parameters[id] ?? /resolve:ssm:([^:}]+)/.exec(id)?.[1] ?? '';
}

export function findArchitectureMismatch(
  { typeName, instanceType }: LaunchSource,
  parameter: string,
): { readonly type: Architecture; readonly image: Architecture } | undefined {
  const image = inferArchitecture(parameter);
  const type = typeName === null ? undefined : instanceType?.architecture;
  const areKnown = image !== undefined && type !== undefined;
  return areKnown && image !== type ? { type, image } : undefined;
}

/** Public parameter names include the architecture, except for the x86 ECS AMIs. */
function inferArchitecture(parameter: string): Architecture | undefined {
  if (!parameter.startsWith('/aws/service/')) return undefined;
  if (/arm64|aarch64/.test(parameter)) return 'arm64';
  if (/^\/aws\/service\/ecs\/|x86_64|amd64/.test(parameter)) return 'x86_64';
  return undefined;
}
