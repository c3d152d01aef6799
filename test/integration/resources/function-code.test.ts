import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined } from '../../../src/base/common/index.ts';
import { createSession, deployText, ENV_KEY } from '../../support/world.ts';

const worker = (bucket: string) =>
  `{ Type: AWS::Lambda::Function, Properties: { Role: 'arn:aws:iam::000000000000:role/w', Runtime: nodejs22.x, Handler: i.h, Code: { S3Bucket: ${bucket}, S3Key: code.zip } } }`;
const layer = (bucket: string) =>
  `{ Type: AWS::Lambda::LayerVersion, Properties: { Content: { S3Bucket: ${bucket}, S3Key: code.zip } } }`;
const KNOWN = 'world: { buckets: [code] }';
const NO_BUCKET =
  'Error occurred while GetObject. S3 Error Code: NoSuchBucket. S3 Error Message: The specified bucket does not exist';

interface Row {
  readonly what: string;
  readonly resource: string;
  readonly scenario: string;
  readonly fails?: string;
}

const rows: readonly Row[] = [
  { what: 'a function in an existing bucket', resource: worker('code'), scenario: KNOWN },
  {
    what: 'a function in a missing bucket',
    resource: worker('other'),
    scenario: KNOWN,
    fails: NO_BUCKET,
  },
  {
    what: 'a layer in a missing bucket',
    resource: layer('other'),
    scenario: KNOWN,
    fails: NO_BUCKET,
  },
  { what: 'a function in an unknown bucket', resource: worker('other'), scenario: 'world: {}' },
  {
    what: 'a function in the CDK bootstrap bucket',
    resource: worker('cdk-hnb659fds-assets-000000000000-us-east-1'),
    scenario: KNOWN,
  },
];

for (const { what, resource, scenario, fails } of rows) {
  test(`the code of ${what} ${fails === undefined ? 'is fetched' : 'is not found'}`, async () => {
    const text = `Resources: { Made: ${resource} }`;
    const { result, findings } = await deployText(createSession(), text, { scenario });
    assert.equal(result.failure?.reason, fails);
    assert.equal(
      /Upload the code to an existing bucket/.test(findings[0]?.hint ?? ''),
      fails !== undefined,
    );
  });
}

test('after the bucket is deleted, a function can update its settings but not its code', async () => {
  const session = createSession();
  const scenario = KNOWN;
  await deployText(session, `Resources: { Made: ${worker('code')} }`, { scenario });
  delete assertDefined(session.world.accounts[ENV_KEY], 'the account exists').s3.buckets['code'];
  const update = async (resource: string) => {
    const { result } = await deployText(session, `Resources: { Made: ${resource} }`);
    return [result.status, result.failure?.reason.replace(/ \(Service: Lambda, .*/, '')];
  };
  const main = worker('code').replace('i.h', 'i.main');
  assert.deepEqual(await update(main), ['UPDATE_COMPLETE', undefined]);
  const other = main.replace('code.zip', 'new.zip');
  assert.deepEqual(await update(other), ['UPDATE_ROLLBACK_COMPLETE', NO_BUCKET]);
});
