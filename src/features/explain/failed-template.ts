import {
  type DescribeResponses,
  listNamedResources,
  type ObservedOperation,
  readObjects,
  readStringField,
  type StackEvidence,
  toPascalCase,
} from '../../analysis/evidence/index.ts';
import {
  getAtPath,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type Path,
} from '../../base/common/index.ts';
import { editTemplate, type Template, type TemplateEdit } from '../../input/template/index.ts';

/** The members that have the same shape in the ECS API and in a template, and hold no secrets. */
const TASK_MEMBERS = ['Cpu', 'Memory', 'RuntimePlatform'];
const CONTAINER_MEMBERS = [
  ...['Image', 'Cpu', 'Memory', 'MemoryReservation', 'Essential', 'Command', 'EntryPoint'],
  ...['HealthCheck', 'DependsOn', 'StartTimeout', 'PortMappings'],
];

/**
 * Approximates the template of an update that was rolled back, by applying the differences between
 * the restored and the failed task definitions to the restored template.
 *
 * @returns undefined if no task definition differs, or a difference cannot be applied
 */
export async function rebuildFailedTemplate(
  restored: Template,
  { resources }: StackEvidence,
  { events }: ObservedOperation,
  { taskDefinitions }: DescribeResponses,
): Promise<string | undefined> {
  const findDefinition = (arn: JsonValue | undefined) => {
    const found = taskDefinitions.find(({ taskDefinitionArn }) => taskDefinitionArn === arn);
    return arn && found ? toPascalCase(found) : undefined;
  };
  const edits = listNamedResources(events).flatMap(({ logicalId, physicalId }) => {
    const current = resources.find((item) => item['LogicalResourceId'] === logicalId);
    const [before, after] = [current?.['PhysicalResourceId'], physicalId].map(findDefinition);
    if (before === undefined || after === undefined) return [];
    return listEdits(restored.body, ['Resources', logicalId, 'Properties'], before, after);
  });
  const applicable = edits.filter((edit) => edit !== undefined);
  if (edits.length === 0 || applicable.length < edits.length) return undefined;
  return editTemplate(restored, applicable);
}

/** An undefined item stands for a difference that no edit expresses. */
function listEdits(
  body: JsonObject,
  path: Path,
  before: JsonObject,
  after: JsonObject,
): readonly (TemplateEdit | undefined)[] {
  const [declared = [], previous = [], failed = []] = [getAtPath(body, path), before, after].map(
    (definition) => readObjects(definition, 'ContainerDefinitions'),
  );
  if (previous.length !== failed.length) return [undefined];
  const containerEdits = failed.flatMap((container) => {
    const hasName = (item: JsonObject) => item['Name'] === readStringField(container, 'Name');
    const [index, old] = [declared.findIndex(hasName), previous.find(hasName)];
    if (index < 0 || old === undefined) return [undefined];
    return compare([...path, 'ContainerDefinitions', index], CONTAINER_MEMBERS, old, container);
  });
  return [...compare(path, TASK_MEMBERS, before, after), ...containerEdits];
}

function compare(path: Path, members: readonly string[], before: JsonObject, after: JsonObject) {
  return members
    .filter((member) => !jsonEquals(before[member] ?? null, after[member] ?? null))
    .map((member) => {
      const value = after[member];
      return value === undefined ? undefined : { path: [...path, member], value };
    });
}
