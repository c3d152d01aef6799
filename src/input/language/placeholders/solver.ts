import { assertDefined, type JsonValue } from '../../../base/common/index.ts';
import { type IntrinsicCall, parseIntrinsic, scalarToString } from '../intrinsics/functions.ts';
import { parseConditionReference } from '../intrinsics/inspect-logic.ts';
import { evaluateLogic } from '../intrinsics/logic.ts';
import { NO_VALUE } from '../intrinsics/no-value.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import { findConstraintViolation } from '../parameters/constraints.ts';
import type { ParameterDeclaration } from '../parameters/declarations.ts';
import { splitListValue } from '../parameters/types.ts';
import type { ParameterSources } from '../parameters/values.ts';
import type { TemplateRuleContext } from '../sections/rules.ts';
import { generateParameterValue } from './generate.ts';

export interface ParameterAssignment {
  readonly name: string;
  readonly value: string;
}

/** The parameters that the solver may change, and the values they accept. */
interface ParameterChoices {
  isAssignable(name: string): boolean;
  isList(name: string): boolean;
  isValid(assignment: ParameterAssignment): boolean;
  /** Returns a valid value that differs from `value`. */
  findAlternative(name: string, value: string): string | undefined;
}

export interface ConstraintSolver {
  readonly context: TemplateRuleContext;
  readonly choices: ParameterChoices;
}

/** Derives parameter values that give a boolean expression the expected result, if possible. */
export function solveExpression(
  value: JsonValue,
  expected: boolean,
  at: LinkedPath,
  solver: ConstraintSolver,
): readonly ParameterAssignment[] | undefined {
  if (evaluateLogic(value, at, solver.context) === expected) return [];
  const condition = parseConditionReference(value);
  if (condition !== undefined) {
    const path = descend(undefined, 'Conditions', condition);
    return solveExpression(solver.context.getCondition(condition), expected, path, solver);
  }
  const call = parseIntrinsic(value);
  if (call === undefined) return undefined;
  const childPath = descend(at, call.name);
  const parts = Array.isArray(call.argument) ? call.argument : [];
  const operands = parts.map(
    (part, index) => (result: boolean) =>
      solveExpression(part, result, descend(childPath, index), solver),
  );
  switch (call.name) {
    case 'Fn::Not':
      return operands[0]?.(!expected);
    case 'Fn::And':
      return expected ? solveAll(operands, true) : solveAny(operands, false);
    case 'Fn::Or':
      return expected ? solveAny(operands, true) : solveAll(operands, false);
    default:
      return solveComparison(call, expected, childPath, solver);
  }
}

type OperandSolver = (result: boolean) => readonly ParameterAssignment[] | undefined;

function solveAll(
  parts: readonly OperandSolver[],
  result: boolean,
): readonly ParameterAssignment[] | undefined {
  const assignments = parts.map((part) => part(result));
  return assignments.includes(undefined)
    ? undefined
    : assignments.flatMap((candidates) => candidates ?? []);
}

function solveAny(
  parts: readonly OperandSolver[],
  result: boolean,
): readonly ParameterAssignment[] | undefined {
  for (const part of parts) {
    const assignments = part(result);
    if (assignments !== undefined) return assignments;
  }
  return undefined;
}

/** Either operand may be the parameter. The first assignable one is used. */
function solveComparison(
  { name, argument }: IntrinsicCall,
  expected: boolean,
  at: LinkedPath,
  solver: ConstraintSolver,
): readonly ParameterAssignment[] | undefined {
  if (!COMPARISONS.has(name) || !Array.isArray(argument)) return undefined;
  const [left = null, right = null] = argument;
  const added =
    name === 'Fn::Contains' && expected ? appendItems(left, right, at, solver) : undefined;
  if (added !== undefined) return [added];
  for (const [side, other] of [
    [left, right],
    [right, left],
  ] as const) {
    const assignment = solveOperand(
      side,
      evaluateStrings(other, at, solver),
      expected,
      solver.choices,
    );
    if (assignment !== undefined) return [assignment];
  }
  return undefined;
}

const COMPARISONS: ReadonlySet<string> = new Set([
  'Fn::Contains',
  'Fn::EachMemberEquals',
  'Fn::EachMemberIn',
  'Fn::Equals',
]);

/** Keeps the existing items, because other assertions may require them. */
function appendItems(
  list: JsonValue,
  items: JsonValue,
  at: LinkedPath,
  solver: ConstraintSolver,
): ParameterAssignment | undefined {
  const { isAssignable, isList, isValid } = solver.choices;
  const name = getRefName(list);
  if (!isAssignable(name) || !isList(name)) return undefined;
  const all = new Set([
    ...evaluateStrings(list, at, solver),
    ...evaluateStrings(items, at, solver),
  ]);
  const assignment = { name, value: [...all].join(',') };
  return isValid(assignment) ? assignment : undefined;
}

function getRefName(value: JsonValue): string {
  const call = parseIntrinsic(value);
  return call?.name === 'Ref' ? String(call.argument) : '';
}

function solveOperand(
  side: JsonValue,
  others: readonly string[],
  expected: boolean,
  { isAssignable, isValid, findAlternative }: ParameterChoices,
): ParameterAssignment | undefined {
  const name = getRefName(side);
  if (!isAssignable(name)) return undefined;
  if (expected) return others.map((value) => ({ name, value })).find(isValid);
  const value = findAlternative(name, others[0] ?? '');
  return value === undefined ? undefined : { name, value };
}

function evaluateStrings(
  value: JsonValue,
  at: LinkedPath,
  { context }: ConstraintSolver,
): readonly string[] {
  if (parseIntrinsic(value)?.name.startsWith('Fn::ValueOf')) return [];
  const evaluated = context.operand(value, at);
  if (evaluated === NO_VALUE) return [];
  const items = Array.isArray(evaluated) ? evaluated : [evaluated];
  return items.flatMap((item) => scalarToString(item) ?? []);
}

/** @param mayChange - selects which parameters without a supplied value may be changed */
export function createParameterChoices(
  sources: ParameterSources,
  mayChange: (declaration: ParameterDeclaration) => boolean,
): ParameterChoices {
  const { declarations, inputs } = sources;
  const isValid = ({ name, value }: ParameterAssignment) => {
    const declaration = declarations.get(name);
    return declaration !== undefined && isValidValue(value, declaration);
  };
  return {
    isValid,
    isAssignable(name) {
      const declaration = declarations.get(name);
      const isSupplied = Object.hasOwn(inputs.parameters, name);
      return declaration !== undefined && !isSupplied && mayChange(declaration);
    },
    isList: (name) => declarations.get(name)?.kind.list === true,
    findAlternative(name, value) {
      const declaration = assertDefined(
        declarations.get(name),
        'an assignable parameter is declared',
      );
      const candidates = [
        ...(declaration.allowedValues ?? []),
        generateParameterValue(declaration, sources),
      ];
      return candidates.find((other) => other !== value && isValid({ name, value: other }));
    },
  };
}

/** AWS-specific parameter types never accept an empty string. */
function isValidValue(text: string, declaration: ParameterDeclaration): boolean {
  const { list, element } = declaration.kind;
  const values = list ? splitListValue(text) : [text];
  return values.every(
    (value) =>
      findConstraintViolation(value, declaration) === undefined &&
      (value !== '' || !element.startsWith('AWS::')),
  );
}
