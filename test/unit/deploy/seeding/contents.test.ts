import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSession, deployText } from '../../../support/world.ts';

/** A stack that rolls back because its last resource times out. */
const template = (repository: string, more = '') => `
Resources:
  Bucket: { Type: AWS::S3::Bucket }
  Images: { Type: AWS::ECR::Repository, Properties: ${repository} }
  Handle: { Type: AWS::CloudFormation::WaitConditionHandle }
  ${more}
  Last:
    Type: AWS::CloudFormation::WaitCondition
    DependsOn: [Bucket, Images${more === '' ? '' : ', Emptied'}]
    Properties: { Handle: !Ref Handle, Timeout: '1' }
`;
const NAMED = '{ RepositoryName: shop }';
const EMPTYING =
  "Emptied: { Type: 'Custom::S3AutoDeleteObjects', Properties: { ServiceToken: f, BucketName: !Ref Bucket } }";

const rollbacks: readonly { when: string; full: string; text: string; reason?: string }[] = [
  { when: 'the bucket and the repository are empty', full: '', text: template(NAMED) },
  {
    when: 'a bucket has objects',
    full: 'Bucket',
    text: template(NAMED),
    reason: 'The bucket you tried to delete is not empty',
  },
  { when: 'the CDK empties the bucket', full: 'Bucket', text: template(NAMED, EMPTYING) },
  {
    when: 'a repository has images',
    full: 'Images',
    text: template(NAMED),
    reason:
      "The repository with name 'shop' in registry with id '000000000000' cannot be deleted because it still contains images",
  },
  {
    when: 'EmptyOnDelete is set',
    full: 'Images',
    text: template('{ RepositoryName: shop, EmptyOnDelete: true }'),
  },
];

for (const { when, full, text, reason } of rollbacks) {
  const status = reason === undefined ? 'ROLLBACK_COMPLETE' : 'ROLLBACK_FAILED';
  test(`L23: a rollback where ${when}: ${status}`, async () => {
    const scenario = `world: { signals: { Handle: 0 }, not_empty: [${full}] }`;
    const { result } = await deployText(createSession(), text, { scenario });
    const message = result.failure?.then?.replace(/ \(Service: S3, .*/, '');
    assert.deepEqual([result.status, message], [status, reason]);
  });
}
