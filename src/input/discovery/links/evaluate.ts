// Evaluates names in which the parameters that are not chosen yet are variables.

import { type JsonValue, UNKNOWN_PART } from '../../../base/common/index.ts';
import type { PartialEvaluator, PartialOptions, PartialText } from '../../language/index.ts';
import { listVariables, type Pattern, toPattern } from './patterns.ts';

/** Conditions and mappings use the defaults of parameters. */
export interface Evaluator extends Pick<PartialEvaluator, 'testCondition'> {
  /** Returns undefined if a part of the name is unknown. */
  toName(value: JsonValue | undefined): Pattern | undefined;
}

const MAX_NAME_LENGTH = 2_048;

export function toPatternOptions(
  getReference: (name: string) => Pattern | undefined,
  applyDefaults: (pattern: Pattern) => Pattern,
): PartialOptions {
  return {
    resolve: (name) => ({ text: getReference(name) ?? UNKNOWN_PART, sources: [] }),
    fromLiteral: (text) => toPattern(text) ?? UNKNOWN_PART,
    toDecidingText(pattern) {
      const text = pattern.includes(UNKNOWN_PART) ? pattern : applyDefaults(pattern);
      return listVariables(text).length === 0 ? text : UNKNOWN_PART;
    },
  };
}

export function toKnownName({ text }: PartialText): Pattern | undefined {
  return text.includes(UNKNOWN_PART) || text.length > MAX_NAME_LENGTH ? undefined : text;
}
