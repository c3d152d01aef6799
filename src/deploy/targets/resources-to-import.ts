import { isObject, type JsonObject, type JsonValue, UserError } from '../../base/common/index.ts';
import type { ResourceToImport } from '../../cloudformation/change-sets/index.ts';
import { readData } from './read-text.ts';

const SHAPE =
  '[{"ResourceType": "AWS::S3::Bucket", "LogicalResourceId": "Logs", "ResourceIdentifier": {"BucketName": "…"}}]';

/**
 * Reads the format of `aws cloudformation create-change-set --resources-to-import`.
 *
 * @throws UserError if the file is malformed or an entry has no identifier
 */
export function readResourcesToImport(file: string): readonly ResourceToImport[] {
  const list = readData(file, `Specify a JSON or YAML file such as ${SHAPE}.`, createFileError);
  if (!Array.isArray(list)) throw createFileError(file, 'expected a list');
  return toResourcesToImport(list, file);
}

export function toResourcesToImport(
  list: readonly JsonValue[],
  file: string,
): readonly ResourceToImport[] {
  return list.map((entry, index) => {
    const { ResourceType: type, LogicalResourceId: logicalId } = isObject(entry) ? entry : {};
    if (typeof type !== 'string' || typeof logicalId !== 'string') {
      throw createFileError(file, `entry ${index + 1} requires ResourceType and LogicalResourceId`);
    }
    return { type, logicalId, identifier: readIdentifier(entry as JsonObject, index) };
  });
}

function readIdentifier({ ResourceIdentifier: identifier }: JsonObject, index: number): JsonObject {
  if (isObject(identifier) && Object.keys(identifier).length > 0) return identifier;
  throw new UserError(
    'ValidationError',
    `1 validation error detected: Value null at 'resourcesToImport.${index + 1}.member.resourceIdentifier' failed to satisfy constraint: Member must not be null`,
    { hint: `Add a ResourceIdentifier to each entry, as in ${SHAPE}.` },
  );
}

function createFileError(file: string, why: string): UserError {
  return new UserError('InvalidOption', `Invalid --resources-to-import file ${file}: ${why}`, {
    hint: `Use the format ${SHAPE}.`,
  });
}
