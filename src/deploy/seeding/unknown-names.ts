import { isObject, suggestName } from '../../base/common/index.ts';
import { listScenarioReferences, type ScenarioReference } from '../../input/scenario/index.ts';
import type { ScenarioInput } from '../requests/index.ts';
import { readScenarioSource, type StackTarget } from '../targets/targets.ts';

type StackInput = Pick<StackTarget, 'template' | 'parameters'>;

/**
 * Reports scenario entries for resources that no template declares. Stays silent if they could come
 * from unselected or nested stacks, a transform or a loop.
 */
export function findUnknownScenarioNames(
  scenario: ScenarioInput | undefined,
  stacks: readonly StackInput[],
  selected: readonly string[],
): readonly string[] {
  if (scenario === undefined || selected.length > 0 || !stacks.every(isSelfContained)) return [];
  const logicalIds = stacks.flatMap((stack) => Object.keys(getResources(stack)));
  const texts = stacks.map(({ template, parameters }) =>
    JSON.stringify([template.body, parameters]),
  );
  return listScenarioReferences(...readScenarioSource(scenario))
    .filter(({ name, isLogicalId }) => {
      if (logicalIds.includes(name)) return false;
      if (isLogicalId) return true;
      // Clusters and alarms can exist outside the template, so report only likely typos.
      const isMentioned = texts.some((text) => text.includes(JSON.stringify(name)));
      return name !== 'default' && !isMentioned && suggestName(name, logicalIds) !== undefined;
    })
    .map((named) => formatNote(named, suggestName(named.name, logicalIds)));
}

function formatNote(
  { key, name, span }: ScenarioReference,
  suggestion: string | undefined,
): string {
  const location = `${span.file}:${span.line}:${span.column}`;
  const hint =
    suggestion === undefined ? 'The entry has no effect.' : `Did you mean "${suggestion}"?`;
  return `${location}: ${key} refers to "${name}", which is not in any template. ${hint}`;
}

function isSelfContained(stack: StackInput): boolean {
  const resources = Object.entries(getResources(stack));
  const { Transform: transform } = stack.template.body;
  return (
    transform === undefined &&
    resources.every(
      ([id, resource]) =>
        !id.startsWith('Fn::') &&
        !(isObject(resource) && resource['Type'] === 'AWS::CloudFormation::Stack'),
    )
  );
}

function getResources({ template }: StackInput) {
  const { Resources: resources } = template.body;
  return isObject(resources) ? resources : {};
}
