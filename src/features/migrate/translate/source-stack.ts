// Reads how the rest of a template relates to its App Runner service.

import { filterObjects, getAtPath, type JsonValue } from '../../../base/common/index.ts';
import {
  type CompiledTemplate,
  findLateReferences,
  type ResourceModel,
} from '../../../input/language/index.ts';

export interface SourceStack {
  /** The logical IDs of all resources. */
  readonly resources: readonly string[];
  /** The resources and outputs that have the default URL. */
  readonly urlUsers: readonly string[];
  /** The ARN of the permissions boundary of the service's roles. */
  readonly boundary: string | undefined;
  readonly tags: readonly { readonly Key: string; readonly Value: string }[];
  /** Only a deployment determines the values of these. */
  readonly unknownTags: readonly string[];
  readonly hasUnknownBoundary: boolean;
}

export function readSourceStack(
  { model, template }: CompiledTemplate,
  service: ResourceModel,
): SourceStack {
  const resources = Object.values(model.resources);
  const listReferences = (value: JsonValue | undefined) => findLateReferences(value ?? null);
  const hasUrl = (value: JsonValue): boolean =>
    listReferences(value).some(
      (one) => one.logicalId === service.logicalId && one.attribute === 'ServiceUrl',
    );
  const { SourceConfiguration, InstanceConfiguration, Tags } = service.properties;
  // The new execution role does the work of the access role, so that role comes first.
  const [boundary] = [SourceConfiguration, InstanceConfiguration]
    .flatMap(listReferences)
    .flatMap(
      ({ logicalId }) => model.resources[logicalId]?.properties['PermissionsBoundary'] ?? [],
    );
  const written = filterObjects(
    getAtPath(template.body, ['Resources', service.logicalId, 'Properties', 'Tags']),
  );
  // A pseudo parameter can have a default value here.
  const tags = filterObjects(Tags).flatMap(({ Key, Value = '' }) => {
    const own = written.find((one) => one['Key'] === Key);
    const isKnown = own && !JSON.stringify(own).includes('AWS::');
    return isKnown && isLiteral(Key) && isLiteral(Value) ? { Key, Value } : [];
  });
  return {
    resources: resources.map(({ logicalId }) => logicalId),
    urlUsers: [
      ...resources
        .filter((one) => hasUrl(one.properties))
        .map((one) => `${one.logicalId} (${one.type})`),
      ...Object.entries(model.outputs).flatMap(([name, { value }]) =>
        hasUrl(value) ? `output ${name}` : [],
      ),
    ],
    boundary: isLiteral(boundary) ? boundary : undefined,
    tags,
    hasUnknownBoundary: boundary !== undefined && !isLiteral(boundary),
    unknownTags: filterObjects(Tags)
      .filter(({ Key }) => !tags.some((one) => one.Key === Key))
      .map(({ Key }) => (isLiteral(Key) ? `tag ${Key}` : 'a tag')),
  };
}

function isLiteral(value: JsonValue | undefined): value is string {
  return typeof value === 'string' && !value.includes('{{resolve:');
}
