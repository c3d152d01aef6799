import { isObject, type JsonValue, jsonEquals } from '../../../base/common/index.ts';
import type { WorkSwitch } from './model.ts';

/** The values that a decision accepts. */
export interface ValueType<T> {
  /** Completes "must be". */
  readonly expected: string;
  /** Returns undefined for an invalid value. */
  parse(value: JsonValue): T | undefined;
}

export function integer(min: number, max: number): ValueType<number> {
  return {
    expected: `an integer from ${min} to ${max}`,
    parse: (value) =>
      typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max
        ? value
        : undefined,
  };
}

export function oneOf<const T extends string | number | boolean>(...choices: T[]): ValueType<T> {
  return {
    expected: choices.join(', ').replace(/, (?=[^,]*$)/, ' or '),
    parse: (value) => choices.find((choice) => choice === value),
  };
}

export function text(pattern: RegExp, expected: string): ValueType<string> {
  return {
    expected,
    parse: (value) => (typeof value === 'string' && pattern.test(value) ? value : undefined),
  };
}

export function list(pattern: RegExp, min: number, expected: string): ValueType<readonly string[]> {
  const isItem = (item: JsonValue): item is string =>
    typeof item === 'string' && pattern.test(item);
  return {
    expected,
    parse: (value) =>
      Array.isArray(value) && value.length >= min && value.every(isItem) ? value : undefined,
  };
}

type Membership = 'join' | 'omit';

export const MEMBERSHIPS: ValueType<Membership | ReadonlyMap<string, Membership>> = {
  expected: 'join, omit, or a map from each security group to join or omit',
  parse(value) {
    const { parse } = oneOf('join', 'omit');
    if (!isObject(value)) return parse(value);
    const choices = new Map<string, Membership>();
    for (const [group, item] of Object.entries(value)) {
      const choice = parse(item);
      if (choice === undefined) return undefined;
      choices.set(group, choice);
    }
    return choices;
  },
};

export interface SwitchedWork extends WorkSwitch {
  readonly stopsMigrations: boolean;
  /** How the operator knows that the two sides never run the same job. */
  readonly guard: { readonly kind: 'lock' | 'idle_check'; readonly text: string };
}

export const BACKGROUND_WORK: ValueType<'none' | SwitchedWork> = {
  expected:
    'none, or { switch: { variable: NAME, off: "0", on: "1", stops_migrations: true }, lock: TEXT } with different, quoted values; idle_check can replace lock',
  parse(value) {
    if (!isObject(value)) return value === 'none' ? value : undefined;
    const { switch: toggle, ...guards } = value;
    const [[kind, guard] = [], ...otherGuards] = Object.entries(guards);
    if (!isObject(toggle) || otherGuards.length > 0) return undefined;
    if ((kind !== 'lock' && kind !== 'idle_check') || typeof guard !== 'string') return undefined;
    const { variable, off, on, stops_migrations: stopsMigrations, ...unknown } = toggle;
    if (typeof variable !== 'string' || typeof off !== 'string' || typeof on !== 'string') {
      return undefined;
    }
    if (typeof stopsMigrations !== 'boolean' || !jsonEquals(unknown, {})) return undefined;
    if (variable === '' || guard === '' || off === on) return undefined;
    return { variable, off, on, stopsMigrations, guard: { kind, text: guard } };
  },
};
