import {
  collectAtPath,
  filterObjects,
  getMember,
  type JsonObject,
  toEnvironmentKey,
} from '../../../base/common/index.ts';
import {
  type Bucket,
  findBucket,
  findBucketProperties,
  listBuckets,
} from '../../../runtime/loop/objects.ts';
import { getAccount } from '../../../runtime/world/index.ts';
import type { LiveAccount } from '../live-account.ts';
import { ApiError, type ServiceHandlers } from '../protocol/index.ts';

const BUCKET_NAME = /^[a-z\d][a-z\d.-]{1,61}[a-z\d]$/;
const DEFAULT_ENCRYPTION = { ServerSideEncryptionByDefault: { SSEAlgorithm: 'AES256' } };

export function createBucketHandlers(live: LiveAccount): ServiceHandlers {
  return {
    CreateBucket({ Bucket: bucket, CreateBucketConfiguration: configuration }, request) {
      const name = String(bucket);
      if (!BUCKET_NAME.test(name)) {
        throw new ApiError('InvalidBucketName', 'The specified bucket is not valid.');
      }
      const env = live.getEnvironment(request);
      if ((getMember(configuration, 'LocationConstraint') ?? env.region) !== env.region) {
        const message = `The location constraint is incompatible with the Region ${env.region} of this request.`;
        throw new ApiError('IllegalLocationConstraintException', message);
      }
      return live.write(({ world }) => {
        const existing = findBucket(world, name);
        if (existing === undefined)
          getAccount(world, toEnvironmentKey(env)).s3.buckets[name] = true;
        // In us-east-1, S3 accepts a request to create a bucket again.
        else if (env.region !== 'us-east-1' || existing.env.region !== env.region) {
          const message =
            'Your previous request to create the named bucket succeeded and you already own it.';
          throw new ApiError('BucketAlreadyOwnedByYou', message);
        }
        return { Location: `/${name}` };
      });
    },
    ListBuckets: () => ({
      Buckets: live
        .read(({ world }) => listBuckets(world))
        .map(({ name, env }) => ({ Name: name, BucketRegion: env.region, CreationDate: 0 })),
    }),
    HeadBucket: (input) => ({ BucketRegion: requireBucket(live, input).env.region }),
    GetBucketLocation(input) {
      const { region } = requireBucket(live, input).env;
      return { LocationConstraint: region === 'us-east-1' ? null : region };
    },
    GetBucketEncryption(input) {
      const { name } = requireBucket(live, input);
      const properties = live.read(({ world }) => findBucketProperties(world, name)) ?? {};
      const path = 'BucketEncryption.ServerSideEncryptionConfiguration';
      const [rule = DEFAULT_ENCRYPTION] = filterObjects([...collectAtPath(properties, path)]);
      const applied = getMember(rule, 'ServerSideEncryptionByDefault') ?? null;
      return {
        ServerSideEncryptionConfiguration: {
          Rules: [{ ...rule, ApplyServerSideEncryptionByDefault: applied }],
        },
      };
    },
  };
}

/** @throws ApiError `NoSuchBucket` */
export function requireBucket(live: LiveAccount, input: JsonObject): Bucket {
  const bucket = live.read(({ world }) => findBucket(world, String(input.Bucket)));
  if (bucket !== undefined) return bucket;
  throw new ApiError('NoSuchBucket', 'The specified bucket does not exist');
}
