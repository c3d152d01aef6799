// Finds the parameters with which a template selects its environment.

import { getMember, isScalar, type JsonValue, toObject } from '../../../base/common/index.ts';
import { findConstraintViolation, readParameters } from '../../language/index.ts';
import type { Template } from '../../template/index.ts';
import { isUnfilled } from '../parameter-values.ts';
import { findEnvironmentName, isSameName, namesEnvironment } from '../path-words.ts';

export interface Selector {
  readonly name: string;
  /** The values that the template mentions. */
  readonly values: readonly string[];
  readonly defaultValue: string | undefined;
  /** Whether the template works with no other value. */
  readonly isClosed: boolean;
  /** Whether it is the key of a mapping, or a condition compares it. */
  readonly isDecisive: boolean;
  /** Whether its pattern and lengths allow a value. */
  accepts(value: string): boolean;
}

/** The name of the deployment that has none, in a project that also has named ones. */
export const DEFAULT_ENVIRONMENT = 'default';

const SELECTOR_NAME =
  /^(p|param|app(lication)?|deploy(ment)?|target|stack|aws)?(env(ironment)?|stage)(name|type|suffix|id|param(eter)?)?$/i;
const OTHER_PURPOSE = /size|region|^(enable|use|is|create)(?!r)/i;
const OTHER_VALUE = /^(true|false|yes|no|none|ec2|fargate|small|large|\d+|[a-z]{2}-[a-z]+-\d)$/i;
/** A pattern such as `^(dev|prod)$`. */
const ALTERNATIVES = /^[(^]*[\w-]+([$)]*\|[(^]*[\w-]+)+[$)]*$/;
const cache = new WeakMap<Template, readonly Selector[]>();

export function isEnvironmentKey(name: string): boolean {
  return SELECTOR_NAME.test(name.replace(/[-_]/g, ''));
}

/** Returns the environment that a value such as `Prod` or `-test` stands for, if it can be one. */
export function nameValue(value: string | null | undefined): string | undefined {
  if (value === '') return DEFAULT_ENVIRONMENT;
  const name = /^[-_.]?([a-z](?:[\w-]{0,30}[a-z\d])?)[-_.]?$/i.exec(value ?? '')?.[1];
  return name && !OTHER_VALUE.test(name) && !isUnfilled(name) ? name.toLowerCase() : undefined;
}

/** Finds the value for an environment. `prod` also serves `prod-eu`, and `nonprod` serves `dev`. */
export function findValue(values: readonly string[], environment: string): string | undefined {
  const find = (fits: (name: string) => boolean) =>
    values.find((value) => fits(nameValue(value) ?? value));
  return (
    find((name) => isSameName(name, environment)) ??
    find((name) => namesEnvironment(environment, name)) ??
    find((name) => isSameName(name, 'nonprod') && !namesEnvironment(environment, 'prod'))
  );
}

export function listSelectors(template: Template | undefined): readonly Selector[] {
  if (template === undefined) return [];
  const selectors = cache.get(template) ?? readSelectors(template);
  cache.set(template, selectors);
  return selectors;
}

function readSelectors(template: Template): readonly Selector[] {
  const { body } = template;
  const lookups = body['Mappings'] ? listCalls(body, 'Fn::FindInMap') : [];
  const comparisons = listCalls(body['Conditions'], 'Fn::Equals');
  return [...readParameters(template, []).values()].flatMap((declaration) => {
    const { name, type, noEcho, defaultValue, allowedValues, allowedPattern = '' } = declaration;
    if (type !== 'String' || noEcho) return [];
    const isOwn = (one: JsonValue) =>
      getMember(one, 'Ref') === name || getMember(one, 'Fn::Sub') === `\${${name}}`;
    const own = lookups.filter((path) => path.slice(0, 3).some(isOwn));
    const keys = own.flatMap((path) =>
      listKeys(body['Mappings'], path.slice(0, path.findIndex(isOwn))),
    );
    const compared = comparisons.filter((pair) => pair.some(isOwn)).flatMap(toTexts);
    const options: readonly string[] =
      (ALTERNATIVES.test(allowedPattern) && allowedPattern.match(/[\w-]+/g)) || [];
    const allowed = allowedValues ?? [...keys.filter((key) => options.includes(key)), ...options];
    // A fourth argument is the value for all other keys.
    const needsKey = keys.length > 0 && own.some((path) => path.length === 3);
    const mentioned = needsKey ? keys : [defaultValue ?? '', ...keys, ...compared].filter(Boolean);
    const values = [...new Set(allowed.length > 0 ? allowed : mentioned)];
    const isDecisive = keys.length + compared.length > 0;
    const isClosed = allowed.length > 0 || needsKey;
    const usual = values.filter((value) => findEnvironmentName(value) === value.toLowerCase());
    const isSelector = isEnvironmentKey(name)
      ? usual.length > 0 || !values.some((value) => OTHER_VALUE.test(value))
      : isDecisive &&
        usual.length > 1 &&
        usual.some((one) => /^pro?d/i.test(one)) &&
        !OTHER_PURPOSE.test(name);
    const accepts = (value: string): boolean =>
      findConstraintViolation(value, declaration) === undefined;
    return isSelector ? [{ name, values, defaultValue, isClosed, isDecisive, accepts }] : [];
  });
}

function toTexts(value: JsonValue | undefined): readonly string[] {
  return [value ?? []]
    .flat()
    .filter((one) => one !== null && isScalar(one))
    .map(String);
}

/** A computed step of the path can be any key. */
function listKeys(
  value: JsonValue | undefined,
  [step, ...rest]: readonly JsonValue[],
): readonly string[] {
  const entries = Object.entries(toObject(value));
  if (step === undefined) return entries.map(([key]) => key);
  return entries.flatMap(([key, inner]) =>
    typeof step === 'object' || step === key ? listKeys(inner, rest) : [],
  );
}

function listCalls(value: JsonValue | undefined, name: string): readonly JsonValue[][] {
  if (typeof value !== 'object' || value === null) return [];
  const own = getMember(value, name);
  const inner = Object.values(value).flatMap((one) => listCalls(one, name));
  return Array.isArray(own) ? [own, ...inner] : inner;
}
