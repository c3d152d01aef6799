import { suggestName, UserError } from '../base/common/index.ts';
import type { FindingCode } from '../base/findings/index.ts';
import { describeType, isPlainObject } from './arguments.ts';
import type { SimulateInput } from './input.ts';
import type { ParameterValues, Scenario } from './scenario.ts';

/** Options for `simulate`. */
export interface SimulateOptions {
  /** Describes images and the account, as an object or the path of a file. @default - none */
  readonly scenario?: Scenario | string;
  /** Template parameter values, which override those of the scenario. @default {} */
  readonly parameters?: ParameterValues;
  /** A version to deploy first, so that the input is an update of it. @default - none */
  readonly base?: SimulateInput;
  /** Parameter values for the base only, which override all others. @default {} */
  readonly baseParameters?: ParameterValues;
  /** The stack name for a template. @default - the file name, or `template` for an object */
  readonly stackName?: string;
  /** The Region of stacks that specify none. @default - from the scenario, otherwise us-east-1 */
  readonly region?: string;
  /** The account of stacks that specify none. @default - from the scenario, otherwise 000000000000 */
  readonly account?: string;
  /** The path of the Dockerfile of an image or container, to infer its behavior. @default {} */
  readonly dockerfiles?: { readonly [image: string]: string };
  /** Images for the tokens that a pipeline replaces, such as `IMAGE_URI`. @default {} */
  readonly images?: { readonly [token: string]: string };
  /** Generate placeholders for missing parameters, imports and image tokens. @default false */
  readonly invent?: boolean;
  /** With `warning`, `toStabilize` also fails if there are warnings. @default 'error' */
  readonly failOn?: 'error' | 'warning';
  /** Whether `toStabilize` also fails on warnings, and if a stack was not checked. @default false */
  readonly strict?: boolean;
  /** The codes of warnings and notes to suppress. @default [] */
  readonly ignore?: readonly FindingCode[];
  /** The random seed. @default - derived from the stack name */
  readonly seed?: number;
  /** Receives messages that are not part of the result, such as an unused scenario entry. */
  note?(text: string): void;
}

type OptionRule = readonly [expected: string, isValid: (value: unknown) => boolean];

const isString = (value: unknown) => typeof value === 'string';
const isScalar = (value: unknown) => ['string', 'number', 'boolean'].includes(typeof value);
const matches = (pattern: RegExp) => (value: unknown) => isString(value) && pattern.test(value);
const isMapOf = (isValid: OptionRule[1]) => (value: unknown) =>
  isPlainObject(value) && Object.values(value).every(isValid);

const PARAMETERS: OptionRule = [
  'an object of strings, numbers, booleans or lists of them',
  isMapOf((value) => [value].flat().every(isScalar)),
];

const RULES: Readonly<Record<keyof SimulateOptions, OptionRule>> = {
  scenario: ['an object or a path', (value) => isString(value) || isPlainObject(value)],
  parameters: PARAMETERS,
  baseParameters: PARAMETERS,
  base: ['an input', () => true], // `resolveInput` checks it.
  stackName: ['a stack name', matches(/^[a-zA-Z][-a-zA-Z0-9]{0,127}$/)],
  region: ['a Region such as us-east-1', matches(/^[a-z]{2,4}(-[a-z]+)+-\d+$/)],
  account: ['a string of 12 digits', matches(/^\d{12}$/)],
  dockerfiles: ['an object of paths', isMapOf(isString)],
  images: ['an object of image references', isMapOf(isString)],
  invent: ['true or false', (value) => typeof value === 'boolean'],
  strict: ['true or false', (value) => typeof value === 'boolean'],
  failOn: ['"error" or "warning"', matches(/^(error|warning)$/)],
  ignore: ['a list of finding codes', (value) => Array.isArray(value) && value.every(isString)],
  seed: ['a whole number', (value) => Number.isSafeInteger(value) && Number(value) >= 0],
  note: ['a function', (value) => typeof value === 'function'],
};

/**
 * Returns the options that have a value. Most test runners do not check types.
 *
 * @throws UserError if an option is unknown or invalid
 */
export function parseOptions(options: unknown): SimulateOptions {
  if (!isPlainObject(options)) {
    throw new UserError('InvalidOption', `simulate(): options is ${describeType(options)}`, {
      hint: 'Pass an object, such as { scenario, parameters }.',
    });
  }
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries) {
    if (!isOptionName(name)) throw createUnknownOptionError(name);
    const [expected, isValid] = RULES[name];
    if (isValid(value)) continue;
    throw new UserError('InvalidOption', `simulate(): option ${name} must be ${expected}`, {
      hint: 'Correct the option, or omit it.',
    });
  }
  return Object.fromEntries(entries);
}

function isOptionName(name: string): name is keyof SimulateOptions {
  return Object.hasOwn(RULES, name);
}

function createUnknownOptionError(name: string): UserError {
  const names = Object.keys(RULES);
  const suggestion = suggestName(name, names);
  return new UserError('InvalidOption', `simulate(): unknown option "${name}"`, {
    hint: suggestion ? `Did you mean "${suggestion}"?` : `The options are ${names.join(', ')}.`,
  });
}
