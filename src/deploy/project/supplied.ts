// The values that `check` gives a CDK app in addition to those of the user.

import { mayNameSecret, quoteShellWord } from '../../base/common/index.ts';
import { existsSync, realpathSync, relative, resolve } from '../../base/host/index.ts';
import type { Suggestion } from '../../input/discovery/index.ts';

export interface AppInput {
  readonly kind: 'context' | 'variable';
  readonly name: string;
}

export interface SuppliedValue extends AppInput, Suggestion {
  /** The values that did not help. */
  readonly rejected?: readonly string[];
  /** Set if it selects the stage, so that no other value may replace it. */
  readonly isFixed?: boolean;
}

/** A missing file and its example, relative to the project. */
export interface ExampleFile {
  readonly path: string;
  readonly example: string;
}

export interface Supplied {
  /** Replaces `app` of `cdk.json`. */
  readonly app?: string | undefined;
  readonly values: readonly SuppliedValue[];
  /** The absolute paths of missing assets, for which empty ones stand in. */
  readonly paths: readonly string[];
  readonly examples?: readonly ExampleFile[];
}

/** Marks the place for a value that the user must write. */
export const BLANK = '<value>';

export function isSameInput(a: AppInput, b: AppInput): boolean {
  return a.kind === b.kind && a.name === b.name;
}

export function toNamedValues(values: readonly SuppliedValue[], kind: AppInput['kind']) {
  return Object.fromEntries(
    values.filter((one) => one.kind === kind).map((one) => [one.name, one.value]),
  );
}

/** For example, `-c stage=dev` or `RELEASE=7`. */
export function formatAssignment({ kind, name }: AppInput, value: string): string {
  const shown = value === BLANK ? value : quoteShellWord(value);
  // PowerShell ends a word that starts with a quote at the closing quote.
  const word =
    quoteShellWord(name) === name ? `${name}=${shown}` : quoteShellWord(`${name}=${value}`);
  return kind === 'context' ? `-c ${word}` : word;
}

/** Whether a value can be a secret, by its name, its source or because it holds a password. */
export function isHidden({ name, value, isStandIn, isSourced = false }: SuppliedValue): boolean {
  return isSourced || (!isStandIn && (mayNameSecret(name) || /:\/\/.*@/.test(value)));
}

export function formatValue(input: SuppliedValue): string {
  return formatAssignment(input, isHidden(input) ? BLANK : input.value);
}

/** Adapts the paths to a copy of the app in another directory. */
export function moveSupplied(supplied: Supplied | undefined, from: string, to: string) {
  const move = (path: string) => resolve(realpathSync(to), relative(realpathSync(from), path));
  return (
    supplied && { ...supplied, paths: supplied.paths.map(move).filter((path) => !existsSync(path)) }
  );
}

function describeRejected({ rejected }: SuppliedValue): string {
  return rejected ? `; it failed with ${rejected.join(', ')}` : '';
}

export function describeSupplied({ values, paths, examples = [] }: Supplied): readonly string[] {
  return [
    ...values.map(
      (one) =>
        `The app is deployed with ${formatValue(one)} (${one.origin}${describeRejected(one)})`,
    ),
    ...examples.map(({ path, example }) => `The app is deployed with a ${path} like ${example}`),
    ...paths.map(
      (path) =>
        `The asset ${relative('.', path)} is built before the deployment (an empty one stood in for it)`,
    ),
  ];
}
