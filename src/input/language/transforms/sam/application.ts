import { isObject } from '../../../../base/common/index.ts';
import { addMainResource, reject, type SamNode } from './expansion.ts';
import { isIntrinsic, pick, toTagList } from './values.ts';

/**
 * Converts an application to a nested stack. The template of a published application is in an
 * AWS-owned bucket and is not available locally.
 */
export function expandApplication(node: SamNode): void {
  const { id, properties } = node;
  const { Location: location } = properties;
  const isPublished = isObject(location) && !isIntrinsic(location);
  for (const name of isPublished ? ['ApplicationId', 'SemanticVersion'] : []) {
    if (isPublished && location[name] === undefined)
      reject(
        node,
        'Location',
        `Resource is missing the required [${name}] property.`,
        `Add ${name} under Location.`,
      );
  }
  const source = pick(
    location,
    'serverlessrepo:applicationId=ApplicationId serverlessrepo:semanticVersion=SemanticVersion',
  );
  addMainResource(node, 'AWS::CloudFormation::Stack', {
    ...pick(properties, 'Parameters NotificationARNs TimeoutInMinutes'),
    TemplateURL: isPublished
      ? `https://awsserverlessrepo-changesets.s3.amazonaws.com/${id}`
      : location,
    Tags: toTagList({ 'lambda:createdBy': 'SAM' }, properties['Tags'], source),
  });
}
