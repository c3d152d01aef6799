import { findResource } from '../../aws/resources/index.ts';
import {
  decodeText,
  type Environment,
  type EnvironmentKey,
  parseEnvironmentKey,
} from '../../base/common/index.ts';
import type { ObjectStore } from '../../base/store/index.ts';
import type { World } from '../world/index.ts';

export interface Bucket {
  readonly name: string;
  readonly env: Environment;
  /** Its folder in the object store. A new bucket with the name of a deleted one starts empty. */
  readonly folder: string;
}

const BUCKET = 'AWS::S3::Bucket';

/** A world is plain data, so it cannot refer to the store that holds its S3 objects. */
const objectStores = new WeakMap<World, ObjectStore>();

/** Has no effect on a copy that already shares the objects of its original. */
export function attachObjects(world: World, objects: ObjectStore): World {
  if (!objectStores.has(world)) objectStores.set(world, objects);
  return world;
}

export function shareObjects(original: World, copy: World): World {
  const objects = objectStores.get(original);
  return objects === undefined ? copy : attachObjects(copy, objects);
}

/** Lists the buckets of stacks, the scenario and CreateBucket, in all environments. */
export function listBuckets(world: World): readonly Bucket[] {
  return Object.entries(world.accounts).flatMap(([key, { s3, other }]) => {
    const env = parseEnvironmentKey(key as EnvironmentKey);
    const tokens = Object.entries(other.madeBy[BUCKET] ?? {});
    return Object.keys({ ...s3.buckets, ...other.resources[BUCKET] }).map((name) => {
      const token = tokens.find(([, created]) => created === name)?.[0];
      return { name, env, folder: `bucket ${name} ${token ?? ''}` };
    });
  });
}

export function findBucket(world: World, name: string): Bucket | undefined {
  return listBuckets(world).find((bucket) => bucket.name === name);
}

/** Returns undefined for a bucket that no stack created. */
export function findBucketProperties(world: World, name: string) {
  return Object.values(world.accounts)
    .map(({ other }) => findResource(other, BUCKET, name))
    .find((properties) => properties !== undefined);
}

export function hasObjects(world: World, bucketName: string): boolean {
  const bucket = findBucket(world, bucketName);
  return bucket !== undefined && (objectStores.get(world)?.list(bucket.folder).length ?? 0) > 0;
}

/** Reads an object that was uploaded to `serve`, such as the one that a TemplateURL names. */
export function readObjectText(world: World, bucketName: string, key: string): string | undefined {
  const bucket = findBucket(world, bucketName);
  const object = bucket && objectStores.get(world)?.get(bucket.folder, key);
  return object && decodeText(object.content);
}
