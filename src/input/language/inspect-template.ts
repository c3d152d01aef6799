import {
  appendChoices,
  type Hint,
  joinHelp,
  type LogicalId,
  toHelp,
} from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import { type TemplateErrors, tryOrCollect } from './collect-errors.ts';
import { type ResourceDependencies, validateNoCycles } from './cycles.ts';
import { didYouMean, toTemplateError } from './errors.ts';
import { PSEUDO_PARAMETERS } from './intrinsics/functions.ts';
import { type Inspection, inspectValue } from './intrinsics/inspect.ts';
import { inspectLogic, type LogicInspection } from './intrinsics/inspect-logic.ts';
import { descend, flattenPath, type LinkedPath } from './linked-path.ts';
import { formatDynamicExportError } from './messages.ts';
import type { ParameterUses } from './parameters/references.ts';
import { omitCircularNames } from './referable-names.ts';
import type { ResourceDeclaration } from './sections/resources.ts';
import { inspectRule } from './sections/rules.ts';
import type { TemplateSections } from './sections/sections.ts';

/**
 * Validates functions and names without evaluating them, adding to `errors` (CloudFormation rules
 * T27, T28, T30, V2).
 *
 * @returns the parameter uses, which guide placeholder generation
 */
export function inspectTemplate(
  template: Template,
  sections: TemplateSections,
  errors: TemplateErrors,
): ParameterUses {
  const uses = new Map<string, LinkedPath[]>();
  const onParameterUse = (parameter: string, at: LinkedPath) => {
    const known = uses.get(parameter);
    if (known === undefined) uses.set(parameter, [at]);
    else known.push(at);
  };
  const base = {
    template,
    sections,
    errors,
    staticOnlyError: undefined,
    onParameterUse,
    onDependency: () => undefined,
    reportedNames: new Set<string>(),
  };
  inspectLogicSections(base);
  inspectResources({ ...base, resources: true, unresolved: new Map() });
  inspectOutputs({ ...base, resources: true, unresolved: new Map() });
  return uses;
}

/** Validates Conditions and Rules, which cannot reference resources. */
export function inspectLogicSections(base: Omit<Inspection, 'resources' | 'unresolved'>): void {
  const { template, sections } = base;
  for (const section of ['Conditions', 'Rules'] as const) {
    const inspection: LogicInspection = {
      ...base,
      section,
      resources: false,
      unresolved: new Map(),
      unresolvedConditions: new Map(),
    };
    if (section === 'Conditions') {
      for (const [name, value] of sections.conditions) {
        inspectLogic(value, descend(undefined, section, name), inspection);
      }
    } else {
      for (const [name, rule] of sections.rules) {
        tryOrCollect(inspection.errors, () => inspectRule(name, rule, inspection));
      }
    }
    const reported = createUnresolvedErrors(template, inspection.unresolved, {
      known: [...sections.parameters.keys()],
      message: (names) =>
        `Template format error: Unresolved dependencies [${names}]. Cannot reference resources in the ${section} block of the template`,
    });
    inspection.errors.push(...reported);
    reportUnresolvedConditions(inspection, section, inspection.unresolvedConditions);
  }
}

function inspectResources(inspection: Inspection): void {
  const { template, sections, errors } = inspection;
  const conditions = new Map<string, LinkedPath>();
  const unconditional: ResourceDependencies[] = [];
  for (const [, resource] of sections.resources) {
    const { at, condition } = resource;
    const node = inspectResource(resource, inspection);
    if (condition === undefined) unconditional.push(node);
    else if (!sections.conditions.has(condition))
      conditions.set(condition, descend(at, 'Condition'));
  }
  reportUndeclaredNames(inspection, formatUnresolvedInResources);
  reportUnresolvedConditions(inspection, 'Resources', conditions);
  // Cycles that depend on conditions are checked after the conditions are evaluated.
  tryOrCollect(errors, () => validateNoCycles(template, unconditional));
}

/** @returns the resource's unconditional dependencies */
function inspectResource(
  resource: ResourceDeclaration,
  inspection: Inspection,
): ResourceDependencies {
  const { logicalId, at, dependsOn, properties, attributes, policies } = resource;
  const { sections, unresolved } = inspection;
  for (const { name, at: path } of dependsOn) {
    if (!sections.resources.has(name) && !unresolved.has(name)) unresolved.set(name, path);
  }
  const dependencies = new Map(dependsOn.map((entry) => [entry.name, entry.at]));
  const onDependency = (name: LogicalId, path: LinkedPath) => dependencies.set(name, path);
  inspectValue(properties, descend(at, 'Properties'), { ...inspection, onDependency });
  for (const [key, value] of Object.entries(attributes)) {
    inspectValue(value, descend(at, key), inspection);
  }
  for (const [key, value] of Object.entries(policies)) {
    inspectValue(value, descend(at, key), { ...inspection, resources: false });
  }
  const selfReference = dependencies.get(logicalId);
  dependencies.delete(logicalId);
  return { logicalId, dependencies, ...(selfReference === undefined ? {} : { selfReference }) };
}

function inspectOutputs(inspection: Inspection): void {
  const { sections } = inspection;
  const conditions = new Map<string, LinkedPath>();
  for (const [name, { at, value, exportName, condition }] of sections.outputs) {
    if (condition !== undefined && !sections.conditions.has(condition)) {
      conditions.set(condition, descend(at, 'Condition'));
    }
    inspectValue(value, descend(at, 'Value'), inspection);
    if (exportName === undefined) continue;
    const staticOnlyError = formatDynamicExportError(name);
    inspectValue(exportName, descend(at, 'Export', 'Name'), { ...inspection, staticOnlyError });
  }
  reportUndeclaredNames(inspection, formatUnresolvedInOutputs);
  reportUnresolvedConditions(
    inspection,
    'Outputs',
    conditions,
    (names) => `Template format error: Condition ${names} is not defined.`,
  );
}

function reportUndeclaredNames(
  { template, sections, errors, unresolved, reportedNames }: Inspection,
  message: UnresolvedOptions['message'],
): void {
  const names = new Map([...unresolved].filter(([name]) => !reportedNames?.has(name)));
  const known = [...sections.resources.keys(), ...sections.parameters.keys()];
  errors.push(...createUnresolvedErrors(template, names, { known, message, sections }));
  for (const name of names.keys()) reportedNames?.add(name);
}

/** The message for undeclared names in Resources (CloudFormation rule T27). */
export function formatUnresolvedInResources(names: string): string {
  return `Template format error: Unresolved resource dependencies [${names}] in the Resources block of the template`;
}

/** AWS omits the usual prefix for Outputs (CloudFormation rule T28). */
export function formatUnresolvedInOutputs(names: string): string {
  return `Unresolved resource dependencies [${names}] in the Outputs block of the template`;
}

interface UnresolvedOptions {
  readonly known: readonly string[];
  /** Set if `known` has resources, of which some could form a cycle. */
  readonly sections?: TemplateSections;
  message(names: string): string;
  hint?(name: string): string;
}

/** Creates one error that lists all unresolved names, as CloudFormation does. */
export function createUnresolvedErrors(
  template: Template,
  unresolved: ReadonlyMap<string, LinkedPath>,
  options: UnresolvedOptions,
): TemplateErrors {
  const entries = [...unresolved].map(([name, at]) => {
    const { known: all, sections } = options;
    const known = sections ? omitCircularNames(all, at, sections) : all;
    const label = `${name} (line ${template.locate(flattenPath(at)).line})`;
    return { name, at, known, label, hint: findNameHint(name, at, known, options) };
  });
  const [first] = entries;
  if (first === undefined) return [];
  const groups = Map.groupBy(entries, ({ hint }) => hint && toHelp(hint).hint);
  const hints = [...groups.values()].map((group) => {
    const { name, known, hint } = group[0] ?? first;
    const labels = entries.length === 1 ? first.name : group.map(({ label }) => label).join(', ');
    if (hint !== undefined) return entries.length === 1 ? hint : joinHelp(`${labels}:`, hint);
    const instruction = `Declare ${labels} under Parameters or Resources.`;
    return appendChoices(instruction, 'Declared names', name, known);
  });
  const message = options.message([...unresolved.keys()].join(', '));
  return [toTemplateError(template, message, first.at, joinHelp(...hints))];
}

/** Returns undefined if nothing suggests another mistake than a missing declaration. */
function findNameHint(
  name: string,
  at: LinkedPath,
  referable: readonly string[],
  { known, hint }: UnresolvedOptions,
): Hint | undefined {
  if (hint === undefined && isShellVariable(name, at)) return formatShellHint(name);
  if (known.includes(name)) return 'Resources cannot be referenced here.';
  return didYouMean(name, referable, hint?.(name) ?? formatReferenceHint(name, known)) || undefined;
}

function formatReferenceHint(name: string, known: readonly string[]): Hint {
  const [resource = '', ...attribute] = name.split('.');
  if (attribute.length > 0 && known.includes(resource))
    return `Use !GetAtt ${name} to reference an attribute.`;
  if (name.includes('!')) return 'Use a list for multiple references: [!Ref One, !Ref Other].';
  return didYouMean(name, name.startsWith('AWS::') ? PSEUDO_PARAMETERS : [], '');
}

/** An uppercase name in Fn::Sub is probably intended as a shell variable. */
function isShellVariable(name: string, at: LinkedPath): boolean {
  return /^[A-Z][A-Z\d_]*$/.test(name) && flattenPath(at).includes('Fn::Sub');
}

function formatShellHint(name: string): string {
  return `Use \${!${name}} to pass \${${name}} to the shell.`;
}

function reportUnresolvedConditions(
  { template, sections, errors }: Inspection,
  section: string,
  unresolved: ReadonlyMap<string, LinkedPath>,
  wording?: (names: string) => string,
): void {
  const reported = createUnresolvedErrors(template, unresolved, {
    known: [...sections.conditions.keys()],
    message: (names) =>
      wording?.(names) ??
      `Template format error: Unresolved condition dependencies [${names}] in the ${section} block of the template`,
    hint: (name) =>
      appendChoices(
        'Declare the condition under Conditions.',
        'Declared conditions',
        name,
        sections.conditions.keys(),
      ),
  });
  errors.push(...reported);
}
