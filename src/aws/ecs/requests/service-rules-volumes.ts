import {
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import {
  asResolvedString,
  getName,
  isSpecified,
  isUnresolvedIntrinsic,
  list,
} from './request-values.ts';
import { isConfiguredAtLaunch } from './volume-rules.ts';

/** An unresolved value might be true. */
function mayBeConfiguredAtLaunch(configured: JsonValue | undefined): boolean {
  return isSpecified(configured) && configured !== false;
}

/** Entries and `configuredAtLaunch` volumes require each other (ECS rules 1.74, 1.108). */
export function validateVolumeConfigurations(
  { volumeConfigurations }: JsonObject,
  volumes: JsonValue | undefined,
): readonly EcsRequestError[] {
  if (isSpecified(volumes) && !Array.isArray(volumes)) return [];
  const names = list(volumes).map(({ name }) => asResolvedString(name));
  if (names.includes(undefined)) return [];
  const launched = list(volumes).find(isConfiguredAtLaunch);
  if (launched !== undefined && !isSpecified(volumeConfigurations)) {
    const message =
      'Task definition has configuredAtLaunch volume but no volume configuration provided at runtime.';
    const hint = `Add VolumeConfigurations with a ManagedEBSVolume for ${getName(launched)} to the service.`;
    return [{ message, path: ['volumeConfigurations'], hint }];
  }
  return list(volumeConfigurations).flatMap(({ name, managedEBSVolume }, index) => {
    const volume = asResolvedString(name);
    const isUnknown = volume !== undefined && !names.includes(volume);
    const message = `The volume name '${volume ?? ''}' in your request does not have a matching volume in your Task Definition`;
    const declared = list(volumes).find((candidate) => candidate['name'] === name);
    const isFixed =
      declared !== undefined && !mayBeConfiguredAtLaunch(declared['configuredAtLaunch']);
    const at = ['volumeConfigurations', index, 'name'];
    return [
      ...errorIf(isUnknown, message, at),
      ...errorIf(
        isFixed,
        'Volume configuration provided but no matching configuredAtLaunch volume found in task definition.',
        at,
        `Set ConfiguredAtLaunch to true on volume ${volume} in the task definition.`,
      ),
      ...validateEbsVolume(managedEBSVolume, ['volumeConfigurations', index, 'managedEBSVolume']),
    ];
  });
}

/** The volume types that accept each setting. */
const TUNABLE_TYPES = { Iops: ['gp3', 'io1', 'io2'], Throughput: ['gp3'] };

/** See ECS rule 1.141. The wording is from third-party quotations and is partial. */
function validateEbsVolume(volume: JsonValue | undefined, at: Path): readonly EcsRequestError[] {
  if (!isObject(volume) || isUnresolvedIntrinsic(volume)) return [];
  const message = 'ECS managed EBS volume configuration was invalid';
  const type = asResolvedString(volume['volumeType']);
  return [
    ...errorIf(
      !isSpecified(volume['sizeInGiB']) && !isSpecified(volume['snapshotId']),
      message,
      at,
      'Set SizeInGiB or SnapshotId.',
    ),
    ...Object.entries(TUNABLE_TYPES).flatMap(([property, types]) => {
      const member = property.toLowerCase();
      const isInvalid = isSpecified(volume[member]) && type !== undefined && !types.includes(type);
      const hint = `A ${type} volume does not accept ${property}. Remove it, or use gp3.`;
      return errorIf(isInvalid, message, [...at, member], hint);
    }),
  ];
}
