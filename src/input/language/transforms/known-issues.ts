import { filterObjects, getMember, isObject, type JsonValue } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';

/**
 * AWS::LanguageExtensions reportedly fails on container dependencies because it misinterprets their
 * `Condition` key. We assume that it succeeds and record the assumption.
 *
 * @see https://github.com/aws-cloudformation/cfn-language-discussion/issues/160
 */
export function listKnownIssueAssumptions({ body }: Template): readonly string[] {
  const resources = isObject(body['Resources']) ? Object.entries(body['Resources']) : [];
  const affected = resources.filter(([, resource]) => hasDependencies(resource));
  return affected.map(
    ([logicalId]) =>
      `AWS::LanguageExtensions accepts the container dependencies of ${logicalId} (users have reported the error "Fragment returned by transform AWS::LanguageExtensions is null" on AWS)`,
  );
}

function hasDependencies(resource: JsonValue): boolean {
  if (!isObject(resource) || resource['Type'] !== 'AWS::ECS::TaskDefinition') return false;
  const containers = filterObjects(getMember(resource['Properties'], 'ContainerDefinitions'));
  return containers.some((container) => container['DependsOn'] !== undefined);
}
