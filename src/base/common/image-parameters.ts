const IMAGE_METADATA_PARAMETER =
  /^\/aws\/service\/(ecs\/optimized-ami\/.+\/recommended|ami-windows-latest\/.+-ECS_Optimized)$/;

/**
 * Whether a public SSM parameter contains JSON that describes an AMI, instead of its ID.
 * @see https://github.com/aws/aws-cdk/issues/26689
 */
export function isImageMetadataParameter(name: string): boolean {
  return IMAGE_METADATA_PARAMETER.test(name);
}
