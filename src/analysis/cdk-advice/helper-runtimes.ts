import type { Finding } from '../../base/findings/index.ts';
import type { Problem } from './rules.ts';

/** The construct paths of the functions whose runtime the library chooses. Source: aws-cdk-lib. */
const HELPERS = [
  /\/(AWS679f53fa|AWSb4cf1abd|LogRetentionaae0aa3c|BucketNotificationsHandler050a0587|Custom::CDKBucketDeployment8693BB64)/,
  /\/(framework-(onEvent|isComplete|onTimeout)|CertificateRequestorFunction|DrainECSHook\/Function)\/Resource$/,
  /\/(AWSCDK|Custom::(AWSCDK|CrossRegion(Export|StringParameter)|CrossAccountZoneDelegation|DeleteExistingRecordSet|ECRAutoDeleteImages|S3AutoDeleteObjects|SyntheticsAutoDelete|VpcRestrictDefaultSG))[\w.]*CustomResourceProvider\/Handler$/,
  /\/@aws-cdk--aws-\w+\.\w+Provider\//,
];

/** Replaces the advice about the runtime of a function that the app does not define. */
export function adviseUpgrade({ finding, resource, path }: Problem): Finding | undefined {
  if (path[0] !== 'Runtime' || !HELPERS.some((helper) => helper.test(resource.path)))
    return undefined;
  const { fix: _fix, suggestedFix: _suggested, remedies: _remedies, ...rest } = finding;
  const hint =
    'The CDK creates this function and chooses its runtime. Upgrade aws-cdk-lib, and synthesize the app again. An app on CDK v1 must migrate to v2.';
  return { ...rest, constructPath: resource.path, hint };
}
