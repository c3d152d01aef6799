// Says what a parameter or a property accepts, and which values to try if it rejects one.

import {
  getAtPath,
  isImageReference,
  isObject,
  type JsonObject,
  type JsonValue,
  memoize,
  memoizeWeakly,
  type Path,
} from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { findConstraintViolation } from '../parameters/constraints.ts';
import type { ParameterDeclaration } from '../parameters/declarations.ts';
import { generateCandidates } from './candidates.ts';
import { listCounterparts } from './fitting.ts';
import type { Destination, Flow } from './flows.ts';
import { evaluateKnown, type Frame, UNKNOWN_VALUE } from './frames.ts';
import { createFakeArn } from './ids.ts';
import { isImageProperty } from './images.ts';
import { generatePatternSample } from './pattern-sample.ts';
import type { FittingContext } from './property-use.ts';

export type FlowValue = string | readonly string[];

export interface Requirement {
  accepts(value: FlowValue): boolean;
  /** Lists replacements for a text or a list item, closest first. They are not yet checked. */
  suggest(text: string, seed: string): readonly string[];
}

export const ANY_VALUE: Requirement = { accepts: () => true, suggest: () => [] };

const VARIABLE = /^ContainerDefinitions\.\d+\.Environment\.\d+\.Value$/;

type PropertyDestination = Extract<Destination, { readonly kind: 'property' }>;

export function createRequirement(
  { destination, steps }: Flow,
  context: FittingContext,
): Requirement {
  if (destination.kind === 'other') return ANY_VALUE;
  if (destination.kind === 'property') {
    const isItem = steps.some(({ kind }) => kind === 'select');
    const isContainer = destination.type === 'AWS::ECS::TaskDefinition';
    // A variable takes any text. Most parameters end there, and each test would validate the whole task.
    if (isContainer && VARIABLE.test(destination.property.join('.'))) return ANY_VALUE;
    // The first choice of a whole value already agrees with the service.
    const use = { ...destination, owner: undefined, joined: undefined };
    const wanted = isItem && isContainer ? listCounterparts(use, destination.frame.template) : [];
    if (wanted.length === 0) return requireProperty(destination, context);
    return { accepts: (value) => wanted.includes(String(value)), suggest: () => wanted };
  }
  const { declaration } = destination;
  const { name, kind } = declaration;
  return {
    accepts: (value) =>
      [value].flat().every((item) => findConstraintViolation(item, declaration) === undefined),
    suggest: (text, seed) =>
      listReplacements(text, [toSchema(declaration)], listUsual(kind.element, name, seed, context)),
  };
}

/** The properties that name another resource. No schema says so, but the service looks it up. */
const IDENTIFIER = /(Arn|Id)s?$|^(Subnets|SecurityGroups)$/;
const IDENTIFIER_PREFIX = /^(arn:|(subnet|sg|vpc)-(?=0))/;

type PropertyErrors = ReturnType<NonNullable<FittingContext['lookups']['listPropertyErrors']>>;

const KNOWN_MAX = 1000;

/** Each compilation of a template tries the same values, and each try validates a whole resource. */
const getKnownErrors = memoizeWeakly((_: Template) => new Map<string, PropertyErrors>());

function requireProperty(destination: PropertyDestination, context: FittingContext): Requirement {
  const { frame, type, at, property } = destination;
  const { lookups, inputs } = context;
  const key = String(property.findLast((step) => typeof step === 'string'));
  const listSchemas = () =>
    [property, [...property, 0]].flatMap((path) => lookups.findPropertySchemas(type, path));
  const isIdentifier = IDENTIFIER.test(key) && type.startsWith('AWS::ECS::');
  const [usual = ''] = isIdentifier ? listUsual('String', key, key, context) : [];
  const prefix = IDENTIFIER_PREFIX.exec(usual)?.[0] ?? '';
  const listErrors = (value: JsonValue) => {
    const properties = getAtPath(frame.template.body, at.slice(0, 3));
    const placed = placeValue(properties, at.slice(3), value, frame);
    const validate = lookups.listPropertyErrors;
    if (validate === undefined) return [];
    const known = getKnownErrors(frame.template);
    if (known.size >= KNOWN_MAX) known.clear();
    return memoize(() => validate(type, placed), known)(type + JSON.stringify(placed));
  };
  let unrelated: readonly string[] | undefined;
  // An error that also occurs with an unknown value has another cause.
  const listOwnErrors = (value: FlowValue) =>
    listErrors(typeof value === 'string' ? value : [...value]).filter(({ path }) => {
      unrelated ??= listErrors(UNKNOWN_VALUE).map((error) => String(error.path));
      return !unrelated.includes(String(path));
    });
  return {
    accepts(value) {
      if (![value].flat().every((item) => item.startsWith(prefix))) return false;
      // ECS rejects a malformed image only when a task starts.
      if (isImageProperty(type, property) && !isImageReference(String(value))) return false;
      return listOwnErrors(value).length === 0;
    },
    suggest(text, seed) {
      const offered = listOwnErrors(text).flatMap(({ message }) => listOfferedValues(message));
      const schemas = [...listSchemas(), { enum: offered }];
      const arns = schemas.flatMap(({ pattern }) =>
        String(pattern).includes('arn:') ? createFakeArn([String(pattern), key], seed, inputs) : [],
      );
      const [first = '', ...others] = listUsual('String', key, seed, context, type);
      return listReplacements(text, schemas, [first, ...arns, ...others]);
    },
  };
}

/** Many of AWS's messages end with the values that the service accepts. */
function listOfferedValues(message: string): string[] {
  return /(?:one of|value set|values are)\b(.*)/i.exec(message)?.[1]?.match(/\w[\w.:-]*\w/g) ?? [];
}

/** Evaluates what is known of the properties, with the value at a path that can pass Fn::If. */
function placeValue(
  node: JsonValue | undefined,
  [step, ...rest]: Path,
  value: JsonValue,
  frame: Frame,
): JsonValue {
  if (step === undefined) return value;
  if (step === 'Fn::If')
    return placeValue(getAtPath(node, [step, rest[0] ?? 1]), rest.slice(1), value, frame);
  const place = (key: string | number, item: JsonValue) =>
    key === step ? placeValue(item, rest, value, frame) : evaluateKnown(item, frame);
  if (Array.isArray(node)) return node.map((item, index) => place(index, item));
  if (!isObject(node)) return UNKNOWN_VALUE;
  return Object.fromEntries(Object.entries(node).map(([key, item]) => [key, place(key, item)]));
}

function listUsual(
  valueType: string,
  property: string,
  seed: string,
  { inputs: env, lookups }: FittingContext,
  type = '',
): readonly string[] {
  const usage = { name: seed, property, type, selections: [], items: 0, keys: [] };
  const zones = lookups.availabilityZones(env.region);
  return generateCandidates(valueType, { usage, seed, ordinal: 0, item: 0, env, zones });
}

function toSchema(declaration: ParameterDeclaration): JsonObject {
  const {
    allowedValues = [],
    allowedPattern,
    minValue,
    maxValue,
    minLength,
    maxLength,
  } = declaration;
  return {
    enum: [...allowedValues],
    pattern: allowedPattern ?? null,
    minimum: minValue ?? null,
    maximum: maxValue ?? null,
    minLength: minLength ?? null,
    maxLength: maxLength ?? null,
  };
}

/** For limits that only a service's rules state. 0 comes last, because it turns things off. */
const NUMBERS = '1 2 5 10 30 60 100 200 256 300 512 1024 2048 3600 4096 8192 16384 32768 86400 0';
const REPEATS: readonly number[] = [8, 4, 2, 1, 0, 12, 16, 32, 64];
/** Each try validates the resource. */
const LISTED_MAX = 64;
const LENGTH_MAX = 4096;

function listReplacements(
  text: string,
  schemas: readonly JsonObject[],
  usual: readonly string[],
): readonly string[] {
  const read = (...keywords: string[]) =>
    schemas.flatMap((schema) => keywords.flatMap((key) => schema[key] ?? [])).map(String);
  const types = read('type');
  const listed = read('enum', 'const').slice(0, LISTED_MAX);
  const numbers = [...read('minimum', 'maximum'), ...NUMBERS.split(' ')];
  if (types.includes('boolean') && !types.includes('string')) return ['false', 'true'];
  const [first = ''] = usual;
  if (/^\d+$/.test(first)) return [first, ...listed, ...numbers];
  if (types.includes('integer') || types.includes('number')) return [...listed, ...numbers];
  const plain = text.replace(/[^A-Za-z0-9]/g, '');
  const texts = [first, text.toLowerCase(), plain, plain.toLowerCase(), plain.toUpperCase()];
  const resized = read('minLength', 'maxLength').flatMap((size) =>
    [text, ...texts].map((one) => resize(one, Math.min(Number(size), LENGTH_MAX))),
  );
  const samples = read('pattern').flatMap((pattern) =>
    REPEATS.map((repeats) => generatePatternSample(pattern, repeats)),
  );
  // The text around a placeholder takes up a part of the length.
  const shortened = [16, 8, 4].map((size) => plain.toLowerCase().slice(-size));
  return [...listed, ...texts, ...resized, ...shortened, ...usual, ...samples, ...numbers, '{}'];
}

function resize(text: string, length: number): string {
  return text.padEnd(length, text || 'a').slice(0, length);
}
