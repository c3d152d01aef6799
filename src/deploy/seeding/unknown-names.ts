import {
  isEcsServiceType,
  isObject,
  type JsonObject,
  suggestName,
  toObject,
} from '../../base/common/index.ts';
import { listScenarioReferences, type ScenarioReference } from '../../input/scenario/index.ts';
import type { ScenarioInput } from '../requests/index.ts';
import { readScenarioSource, type StackTarget } from '../targets/targets.ts';

type StackInput = Pick<StackTarget, 'template' | 'parameters'>;

/** The resources that a key of a scenario applies to. */
const APPLIES_TO: { readonly [key: string]: (type: string, resource: JsonObject) => boolean } = {
  'world.create_times': (type) => type !== 'AWS::ECS::Service',
  'world.not_empty': (type) => /Bucket$|Repository$/.test(type),
  'world.pauses': isEcsServiceType,
  'world.signals': (type, { CreationPolicy, UpdatePolicy }) =>
    type.includes('WaitCondition') || (CreationPolicy ?? UpdatePolicy) !== undefined,
};

/**
 * Reports scenario entries for resources and parameters that no template declares, or for the wrong
 * type of resource. Stays silent if they could come from unselected or nested stacks, a transform
 * or a loop.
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
  // A value that is passed although it is not declared is an error of its own.
  const parameters = stacks.flatMap((stack) =>
    Object.keys({ ...toObject(stack.template.body['Parameters']), ...stack.parameters }),
  );
  const listDeclared = (key: string) => (key === 'parameters' ? parameters : logicalIds);
  const references = listScenarioReferences(...readScenarioSource(scenario));
  const unknown = references
    .filter(({ key, name, isLogicalId }) => {
      if (listDeclared(key).includes(name)) return false;
      if (isLogicalId) return true;
      // Clusters and alarms can exist outside the template, so report only likely typos.
      const isMentioned = texts.some((text) => text.includes(JSON.stringify(name)));
      return name !== 'default' && !isMentioned && suggestName(name, logicalIds) !== undefined;
    })
    .map((named) => formatNote(named, suggestName(named.name, listDeclared(named.key))));
  return [...unknown, ...references.flatMap((named) => describeWrongType(named, stacks))];
}

function describeWrongType(
  { key, name, span }: ScenarioReference,
  stacks: readonly StackInput[],
): readonly string[] {
  const applies = APPLIES_TO[key];
  const resources = stacks.map((stack) => getResources(stack)[name]).filter(isObject);
  const type = resources[0]?.['Type'];
  if (applies === undefined || typeof type !== 'string') return [];
  if (resources.some((one) => applies(String(one['Type']), one))) return [];
  const location = `${span.file}:${span.line}:${span.column}`;
  return [`${location}: ${key} does not apply to the ${type} "${name}". The entry has no effect.`];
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
