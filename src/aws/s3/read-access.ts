// Says who can read a bucket without credentials of their own.

import {
  filterObjects,
  getMember,
  type JsonObject,
  type JsonValue,
  matchesGlob,
  parseObject,
  toArray,
} from '../../base/common/index.ts';
import {
  containsUnresolved,
  findResource,
  listResourcesOfType,
  type ResourceStore,
} from '../resources/index.ts';

export interface ReadAccess {
  /** Patterns of object keys, with the wildcards of IAM. */
  readonly keys: readonly string[];
  /** Without this permission, S3 answers 403 for a key that does not exist. */
  readonly canList: boolean;
}

/** Returns undefined if no stack has a policy for the bucket. */
function listStatements(
  store: ResourceStore,
  bucket: string,
  effect: 'Allow' | 'Deny' = 'Allow',
): readonly JsonObject[] | undefined {
  const documents = listResourcesOfType(store, 'AWS::S3::BucketPolicy').flatMap(
    ([, { Bucket, PolicyDocument: document }]) =>
      Bucket === bucket ? [typeof document === 'string' ? parseObject(document) : document] : [],
  );
  if (documents.length === 0) return undefined;
  return documents
    .flatMap((document) => filterObjects([getMember(document, 'Statement') ?? []].flat()))
    .filter(({ Effect }) => Effect === effect);
}

function toList(value: JsonValue | undefined): readonly string[] {
  return toArray([value ?? []].flat()).map(String);
}

function toAccess(statements: readonly JsonObject[], bucket: string): ReadAccess {
  const listResources = (action: string): readonly string[] =>
    statements
      .filter(({ Action }) => toList(Action).some((one) => matchesGlob(one.toLowerCase(), action)))
      .flatMap(({ Resource }) =>
        toList(Resource).map((arn) => arn.replace(/^arn:[^:]*:s3:::/, '')),
      );
  const keys = listResources('s3:getobject').flatMap((path) => {
    const [name = '', key = name.endsWith('*') ? '*' : undefined] = path.split(/\/(.*)/s);
    return key && matchesGlob(name, bucket) ? key : [];
  });
  return { keys, canList: listResources('s3:listbucket').some((one) => matchesGlob(one, bucket)) };
}

function isPublic({ Principal, Condition }: JsonObject): boolean {
  return Condition === undefined && toList(getMember(Principal, 'AWS') ?? Principal).includes('*');
}

/** A statement with a condition grants nothing here, so that a private object stays private. */
export function findPublicAccess(store: ResourceStore, bucket: string): ReadAccess {
  const block = findResource(store, 'AWS::S3::Bucket', bucket)?.['PublicAccessBlockConfiguration'];
  const isRestricted = String(getMember(block, 'RestrictPublicBuckets')) === 'true';
  const statements = isRestricted ? [] : (listStatements(store, bucket) ?? []);
  return toAccess(statements.filter(isPublic), bucket);
}

/** Lists the patterns of the keys that the policy lets nobody read. A denial with a condition is assumed not to apply. */
export function listDeniedKeys(store: ResourceStore, bucket: string): readonly string[] {
  return toAccess((listStatements(store, bucket, 'Deny') ?? []).filter(isPublic), bucket).keys;
}

/**
 * Returns what a distribution with an origin access control or identity can read. Conditions are assumed to hold.
 * Returns undefined if the policy is not in the stacks, or has unknown values.
 */
export function findDistributionAccess(
  store: ResourceStore,
  bucket: string,
): ReadAccess | undefined {
  const statements = listStatements(store, bucket);
  if (
    statements === undefined ||
    statements.some(({ Principal, Resource }) =>
      containsUnresolved([Principal ?? null, Resource ?? null]),
    )
  )
    return undefined;
  const isGranted = ({ Principal }: JsonObject): boolean =>
    /cloudfront|CanonicalUser|"\*"/i.test(JSON.stringify(Principal ?? null));
  return toAccess(statements.filter(isGranted), bucket);
}
