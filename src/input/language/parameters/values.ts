import {
  assertDefined,
  formatChoices,
  getOwnMember,
  isImageMetadataParameter,
  MASK,
  UserError,
} from '../../../base/common/index.ts';
import { runValidation, tryOrCollect } from '../collect-errors.ts';
import type { CompileReport } from '../compile-types.ts';
import { didYouMean, toErrorAtSpan } from '../errors.ts';
import { descend, flattenPath } from '../linked-path.ts';
import type { ParameterModel } from '../model.ts';
import {
  chooseDefault,
  collectParameterDemands,
  createParameterPlaceholder,
  type ParameterContext,
  recordPlaceholder,
} from '../placeholders/generate.ts';
import { findComparedValue } from './compared-values.ts';
import { findConstraintViolation, isInvalidNumber } from './constraints.ts';
import type { ParameterDeclaration } from './declarations.ts';
import { appendDigest, createNoEchoTokens, findToken } from './no-echo.ts';
import { compileAllowedPattern } from './pattern.ts';
import { resolveSsmParameter } from './ssm-parameters.ts';
import { isAwsType, splitListValue } from './types.ts';

export interface ParameterSources extends ParameterContext {
  readonly declarations: ReadonlyMap<string, ParameterDeclaration>;
}

/** `value` is the real value, even for NoEcho. Only `model` is safe to persist. */
export interface ResolvedParameter {
  readonly model: ParameterModel;
  readonly value: string | readonly string[];
  /** The name used in the parameter's NoEcho tokens. */
  readonly tokenName?: string;
}

/** Validates inputs and fills in defaults or placeholders (CloudFormation rules P3 to P13). */
export function resolveParameterValues(
  sources: ParameterSources,
): ReadonlyMap<string, ResolvedParameter> {
  const { declarations, inputs } = sources;
  rejectUnknown(sources);
  const values = new Map<string, string | undefined>();
  for (const [name, { defaultValue }] of declarations) {
    values.set(
      name,
      Object.hasOwn(inputs.parameters, name) ? inputs.parameters[name] : defaultValue,
    );
  }
  if (!inputs.invent || inputs.parentResource !== undefined) rejectMissing(sources, values);
  return runValidation((errors) => {
    const parameters = new Map<string, ResolvedParameter>();
    for (const [name, declaration] of declarations) {
      const parameter = tryOrCollect(errors, () =>
        resolveParameter(values.get(name), declaration, sources),
      );
      if (parameter !== undefined) parameters.set(name, parameter);
    }
    return parameters;
  });
}

function resolveParameter(
  input: string | undefined,
  declaration: ParameterDeclaration,
  sources: ParameterSources,
): ResolvedParameter {
  const isEmptyId = input === '' && isAwsType(declaration.kind);
  if (isEmptyId && !sources.inputs.invent) {
    const hint = `An empty string is not a valid ${declaration.type}. Use type String for an optional parameter.`;
    reportNonexistentValue('', declaration, hint, sources.report);
  }
  const { invent, parameters } = sources.inputs;
  if (input === undefined || (isEmptyId && invent) || isUnfitStandIn(input, declaration, sources)) {
    return createParameter(createParameterPlaceholder(declaration, sources), declaration, sources);
  }
  const isDefault = !Object.hasOwn(parameters, declaration.name);
  const text =
    invent && isDefault
      ? chooseDefault(input, declaration, sources)
      : (findComparedValue(declaration.name, input, sources) ?? input);
  // A value that the parent stack hides or does not know yet cannot be validated.
  if (findToken(text) === undefined) checkConstraints(text, declaration, sources);
  const { element, fromSsm } = declaration.kind;
  if (!fromSsm && /^AWS::EC2::\w+::Id$/.test(element) && text.startsWith('/')) {
    const hint = `The value is the name of an SSM parameter, and not an ID. To look it up, use the type AWS::SSM::Parameter::Value<${declaration.type}>.`;
    reportNonexistentValue(declaration.noEcho ? MASK : text, declaration, hint, sources.report);
  } else if (element === 'AWS::EC2::Image::Id' && isImageMetadataParameter(text)) {
    const hint = `${text} contains JSON that describes the image. Use ${text}/image_id to get the image ID.`;
    reportNonexistentValue('{"image_id":"ami-…",…}', declaration, hint, sources.report);
  }
  return createParameter(text, declaration, sources);
}

/** The placeholder for an attribute that is not simulated: `<LogicalId>-<Attribute>`. */
const ATTRIBUTE_PLACEHOLDER = /^[A-Za-z][\w-]*-[A-Z][A-Za-z0-9]*$/;

const DYNAMIC_REFERENCE = /\{\{resolve:(ssm|secretsmanager):/;

/**
 * Whether the parent stack passes a text that stands for an unknown value, and that does not suit
 * the parameter: an attribute's placeholder, or a dynamic reference, which the parent would resolve.
 */
function isUnfitStandIn(
  input: string,
  declaration: ParameterDeclaration,
  sources: ParameterSources,
): boolean {
  const { invent, invented = [], parentResource } = sources.inputs;
  if (!invent || parentResource === undefined || declaration.kind.fromSsm) return false;
  const isUnknown =
    DYNAMIC_REFERENCE.test(input) ||
    (invented.includes(input) && ATTRIBUTE_PLACEHOLDER.test(input));
  return isUnknown && collectParameterDemands(declaration, sources).fit(input) !== input;
}

/** No account contains a resource whose ID is empty, a path or JSON (CloudFormation rule P11). */
function reportNonexistentValue(
  value: string,
  { name }: ParameterDeclaration,
  hint: string,
  report: CompileReport,
): void {
  const clause = `parameter value ${value} for parameter name ${name} does not exist`;
  const before = report.preflightFailure;
  report.preflightFailure =
    before === undefined ? `Parameter validation failed: ${clause}` : `${before}, ${clause}`;
  report.preflightHint ??= hint;
}

export function overrideWithPlaceholder(
  name: string,
  text: string,
  sources: ParameterSources,
): ResolvedParameter {
  const declaration = assertDefined(sources.declarations.get(name), 'the parameter is declared');
  recordPlaceholder(declaration, text, sources.report);
  return createParameter(text, declaration, sources);
}

function rejectUnknown({ declarations, inputs }: ParameterSources): void {
  const unknown = Object.keys(inputs.parameters).filter((name) => !declarations.has(name));
  const [first] = unknown;
  if (first === undefined) return;
  const message = `Parameters: [${unknown.join(', ')}] do not exist in the template`;
  const fallback = `Parameters declared in the template: ${formatChoices(first, declarations.keys())}.`;
  const hint = didYouMean(first, declarations.keys(), fallback);
  throw toErrorAtSpan(inputs.parentResource?.locate?.(first), message, hint);
}

function rejectMissing(
  { template, declarations, inputs: { parentResource } }: ParameterSources,
  values: ReadonlyMap<string, string | undefined>,
): void {
  const missing = [...declarations.values()].filter(({ name }) => values.get(name) === undefined);
  const [first] = missing;
  if (first === undefined) return;
  const names = missing.map(({ name }) => name);
  const message = `Parameters: [${names.join(', ')}] must have values`;
  const example = names.map((name) => `${name}=…`).join(' ');
  if (parentResource !== undefined) {
    const { logicalId = 'the nested stack' } = parentResource;
    const span = parentResource.locate?.() ?? template.locate(flattenPath(first.at));
    const hint = `Set the missing values (${example}) under Parameters of ${logicalId}.`;
    throw toErrorAtSpan(span, message, hint);
  }
  const hint = `Pass --parameter-overrides ${example}, or use --invent to generate placeholders.`;
  const span = template.locate(flattenPath(first.at));
  const detail = { kind: 'missing-parameters' } as const;
  throw new UserError('ValidationError', message, { hint, span, detail });
}

/** For SSM types, constraints apply to the name, not the stored value (CloudFormation rule P12). */
function checkConstraints(
  text: string,
  declaration: ParameterDeclaration,
  { template, report, inputs }: ParameterSources,
): void {
  const { name, kind, allowedPattern, constraintDescription } = declaration;
  const isSupplied = Object.hasOwn(inputs.parameters, name);
  const at = isSupplied ? declaration.at : descend(declaration.at, 'Default');
  const parentSpan = isSupplied ? inputs.parentResource?.locate?.(name) : undefined;
  const span = parentSpan ?? template.locate(flattenPath(at));
  if (allowedPattern !== undefined && compileAllowedPattern(allowedPattern) === undefined) {
    report.assumptions.push(
      `The value of ${name} matches its AllowedPattern, whose syntax is not supported`,
    );
  }
  const values = kind.list && !kind.fromSsm ? splitListValue(text) : [text];
  for (const value of values) {
    const violation = findConstraintViolation(value, declaration);
    if (violation === undefined) continue;
    const hint = formatValueHint(value, declaration);
    if (constraintDescription === undefined || isInvalidNumber(value, declaration)) {
      throw toErrorAtSpan(span, violation, hint, ['Parameters', name]);
    }
    const message = `Parameter ${name} failed to satisfy constraint: ${constraintDescription}`;
    throw toErrorAtSpan(span, message, `${violation}. ${hint}`, ['Parameters', name]);
  }
}

/** The AllowedValues of a NoEcho parameter are as sensitive as its value. */
function formatValueHint(value: string, { noEcho, allowedValues }: ParameterDeclaration): string {
  if (noEcho)
    return 'The value is hidden because the parameter is NoEcho. Provide a different value.';
  const isListed = allowedValues === undefined || allowedValues.includes(value);
  return isListed
    ? `The value is "${value}".`
    : `The value "${value}" is not allowed. Use one of ${allowedValues.join(', ')}.`;
}

function createParameter(
  text: string,
  declaration: ParameterDeclaration,
  sources: ParameterSources,
): ResolvedParameter {
  const { name, type, kind, noEcho } = declaration;
  const content = kind.fromSsm ? resolveSsmParameter(text, declaration, sources) : text;
  const value = kind.list ? splitListValue(content) : content;
  const closed = declaration.allowedValues && ({ isClosed: true } as const);
  if (!noEcho) return { model: { type, shown: text, value, noEcho, ...closed }, value };
  const model = { type, shown: MASK, noEcho };
  // Already tokenized by the parent stack or an earlier command.
  if (findToken(content) !== undefined) return { model: { ...model, value }, value };
  const { stackName, digest, formerNames = {} } = sources.inputs;
  const former = String(getOwnMember(formerNames, name) ?? name);
  const tokenName = digest === undefined ? former : appendDigest(former, digest(former, content));
  return {
    model: { ...model, value: createNoEchoTokens(stackName, tokenName, value) },
    value,
    tokenName,
  };
}
