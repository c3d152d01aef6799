import { memoizeWeakly, UserError } from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import { getRequiredCapabilities } from './capabilities.ts';
import { runValidation, type TemplateErrors, tryOrCollect } from './collect-errors.ts';
import { compileOutputs } from './compile-outputs.ts';
import { compileResources } from './compile-resources.ts';
import type {
  CompiledTemplate,
  CompileInputs,
  CompileReport,
  TemplateLookups,
} from './compile-types.ts';
import { createScope } from './create-scope.ts';
import { validateNoCycles } from './cycles.ts';
import { inspectTemplate } from './inspect-template.ts';
import { evaluate } from './intrinsics/evaluate.ts';
import type { LogicContext } from './intrinsics/logic.ts';
import type { ResourceModel, StackModel } from './model.ts';
import { redirectModuleReferences } from './modules.ts';
import { listPlaceholderTexts } from './origins/invented-values.ts';
import { recordOrigins, recordRejection } from './origins/record.ts';
import { readParameters } from './parameters/declarations.ts';
import { indexNoEchoValues, type NoEchoValues } from './parameters/no-echo.ts';
import { toParameterReferences } from './parameters/references.ts';
import {
  type ParameterSources,
  type ResolvedParameter,
  resolveParameterValues,
} from './parameters/values.ts';
import { satisfyTemplateConstraints } from './placeholders/template-constraints.ts';
import type { Scope } from './scope.ts';
import { validateResourceTypes } from './sections/resource-types.ts';
import { createRuleContext, enforceAssertions, evaluateAssertions } from './sections/rules.ts';
import { readSections } from './sections/sections.ts';
import { toSourcePath } from './source-path.ts';
import { LANGUAGE_EXTENSIONS, readTransformSection } from './transforms/declarations.ts';
import { findNameUses } from './transforms/parameter-uses.ts';
import { applyTransforms, hasTransforms, needsAutoExpand } from './transforms/process.ts';

type CompileRequest = Pick<Scope, 'template' | 'inputs' | 'lookups' | 'report'>;

/**
 * Evaluates everything in a template that does not depend on a resource (see `StackModel`).
 *
 * Follows CloudFormation's order: structure, names and types, then parameters, rules, conditions,
 * resources and outputs (CloudFormation rule F1). With transforms, parameters are resolved first.
 * Errors that AWS detects after accepting the request are returned as `preflightFailure`.
 *
 * @throws UserError (ValidationError) with other errors from the same phase in `others`
 * @throws UserError (NotAvailable) for macros
 */
export function compile(
  template: Template,
  inputs: CompileInputs,
  lookups: TemplateLookups,
): CompiledTemplate {
  const report = createCompileReport(template);
  const request = { template: redirectModuleReferences(template), inputs, lookups, report };
  try {
    return hasTransforms(template) ? compileTransformed(request) : compilePlain(request);
  } catch (error) {
    if (error instanceof UserError) recordRejection(error, request);
    throw error;
  }
}

export function createCompileReport(template: Template): CompileReport {
  return {
    inventions: [],
    assumptions: [...template.warnings],
    storedValueAssumptions: [],
    imports: new Set(),
    parameterUses: [],
    otherUses: [],
    ssmOrigins: new Map(),
    preflightFailure: undefined,
    preflightHint: undefined,
    preflightPath: undefined,
  };
}

function compilePlain(request: CompileRequest): CompiledTemplate {
  const { sections, sources, parameters } = runValidation((errors) => {
    const parsed = readTemplate(request, false, errors);
    const usable = errors.length > 0 ? omitFitting(request) : request;
    const context = { ...usable, uses: parsed.uses, declarations: parsed.sections.parameters };
    const values =
      tryOrCollect(errors, () => resolveParameterValues(context)) ??
      new Map<string, ResolvedParameter>();
    return { sections: parsed.sections, sources: context, parameters: values };
  });
  const scope = adjustPlaceholders(createScope({ ...request, sections, parameters }), sources);
  const assertions = evaluateRules(scope);
  try {
    enforceAssertions(scope, assertions);
  } catch (error) {
    // A false assertion fails the stack, not the request (CloudFormation rule P20).
    return buildPreflightFailure(error, scope, false);
  }
  return buildResult(compileModel(scope, false), scope);
}

/** No value repairs the structure of a template, so its placeholders are neither fitted nor varied. */
function omitFitting({ inputs, lookups, ...rest }: CompileRequest): CompileRequest {
  const { listPropertyErrors, ...cheap } = lookups;
  return { ...rest, inputs: { ...inputs, onChoice: undefined }, lookups: cheap };
}

/** Errors during or after a transform fail the stack, not the request (CloudFormation rule F39). */
function compileTransformed(request: CompileRequest): CompiledTemplate {
  const transforms = readTransformSection(request.template);
  const extended = transforms.some(({ name }) => name === LANGUAGE_EXTENSIONS);
  const declarations = runValidation((errors) => readParameters(request.template, errors));
  const sources = {
    ...request,
    declarations,
    uses: findNameUses(request.template),
  };
  const initial = resolveParameterValues(sources);
  const expands = needsAutoExpand(request.template, transforms);
  const transform = (parameters: Scope['parameters']): Scope => {
    const context = { ...request, declarations, parameters };
    const processed = {
      ...request,
      template: applyTransforms(request.template, transforms, context),
    };
    const { sections } = runValidation((errors) => readTemplate(processed, extended, errors));
    return createScope({ ...processed, sections, parameters });
  };
  try {
    const scope = transform(initial);
    const { parameters } = adjustPlaceholders(scope, sources);
    // Transform again if a placeholder changed, because loops may iterate over it.
    const final = parameters === initial ? scope : transform(parameters);
    enforceAssertions(final, evaluateRules(final));
    return buildResult(compileModel(final, expands), final);
  } catch (error) {
    return buildPreflightFailure(error, { ...request, parameters: initial }, expands);
  }
}

/** Turns a validation error into a stack without resources that fails when it starts. */
function buildPreflightFailure(
  error: unknown,
  request: CompileRequest & Pick<Scope, 'parameters'>,
  expands: boolean,
): CompiledTemplate {
  if (!(error instanceof UserError) || error.code !== 'ValidationError') throw error;
  request.report.preflightFailure = error.message;
  const capabilities = getRequiredCapabilities([], expands);
  const parameters = toParameterModels(request.parameters);
  const model = {
    ...EMPTY_MODEL,
    parameters,
    capabilities,
    origins: recordRejection(error, request),
  };
  return { ...buildResult(model, request), preflightError: error };
}

const EMPTY_MODEL: Omit<StackModel, 'parameters' | 'capabilities'> = {
  conditions: {},
  resources: {},
  outputs: {},
  imports: [],
};

/** @param extended - whether AWS::LanguageExtensions produced the template */
function readTemplate(
  { template, lookups }: CompileRequest,
  extended: boolean,
  errors: TemplateErrors,
) {
  const sound = extended ? undefined : readSoundStructure(template);
  const sections = sound?.sections ?? readSections(template, extended, errors);
  errors.push(...validateResourceTypes(template, sections, lookups));
  return sound ?? { sections, uses: inspectTemplate(template, sections, errors) };
}

/** The structure depends on no input. Errors are not shared, because a compilation adds to them. */
const readSoundStructure = memoizeWeakly((template: Template) => {
  const errors: TemplateErrors = [];
  const structure = tryOrCollect(errors, () => {
    const sections = readSections(template, false, errors);
    return { sections, uses: inspectTemplate(template, sections, errors) };
  });
  return errors.length === 0 ? structure : undefined;
});

function adjustPlaceholders(scope: Scope, sources: ParameterSources): Scope {
  const withParameters = (parameters: Scope['parameters']) => createScope({ ...scope, parameters });
  if (!sources.inputs.invent) return scope;
  return satisfyTemplateConstraints(scope, { sources, withParameters, createLogicContext });
}

function evaluateRules(scope: Scope) {
  return evaluateAssertions(scope, createRuleContext(scope, createLogicContext(scope)));
}

function buildResult(
  model: StackModel,
  { template, inputs, report, parameters }: CompileRequest & Pick<Scope, 'parameters'>,
): CompiledTemplate {
  const { inventions, preflightFailure, preflightHint, preflightPath, preflightSpan } = report;
  const assumptions = [...new Set(report.assumptions)];
  return {
    template,
    model,
    inventions,
    assumptions,
    storedValueAssumptions: report.storedValueAssumptions,
    hidden: collectNoEchoValues(inputs, parameters),
    locate: (path) => template.locate(toSourcePath(template, model.conditions, path)),
    parameterReferences: toParameterReferences(report.parameterUses),
    ...(preflightFailure === undefined ? {} : { preflightFailure }),
    ...(preflightHint === undefined ? {} : { preflightHint }),
    ...(preflightPath === undefined ? {} : { preflightPath }),
    ...(preflightSpan === undefined ? {} : { preflightSpan }),
  };
}

function collectNoEchoValues(
  { stackName }: CompileInputs,
  parameters: ReadonlyMap<string, ResolvedParameter>,
): NoEchoValues {
  const values = [...parameters.values()].flatMap(({ tokenName, value }) =>
    tokenName === undefined ? [] : [indexNoEchoValues(stackName, tokenName, value)],
  );
  return Object.assign({}, ...values);
}

/** Rules and conditions see the real values of NoEcho parameters (CloudFormation rule P17). */
function createLogicContext(scope: Scope): LogicContext {
  return {
    template: scope.template,
    condition: scope.condition,
    operand: (value, at) => evaluate(value, at, { ...scope, revealNoEcho: true }),
  };
}

function toParameterModels(
  parameters: ReadonlyMap<string, ResolvedParameter>,
): StackModel['parameters'] {
  return Object.fromEntries([...parameters].map(([name, { model }]) => [name, model]));
}

function compileModel(scope: Scope, processed: boolean): StackModel {
  const { template, sections, parameters, report } = scope;
  const conditions = Object.fromEntries(
    [...sections.conditions.keys()].map((name) => [name, scope.condition(name)]),
  );
  const resources = compileResources(scope);
  validateNoCycles(template, resources);
  const outputs = compileOutputs(scope);
  const models = resources.map(({ model }) => model);
  const origins = recordOrigins(scope, conditions);
  const invented = listPlaceholderTexts(scope, origins);
  return {
    ...(sections.description === undefined ? {} : { description: sections.description }),
    parameters: toParameterModels(parameters),
    conditions,
    resources: Object.fromEntries<ResourceModel>(models.map((model) => [model.logicalId, model])),
    outputs,
    imports: [...report.imports],
    capabilities: getRequiredCapabilities(models, processed),
    ...(invented.length === 0 ? {} : { invented }),
    ...(origins && { origins }),
  };
}
