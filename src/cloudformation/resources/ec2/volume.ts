import { listEntries, toKnownNumber } from '../../../aws/resources/index.ts';
import {
  getAtPath,
  getMember,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { readString, rejectIf } from '../generic/rules.ts';

/** Minimum IOPS by volume type, and whether `Iops` is required. */
const PROVISIONED: { readonly [volumeType: string]: { min: number; isRequired: boolean } } = {
  gp3: { min: 3000, isRequired: false },
  io1: { min: 100, isRequired: true },
  io2: { min: 100, isRequired: true },
};

const WITHOUT_IOPS: ReadonlySet<string> = new Set(['standard', 'gp2', 'sc1', 'st1']);

/** Validates the `BlockDeviceMappings` of the object at `path`. */
export function validateBlockDevices(properties: JsonObject, path: Path): readonly RuleViolation[] {
  const owner = getAtPath(properties, path);
  return listEntries(getMember(owner, 'BlockDeviceMappings')).flatMap(([index, mapping]) =>
    validateEbsVolume(getMember(mapping, 'Ebs'), [...path, 'BlockDeviceMappings', index, 'Ebs']),
  );
}

/** Source: EC2 API, CreateVolume and EbsBlockDevice: Iops. */
function validateEbsVolume(volume: JsonValue | undefined, path: Path): readonly RuleViolation[] {
  const type = readString(volume, 'VolumeType');
  const value = getMember(volume, 'Iops');
  const iops = toKnownNumber(value);
  if (type === undefined) return [];
  const at = [...path, 'Iops'];
  const provisioned = Object.hasOwn(PROVISIONED, type) ? PROVISIONED[type] : undefined;
  if (provisioned === undefined) {
    return rejectIf(
      WITHOUT_IOPS.has(type) && iops !== undefined,
      `The parameter iops is not supported for ${type} volumes.`,
      at,
      'Remove Iops, or set VolumeType to gp3, io1 or io2.',
    );
  }
  const { min, isRequired } = provisioned;
  return [
    ...rejectIf(
      isRequired && value === undefined,
      `The parameter iops must be specified for ${type} volumes.`,
      at,
      `Add Iops with a value of at least ${min}.`,
    ),
    ...rejectIf(
      iops !== undefined && iops < min,
      `Volume iops of ${iops} is too low; minimum is ${min}.`,
      at,
      `Set Iops to at least ${min}.`,
    ),
  ];
}

export const ec2Volume: ResourceDefinition = {
  type: 'AWS::EC2::Volume',
  idPrefix: 'vol',
  requestRules: [(properties) => validateEbsVolume(properties, [])],
};
