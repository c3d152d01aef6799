import { toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure } from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition } from '../definition.ts';
import { lacksBucketPolicy } from '../s3/bucket-policy.ts';

const TRAIL_BUCKET_DENIED = defineFailure(
  'trail-bucket-denied',
  'Incorrect S3 bucket policy is detected for bucket: {name}',
  {
    variants: /^Incorrect S3 bucket policy is detected/,
    path: ['S3BucketName'],
    hint: 'Add an AWS::S3::BucketPolicy that allows s3:GetBucketAcl and s3:PutObject for cloudtrail.amazonaws.com, and make the trail depend on it.',
  },
);

/**
 * Source: CloudTrail user guide, "Amazon S3 bucket policy for CloudTrail";
 * https://github.com/aws/aws-cdk/issues/1172
 */
const checkTrailBucket: Precondition = ({ S3BucketName }, store) => {
  const name = toKnownString(S3BucketName) ?? '';
  if (!lacksBucketPolicy(store, name)) return undefined;
  return { ...TRAIL_BUCKET_DENIED.create({ name }), retry: true };
};

export const cloudtrailTrail: ResourceDefinition = {
  type: 'AWS::CloudTrail::Trail',
  preconditions: [checkTrailBucket],
  failures: [TRAIL_BUCKET_DENIED],
};
