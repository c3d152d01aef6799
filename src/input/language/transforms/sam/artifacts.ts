import { isObject, type JsonObject, toObject } from '../../../../base/common/index.ts';
import { packageLocalPaths, SOURCE_BUCKET } from '../../local-paths.ts';
import { markUnchecked, reject, resolveParameters, type SamNode } from './expansion.ts';
import { compact, type Optional, pick, toText } from './values.ts';

const LOCAL_FILES = 'local files and images, which `sam deploy` uploads';

/** Converts a location to Bucket, Key and Version. A local path is treated as uploaded. */
export function toS3Location(node: SamNode, property: string): JsonObject {
  const given = node.properties[property] ?? '.';
  // `sam build` resolves parameters in a local path.
  const resolved = resolveParameters(node, given);
  const path = toObject(resolved)['Fn::Sub'] ?? resolved;
  const location = typeof path === 'string' && !/^s3:|\$\{/.test(path) ? path : given;
  if (isObject(location)) {
    if (location['Bucket'] && location['Key']) return location;
    const message = `'${property}' requires Bucket and Key properties to be specified.`;
    reject(node, property, message, 'Specify Bucket and Key. Only they can contain functions.');
  }
  const text = toText(location);
  if (!text.startsWith('s3://')) {
    markUnchecked(node, LOCAL_FILES);
    return { Bucket: SOURCE_BUCKET, Key: text };
  }
  const [, Bucket, Key, Version] =
    /^s3:\/\/([^/]+)\/+([^?]*)(?:\?versionId=(.+))?/.exec(text) ?? [];
  if (Bucket !== undefined) return compact({ Bucket, Key, Version });
  const message = `'${property}' is not a valid S3 Uri of the form 's3://bucket/key' with optional versionId query parameter.`;
  return reject(node, property, message, 'Add the object key, or specify a local path.');
}

export function toCodeLocation(node: SamNode, property: string): JsonObject {
  const names = 'S3Bucket=Bucket S3Key=Key S3ObjectVersion=Version S3ObjectStorageMode=StorageMode';
  return pick(toS3Location(node, property), names);
}

/** An image that is built locally, or that has a local name, is treated as pushed to ECR. */
export function toImageUri(node: SamNode): Optional {
  const { ImageUri: uri } = node.properties;
  if (isObject(uri) || /\.dkr[.-]ecr|\{\{resolve:/.test(toText(uri))) return uri;
  if (uri == null && toObject(node.declaration['Metadata'])['Dockerfile'] === undefined)
    reject(
      node,
      'PackageType',
      "'ImageUri' must be set.",
      'Add ImageUri, or Dockerfile under Metadata.',
    );
  markUnchecked(node, LOCAL_FILES);
  const { accountId, region } = node.expansion.context.inputs;
  return `${accountId}.dkr.ecr.${region}.amazonaws.com/${node.id.toLowerCase()}:latest`;
}

/** `sam deploy` also uploads the local paths of ordinary resources. */
export function packageOrdinaryResource(node: SamNode): void {
  const properties = toObject(node.declaration['Properties']);
  const packaged = packageLocalPaths(node.type, properties);
  if (packaged === properties) return;
  markUnchecked(node, LOCAL_FILES);
  Object.assign(properties, packaged);
}
