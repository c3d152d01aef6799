import { type JsonObject, mapPairs, STACK_TYPE, toStringMap } from '../../../base/common/index.ts';
import { readAll, tryRead } from '../../../base/sdk/index.ts';
import { keepDeclaredParameters } from '../../../deploy/targets/base-targets.ts';
import {
  addDeployedTemplates,
  openDeployedTarget,
} from '../../../deploy/targets/deployed-targets.ts';
import { restoreCharacters } from '../../../deploy/targets/lost-characters.ts';
import { listNestedResources } from '../../../deploy/targets/nested-template.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { findStack, listExistingResources } from '../stack-tree.ts';
import { compileStacks } from './compile-stacks.ts';
import { addMissing, type Facts } from './facts.ts';

/** Such a stack is no base for an update. */
const WITHOUT_RESOURCES = ['REVIEW_IN_PROGRESS', 'ROLLBACK_COMPLETE', 'DELETE_COMPLETE'];
/** The template of such a stack describes resources that it does not have. */
const HALF_DEPLOYED = ['CREATE_FAILED', 'UPDATE_FAILED'];

/** Reads the deployed version of a stack, if it has one. */
export async function readDeployedStack(facts: Facts, head: StackTarget): Promise<void> {
  const { stackName } = head;
  await tryRead(`the deployed stack ${stackName}`, facts.unread.stacks, async () => {
    const stack = await findStack(facts.reader, stackName);
    const status = stack?.StackStatus ?? '';
    if (stack === undefined) addMissing(facts, 'stacks', stackName);
    if (status === 'ROLLBACK_COMPLETE') facts.rolledBack.push(stackName);
    if (stack === undefined || WITHOUT_RESOURCES.includes(status)) return;
    if (HALF_DEPLOYED.includes(status))
      facts.unread.resources.push(
        `Stack ${stackName} is in ${status}, so it may not match its template`,
      );
    if (stack.RoleARN !== undefined) facts.serviceRoles.set(stackName, stack.RoleARN);
    // Each nested stack is named as in `toProvisionalName`.
    const templates = new Map<string, string>();
    const tree = { root: stackName, templates };
    const template = await readTree(facts, stack.StackId ?? stackName, [], tree);
    const own = facts.deployed.filter(({ root }) => root === stackName);
    const parameters = (stack.Parameters ?? []).filter(
      ({ ParameterValue }) => ParameterValue !== '****',
    );
    const resolved = parameters.filter(({ ResolvedValue }) => ResolvedValue !== undefined);
    const entry = {
      status,
      ...(stack.StackName && stack.StackName !== stackName && { name: stack.StackName }),
      ...toSection('parameters', mapPairs(parameters, 'ParameterKey', 'ParameterValue')),
      ...toSection('ssm', mapPairs(resolved, 'ParameterValue', 'ResolvedValue')),
      ...toSection('tags', mapPairs(stack.Tags, 'Key', 'Value')),
      ...toSection(
        'resources',
        Object.fromEntries(own.map((one) => [one.path, one.physicalId]).sort()),
      ),
      template,
    };
    await restoreNestedCharacters(facts, head, entry, templates);
    facts.stacks.set(stackName, await addNestedTemplates(facts, head, entry, templates));
  });
}

/** Returns the stack's template, and collects its resources and nested templates. */
async function readTree(
  facts: Facts,
  StackName: string,
  parents: readonly string[],
  tree: { readonly root: string; readonly templates: Map<string, string> },
): Promise<string> {
  const { reader, owned } = facts;
  const addOwned = (type: string, id: string) =>
    owned.set(type, (owned.get(type) ?? new Set()).add(id));
  facts.roots.set(StackName, tree.root);
  const { StackResourceSummaries: resources = [] } = await readAll(
    reader,
    'cloudformation',
    'ListStackResources',
    { StackName },
  );
  for (const { type, physicalId: id, logicalId } of listExistingResources({ resources })) {
    if (id === '') continue;
    addOwned(type, id);
    const [stackName, steps] = [[tree.root, ...parents].join('-'), [...parents, logicalId]];
    const path = steps.join('/');
    facts.deployed.push({ root: tree.root, stackName, logicalId, path, type, physicalId: id });
    if (type === STACK_TYPE)
      tree.templates.set(`${stackName}-${logicalId}`, await readTree(facts, id, steps, tree));
  }
  const readTemplate = async (TemplateStage: 'Original' | 'Processed') =>
    (await reader.read('cloudformation', 'GetTemplate', { StackName, TemplateStage }))
      .TemplateBody ?? '';
  const original = await readTemplate('Original');
  // Included files and macros are not available locally.
  return /Fn::Transform|!Transform/.test(original) ? readTemplate('Processed') : original;
}

/** Only here is it known which local template a deployed nested template belongs to. */
async function restoreNestedCharacters(
  facts: Facts,
  head: StackTarget,
  entry: JsonObject,
  templates: Map<string, string>,
): Promise<void> {
  if (![...templates.values()].some((text) => text.includes('?'))) return;
  const parameters = { ...toStringMap(entry['parameters']), ...head.parameters };
  const { stacks } = await compileStacks({
    stacks: [keepDeclaredParameters({ ...head, parameters })],
    scenario: facts.own,
  });
  for (const { stackName, template } of stacks.map(({ target }) => target)) {
    const text = templates.get(stackName);
    if (text !== undefined) templates.set(stackName, restoreCharacters(text, template));
  }
}

/** Finds the URL of each nested template, one level of nesting at a time. */
async function addNestedTemplates(
  facts: Facts,
  head: StackTarget,
  entry: JsonObject,
  templates: ReadonlyMap<string, string>,
): Promise<JsonObject> {
  if (templates.size === 0) return entry;
  const inputs = {
    stacks: [openDeployedTarget(head, entry)],
    scenario: { ...facts.own, world: {} },
  };
  const { stacks } = await compileStacks(addDeployedTemplates(inputs, [entry]));
  const nested = Object.fromEntries(
    stacks.flatMap((parent) =>
      listNestedResources(parent).flatMap(({ logicalId, properties: { TemplateURL: url } }) => {
        const text = templates.get(`${parent.target.stackName}-${logicalId}`);
        return typeof url === 'string' && text !== undefined ? [[url, text]] : [];
      }),
    ),
  );
  const isComplete = Object.keys(nested).length <= Object.keys(entry['nested'] ?? {}).length;
  return isComplete ? entry : addNestedTemplates(facts, head, { ...entry, nested }, templates);
}

function toSection(name: string, section: JsonObject): JsonObject {
  return Object.keys(section).length === 0 ? {} : { [name]: section };
}
