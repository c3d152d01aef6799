import { isObject, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { runValidation } from '../collect-errors.ts';
import type { CompileInputs, CompileReport, TemplateLookups } from '../compile-types.ts';
import { createScope } from '../create-scope.ts';
import { inspectLogicSections } from '../inspect-template.ts';
import { evaluate } from '../intrinsics/evaluate.ts';
import { parseIntrinsic, scalarToString } from '../intrinsics/functions.ts';
import { inspectValue } from '../intrinsics/inspect.ts';
import { type EvaluatedValue, NO_VALUE } from '../intrinsics/no-value.ts';
import type { LinkedPath } from '../linked-path.ts';
import type { ParameterDeclaration } from '../parameters/declarations.ts';
import type { ResolvedParameter } from '../parameters/values.ts';
import type { TemplateSections } from '../sections/sections.ts';

/** The inputs of a transform. Parameters are already resolved. */
export interface TransformContext {
  readonly inputs: CompileInputs;
  readonly lookups: TemplateLookups;
  readonly report: CompileReport;
  readonly declarations: ReadonlyMap<string, ParameterDeclaration>;
  readonly parameters: ReadonlyMap<string, ResolvedParameter>;
}

/** Evaluates functions of parameters and mappings during a transform. */
export interface StaticEvaluator {
  /**
   * Returns undefined if the value depends on a resource or on one of `DEFERRED_FUNCTIONS`.
   *
   * @param revealNoEcho - use real NoEcho values; the result must not be persisted
   * @throws UserError (ValidationError) for malformed functions
   */
  evaluate(value: JsonValue, at: LinkedPath, revealNoEcho?: 'reveal'): EvaluatedValue | undefined;
  /** Like `evaluate`, but returns undefined unless the result is a scalar. */
  text(value: JsonValue, at: LinkedPath, revealNoEcho?: 'reveal'): string | undefined;
  /** Returns undefined for an undeclared condition. */
  condition(name: string): boolean | undefined;
}

/** @throws UserError (ValidationError) for malformed conditions */
export function createStaticEvaluator(
  template: Template,
  conditions: ReadonlyMap<string, JsonValue>,
  { declarations, ...context }: TransformContext,
): StaticEvaluator {
  const sections = createPartialSections(template, conditions, declarations);
  const noop = () => undefined;
  const inspection = {
    template,
    sections,
    staticOnlyError: undefined,
    onParameterUse: noop,
    onDependency: noop,
  };
  runValidation((errors) => inspectLogicSections({ ...inspection, errors }));
  const scope = createScope({ ...context, template, sections });
  const evaluator: StaticEvaluator = {
    evaluate(value, at, revealNoEcho) {
      if (hasDeferredFunction(value)) return undefined;
      const unresolved = new Map<string, LinkedPath>();
      runValidation((errors) =>
        inspectValue(value, at, { ...inspection, errors, unresolved, resources: false }),
      );
      if (unresolved.size > 0) return undefined;
      return evaluate(value, at, { ...scope, revealNoEcho: revealNoEcho !== undefined });
    },
    text(value, at, revealNoEcho) {
      const found = evaluator.evaluate(value, at, revealNoEcho);
      return found === undefined || found === NO_VALUE ? undefined : scalarToString(found);
    },
    condition: (name) => (conditions.has(name) ? scope.condition(name) : undefined),
  };
  return evaluator;
}

function createPartialSections(
  template: Template,
  conditions: TemplateSections['conditions'],
  parameters: TemplateSections['parameters'],
): TemplateSections {
  const none = { rules: new Map(), resources: new Map(), outputs: new Map() };
  return { ...none, conditions, parameters, mappings: getRawMappings(template) };
}

/** Mappings are only validated after all transforms have run. */
export function getRawMappings({ body }: Template): ReadonlyMap<string, JsonObject> {
  const mappings = isObject(body['Mappings']) ? Object.entries(body['Mappings']) : [];
  return new Map(mappings.flatMap(([name, map]) => (isObject(map) ? [[name, map]] : [])));
}

/** AWS evaluates these functions, and `AWS::NotificationARNs`, after transforms. */
const DEFERRED_FUNCTIONS: ReadonlySet<string> = new Set([
  'Fn::Cidr',
  'Fn::GetAZs',
  'Fn::GetStackOutput',
  'Fn::ImportValue',
]);

function hasDeferredFunction(value: JsonValue): boolean {
  if (Array.isArray(value)) return value.some(hasDeferredFunction);
  if (!isObject(value)) return false;
  if (value['Ref'] === 'AWS::NotificationARNs') return true;
  const name = parseIntrinsic(value)?.name;
  return (
    (name !== undefined && DEFERRED_FUNCTIONS.has(name)) ||
    Object.values(value).some(hasDeferredFunction)
  );
}
