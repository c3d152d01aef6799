import type { LogicalId } from '../../base/common/index.ts';
import { listPhysicalResources, type Stack } from '../../cloudformation/engine/index.ts';
import { hasObjects } from '../../runtime/loop/objects.ts';
import { getStackSettings, type World } from '../../runtime/world/index.ts';

/** When deleted, these CDK custom resources empty the resource that the property names. */
const AUTO_DELETE_PROPERTIES: { readonly [type: string]: string } = {
  'Custom::S3AutoDeleteObjects': 'BucketName',
  'Custom::ECRAutoDeleteImages': 'RepositoryName',
};

/** Whether a custom resource of the stack empties a bucket or repository before it is deleted. */
export function emptiesItself(stack: Stack, physicalId: string): boolean {
  return listPhysicalResources(stack).some(
    ({ type, properties }) => properties[AUTO_DELETE_PROPERTIES[type] ?? ''] === physicalId,
  );
}

/** Whether the resource is listed under `not_empty` or has uploads, and nothing has emptied it. */
export function hasContents(world: World, stack: Stack, logicalId: LogicalId): boolean {
  const listed = getStackSettings(world, stack)?.scenario?.world['not_empty'];
  const resources = listPhysicalResources(stack);
  const ids = resources
    .filter((resource) => resource.logicalId === logicalId)
    .map((resource) => resource.physicalId);
  const isListed = Array.isArray(listed) && listed.includes(logicalId);
  const isBucket = stack.resources[logicalId]?.type === 'AWS::S3::Bucket';
  if (!isListed && !(isBucket && ids.some((id) => hasObjects(world, String(id))))) return false;
  return !resources.some(
    ({ type, status, properties }) =>
      status === 'DELETE_COMPLETE' &&
      ids.some((id) => id === properties[AUTO_DELETE_PROPERTIES[type] ?? '']),
  );
}
