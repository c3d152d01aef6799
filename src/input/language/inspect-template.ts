import { appendChoices, type LogicalId } from '../../base/common/index.ts';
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
  const { template, sections, errors, unresolved } = inspection;
  const conditions = new Map<string, LinkedPath>();
  const unconditional: ResourceDependencies[] = [];
  for (const [, resource] of sections.resources) {
    const { at, condition } = resource;
    const node = inspectResource(resource, inspection);
    if (condition === undefined) unconditional.push(node);
    else if (!sections.conditions.has(condition))
      conditions.set(condition, descend(at, 'Condition'));
  }
  const reported = createUnresolvedErrors(template, unresolved, {
    known: [...sections.resources.keys(), ...sections.parameters.keys()],
    message: formatUnresolvedInResources,
  });
  errors.push(...reported);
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
  const { template, sections, errors, unresolved } = inspection;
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
  const reported = createUnresolvedErrors(template, unresolved, {
    known: [...sections.resources.keys(), ...sections.parameters.keys()],
    message: formatUnresolvedInOutputs,
  });
  errors.push(...reported);
  reportUnresolvedConditions(
    inspection,
    'Outputs',
    conditions,
    (names) => `Template format error: Condition ${names} is not defined.`,
  );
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
  message(names: string): string;
  hint?(name: string): string;
}

/** Creates one error per unresolved name. The first lists all names, as CloudFormation does. */
export function createUnresolvedErrors(
  template: Template,
  unresolved: ReadonlyMap<string, LinkedPath>,
  { known, message, hint }: UnresolvedOptions,
): TemplateErrors {
  const names = [...unresolved.keys()];
  return [...unresolved].map(([name, at], index) => {
    const fallback = hint?.(name) ?? formatReferenceHint(name, known);
    const text = message(index === 0 ? names.join(', ') : name);
    const isDeclared = known.includes(name);
    const reported = isDeclared
      ? 'Resources cannot be referenced here.'
      : didYouMean(name, known, fallback);
    const isShell = hint === undefined && isShellVariable(name, at);
    return toTemplateError(template, text, at, isShell ? formatShellHint(name) : reported);
  });
}

function formatReferenceHint(name: string, known: readonly string[]): string {
  const [resource = '', ...attribute] = name.split('.');
  if (attribute.length > 0 && known.includes(resource))
    return `Use !GetAtt ${name} to reference an attribute.`;
  if (name.includes('!')) return 'Use a list for multiple references: [!Ref One, !Ref Other].';
  const instruction = `Declare ${name} under Parameters or Resources.`;
  const pseudo = name.startsWith('AWS::') ? [...PSEUDO_PARAMETERS] : [];
  return didYouMean(name, pseudo, appendChoices(instruction, 'Declared names', name, known));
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
