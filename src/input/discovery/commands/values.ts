// While commands are read, an unknown part of a text is a marker that holds the number of its origin.

import { matchesGlob } from '../../../base/common/index.ts';
import { UNKNOWN } from '../../images/index.ts';
import type { CommandText, UnknownOrigin } from './model.ts';

/** The absolute path of the project. */
export const ROOT = '\uFDD2';
/** An unknown text without a recorded origin. */
export const OTHER = UNKNOWN;
/** Any number of arguments that a user passes. */
export const USER_ARGUMENTS = '\uFDD3';
const MARKER = /\uFDD0(\d+)\uFDD1|[\uFDD2\uFDD3\uFFFD]/g;

export function isKnown(text: string): boolean {
  return !/[\uFDD0-\uFDD3\uFFFD]/.test(text);
}

export function removeUnknown(text: string): string {
  return text.replace(MARKER, (marker) => (marker === ROOT ? '/' : ''));
}

/**
 * Why a text that was read is no value of a deployment. Something unread may have replaced a
 * `doubtful` text. A `sourced` text is certain, but can be a secret. Both still lead to files.
 */
export type Reservation = 'doubtful' | 'sourced';

const WORD = /(ParameterKey=\w+,ParameterValue=|\w+=(?!=))?(\S+)|^$/g;

export class OriginTable {
  readonly #origins: UnknownOrigin[] = [];
  readonly #variables = new Map<string, string>();
  readonly #withheld = new Map<string, { text: string; reason: Reservation }>();

  /** Replaces each word of a variable's text with a marker. The name in `Name=value` stays. */
  withhold(name: string, value: string, reason: Reservation): string {
    if (value === '' && reason === 'sourced') return value;
    return value.replace(WORD, (word, key = '', text = '') => {
      const isUnknown = text !== '' && removeUnknown(this.reveal(text, 'sourced')) === '';
      if (isUnknown || text.startsWith(ROOT) || this.#withheld.get(text)?.reason === reason)
        return word;
      // Nested markers could otherwise hide a text of any length from the limit on work.
      if (this.reveal(text).length > 500) return key + OTHER;
      const id = `${reason} ${name} ${text}`;
      // The number tells the texts of one variable apart.
      const marker =
        this.#variables.get(id) ??
        this.mark({ kind: 'variable', name: `${name} ${this.#withheld.size}` });
      this.#variables.set(id, marker);
      this.#withheld.set(marker, { text, reason });
      return key + marker;
    });
  }

  /** Restores the texts that were withheld for the reason, or for any reason. */
  reveal(marked: string, reason?: Reservation): string {
    if (this.#withheld.size === 0) return marked;
    return marked.replace(MARKER, (marker) => {
      const one = this.#withheld.get(marker);
      return one && one.reason === (reason ?? one.reason) ? this.reveal(one.text, reason) : marker;
    });
  }

  mark(origin: UnknownOrigin): string {
    return `\uFDD0${this.#origins.push(origin) - 1}\uFDD1`;
  }

  markVariable(name: string): string {
    const marker = this.#variables.get(name) ?? this.mark({ kind: 'variable', name });
    this.#variables.set(name, marker);
    return marker;
  }

  /** Returns the name if the text is only a variable or argument that the project does not set. */
  findUnsetName(text: string): string | undefined {
    const origin = this.#origins[Number(/^\uFDD0(\d+)\uFDD1$/.exec(text)?.[1])];
    return origin?.kind === 'variable' && !this.#withheld.has(text) ? origin.name : undefined;
  }

  resolve(marked: string): CommandText {
    const origins: UnknownOrigin[] = [];
    const text = marked.replace(MARKER, (marker, id?: string) => {
      if (marker === USER_ARGUMENTS) origins.push({ kind: 'variable', name: '@' });
      else origins.push(this.#origins[Number(id)] ?? { kind: marker === ROOT ? 'root' : 'other' });
      return UNKNOWN;
    });
    return { text, origins };
  }
}

/** Matches a pattern with `*` and `?`. Returns undefined if the result is unknown. */
export function matchPattern(pattern: string, text: string): boolean | undefined {
  if (pattern === '*') return true;
  if (!isKnown(pattern + text) || /[[(]/.test(pattern) || pattern.length * text.length > 20_000)
    return undefined;
  return matchesGlob(pattern, text);
}
