import { isObject, type JsonObject, type JsonValue, toObject } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { isForEachKey } from '../intrinsics/functions.ts';
import { NO_VALUE } from '../intrinsics/no-value.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import {
  createExtensionContext,
  createExtensionError,
  type ExtensionContext,
} from './extension-context.ts';
import { checkLoopNames } from './loops.ts';
import { type NodeOriginMap, replaceTemplateBody } from './origins.ts';
import { rewrite } from './rewrite.ts';
import type { TransformContext } from './static-evaluator.ts';

/**
 * Expands AWS::LanguageExtensions into standard template syntax (CloudFormation rules F36 to F41).
 *
 * Standard functions remain in place, so their errors are reported as usual. Conditions are
 * expanded first because resources may depend on them.
 */
export function applyLanguageExtensions(
  template: Template,
  transformContext: TransformContext,
): Template {
  const origins: NodeOriginMap = new WeakMap();
  const initial = createExtensionContext(template, origins, new Map(), transformContext);
  rejectMisplacedLoops(initial);
  checkLoopNames(initial);
  const withConditions = replaceSections(initial, {
    Conditions: rewriteSection('Conditions', initial),
  });
  const conditions = new Map(Object.entries(toObject(withConditions.body['Conditions'])));
  const context = createExtensionContext(withConditions, origins, conditions, transformContext);
  const sections = {
    Resources: rewriteSection('Resources', context),
    Outputs: rewriteSection('Outputs', context),
  };
  const extended = replaceSections(context, sections);
  const finalContext = createExtensionContext(extended, origins, conditions, transformContext);
  evaluateAttributes('Resources', conditions, finalContext);
  evaluateAttributes('Outputs', conditions, finalContext);
  return extended;
}

type Section = 'Conditions' | 'Resources' | 'Outputs';

/** Ignores undefined sections. */
function replaceSections(
  { template, origins }: ExtensionContext,
  sections: { readonly [Name in Section]?: JsonValue | undefined },
): Template {
  const rewritten = Object.entries(sections).filter((entry): entry is [string, JsonValue] => {
    return entry[1] !== undefined;
  });
  return replaceTemplateBody(
    template,
    { ...template.body, ...Object.fromEntries(rewritten) },
    origins,
  );
}

function rewriteSection(name: Section, context: ExtensionContext): JsonValue | undefined {
  const section = context.template.body[name];
  if (section === undefined) return undefined;
  const rewritten = rewrite(section, descend(undefined, name), context);
  if (isObject(rewritten)) checkNames(rewritten, context);
  return rewritten;
}

/** Keys that a loop generates in a section must be valid logical IDs. */
function checkNames(section: JsonObject, context: ExtensionContext): void {
  for (const [key, { at }] of context.origins.get(section) ?? []) {
    if (/^[a-zA-Z0-9]+$/.test(String(key))) continue;
    const hint = 'Use &{Identifier} to remove non-alphanumeric characters.';
    throw createExtensionError(context, `OutputKey '${key}' should be alphanumeric`, at, hint);
  }
}

/** Loops are only valid in Resources, Conditions and Outputs. Parameters were checked earlier. */
function rejectMisplacedLoops(context: ExtensionContext): void {
  for (const section of ['Mappings', 'Rules']) {
    const loop = Object.keys(toObject(context.template.body[section])).find(isForEachKey);
    if (loop === undefined) continue;
    const hint = 'Use Fn::ForEach only in Resources, Conditions and Outputs.';
    const at = descend(undefined, section, loop);
    throw createExtensionError(context, 'Error parsing the template', at, hint);
  }
}

/** Resource and output attributes that allow functions without the transform. */
const DYNAMIC_ATTRIBUTES: ReadonlySet<string> = new Set([
  'CreationPolicy',
  'Metadata',
  'Properties',
  'UpdatePolicy',
  'Export',
  'Value',
]);

/** Evaluates functions in attributes that must otherwise be literal (CloudFormation rule F41). */
function evaluateAttributes(
  name: Section,
  conditions: ReadonlyMap<string, JsonValue>,
  context: ExtensionContext,
): void {
  for (const [key, declaration] of Object.entries(toObject(context.template.body[name]))) {
    if (!isObject(declaration)) continue;
    const at = descend(undefined, name, key);
    for (const attribute of Object.keys(declaration)) {
      if (!DYNAMIC_ATTRIBUTES.has(attribute))
        evaluateAttribute(declaration, attribute, at, context);
    }
    const condition = declaration['Condition'];
    if (typeof condition !== 'string' || conditions.has(condition)) continue;
    const hint =
      'Specify a declared condition. If its name contains a loop identifier, use Fn::Sub.';
    const message = `Key ${condition} is missing in the map.`;
    throw createExtensionError(context, message, descend(at, 'Condition'), hint);
  }
}

/** Mutates the declaration, which is not shared yet. Unresolvable values remain in place. */
function evaluateAttribute(
  declaration: JsonObject,
  attribute: string,
  at: LinkedPath,
  { evaluator }: ExtensionContext,
): void {
  const value = declaration[attribute];
  if (typeof value !== 'object' || value === null) return;
  const found = evaluator.evaluate(value, descend(at, attribute));
  if (found === NO_VALUE) delete declaration[attribute];
  else if (found !== undefined) declaration[attribute] = found;
}
