import type { JsonObject } from '../../base/common/index.ts';
import type { ResourceModel } from '../../input/language/index.ts';
import { type PlannedReferences, previewProperties, previewValue } from './planned-properties.ts';

/** Converts a resource to template format, omitting unset policies. */
export function toTemplateAttributes(resource: ResourceModel): JsonObject {
  const { properties, metadata, creationPolicy, updatePolicy } = resource;
  const { deletionPolicy, updateReplacePolicy } = resource;
  return {
    Properties: properties,
    ...(metadata === undefined ? {} : { Metadata: metadata }),
    ...(creationPolicy === undefined ? {} : { CreationPolicy: creationPolicy }),
    ...(updatePolicy === undefined ? {} : { UpdatePolicy: updatePolicy }),
    ...(updateReplacePolicy === undefined ? {} : { UpdateReplacePolicy: updateReplacePolicy }),
    ...(deletionPolicy === 'Delete' ? {} : { DeletionPolicy: deletionPolicy }),
  };
}

/** Converts a resource to change set format (CloudFormation rule C9). */
export function previewAttributes(
  resource: ResourceModel,
  references?: PlannedReferences,
): JsonObject {
  const { Properties: _, ...attributes } = toTemplateAttributes(resource);
  return {
    Properties: previewProperties(resource.properties, references),
    ...(previewValue(attributes, references) as JsonObject),
  };
}
