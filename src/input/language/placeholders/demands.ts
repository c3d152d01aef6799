import { findConstraintViolation } from '../parameters/constraints.ts';
import type { ParameterDeclaration } from '../parameters/declarations.ts';
import { type FittingValues, findFittingValues } from './fitting.ts';
import { addNestedUses, findPassedName, type ValueUses } from './nested-parameters.ts';
import type { FittingContext } from './property-use.ts';
import { inferUsage, type PlaceholderUsage } from './usage.ts';

/** What a template and its nested templates require of one value. */
export interface Demands {
  readonly all: readonly ValueUses[];
  readonly declarations: readonly ParameterDeclaration[];
  readonly usages: readonly PlaceholderUsage[];
  readonly fitting: FittingValues;
  /** Set if a declaration lists its values. */
  readonly allowedValues: readonly string[] | undefined;
  isValid(value: string): boolean;
}

export function collectDemands(own: ValueUses, context: FittingContext): Demands {
  const all = addNestedUses(own, context);
  const declarations = all.flatMap(({ declaration }) => declaration ?? []);
  const isValid = (value: string): boolean =>
    declarations.every((one) => findConstraintViolation(value, one) === undefined);
  const listed = declarations.find(({ allowedValues }) => allowedValues)?.allowedValues;
  // A property says more about a value than the name of a parameter that passes it on.
  const usages = [false, true].flatMap((isPassed) =>
    all.flatMap((uses) =>
      uses.paths
        .filter((at) => (findPassedName(uses, at) !== undefined) === isPassed)
        .map((at) => inferUsage(uses.template, uses.name, at)),
    ),
  );
  const fits = all.map(({ template, name, paths }) =>
    findFittingValues(name, paths, { ...context, template }, own.name),
  );
  const lengths = fits.flatMap(({ nameLength }) => nameLength ?? []);
  const fitting = {
    required: fits.flatMap(({ required }) => required),
    typed: fits.flatMap(({ typed }) => typed),
    allowed: fits.flatMap(({ allowed }) => allowed),
    ...(lengths.length > 0 && { nameLength: Math.min(...lengths) }),
  };
  const allowedValues = listed?.some(isValid)
    ? listed.filter(isValid)
    : own.declaration?.allowedValues;
  return { all, declarations, usages, fitting, allowedValues, isValid };
}
