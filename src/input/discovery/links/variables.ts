// The stack names and parameter values that linking can choose.

import { findConstraintViolation, type ParameterDeclaration } from '../../language/index.ts';
import { type Bindings, listVariables, type Pattern, substitute, toVariable } from './patterns.ts';

/** A `fixed` variable is unknown and cannot be chosen, such as the Region. */
export type Variable =
  | { readonly kind: 'fixed' }
  | { readonly kind: 'stack'; readonly name: string; readonly isDerived: boolean }
  | { readonly kind: 'parameter'; readonly declaration: ParameterDeclaration };

export type Variables = Map<string, Variable>;

const STACK_NAME = /^[a-zA-Z][a-zA-Z0-9-]{0,127}$/;

/** Short, because they often become part of names with a length limit. */
const SAMPLE_VALUES = ['dev', 'test', 'example', 'example-app', 'Dev', 'DEV', 'd', '1'];

export function addVariable(variables: Variables, variable: Variable): string | undefined {
  const symbol = toVariable(variables.size);
  if (symbol !== undefined) variables.set(symbol, variable);
  return symbol;
}

export function getDeclaration(
  variables: Variables,
  symbol: string,
): ParameterDeclaration | undefined {
  const variable = variables.get(symbol);
  return variable?.kind === 'parameter' ? variable.declaration : undefined;
}

/** Applies the bindings, and the defaults of the other parameters. */
export function resolvePattern(
  pattern: Pattern,
  variables: Variables,
  bindings: Bindings,
): Pattern {
  return substitute(
    pattern,
    (symbol) => bindings.get(symbol) ?? getDeclaration(variables, symbol)?.defaultValue,
  );
}

/** Binds the parameters in the patterns to their defaults, so that no later link replaces them. */
export function keepDefaults(
  patterns: readonly Pattern[],
  variables: Variables,
  bindings: Bindings,
): Bindings {
  const kept = new Map(bindings);
  for (const symbol of patterns.flatMap(listVariables)) {
    const value = getDeclaration(variables, symbol)?.defaultValue;
    if (value !== undefined && !kept.has(symbol)) kept.set(symbol, value);
  }
  return kept;
}

/**
 * Gives a value to each variable that the bindings or `needed` leave open. Returns undefined if a
 * constraint cannot be met, or if two stacks would have the same name.
 */
export function completeBindings(
  variables: Variables,
  bindings: Bindings,
  needed: readonly string[] = [],
): Bindings | undefined {
  const complete = new Map(bindings);
  const resolve = (symbol: string) => resolvePattern(symbol, variables, complete);
  const users = new Map<string, string[]>();
  for (const symbol of [...bindings.keys(), ...needed]) {
    for (const open of listVariables(resolve(symbol)))
      users.set(open, [...(users.get(open) ?? [open]), symbol]);
  }
  const names = new Map<string, string>();
  const isValid = (symbol: string) => {
    const [variable, value] = [variables.get(symbol), resolve(symbol)];
    if (variable?.kind === 'fixed') return false;
    if (listVariables(value).length > 0) return true;
    if (variable?.kind === 'parameter') {
      const { declaration } = variable;
      return value === declaration.defaultValue || !findConstraintViolation(value, declaration);
    }
    if (!variable?.isDerived) return true;
    return STACK_NAME.test(value) && (names.get(value) ?? symbol) === symbol;
  };
  const accept = (symbol: string) => {
    if (!isValid(symbol)) return false;
    if (variables.get(symbol)?.kind === 'stack') names.set(resolve(symbol), symbol);
    return true;
  };
  if (![...bindings.keys()].every(accept)) return undefined;
  for (const [open, affected] of users) {
    const value = listCandidates(affected, variables, names.size).find((candidate) => {
      complete.set(open, candidate);
      return affected.every(isValid);
    });
    if (value === undefined || !affected.every(accept)) return undefined;
  }
  return complete;
}

function listCandidates(symbols: readonly string[], variables: Variables, serial: number) {
  const preferred = symbols.flatMap((symbol) => {
    const variable = variables.get(symbol);
    if (variable?.kind !== 'stack') return getDeclaration(variables, symbol)?.allowedValues ?? [];
    return [variable.name, `${variable.name}-${serial}`];
  });
  return [...preferred, ...SAMPLE_VALUES, `stack${serial}`];
}
