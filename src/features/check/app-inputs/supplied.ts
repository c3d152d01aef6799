// The values that `check` gives a CDK app in addition to those of the user.

import { quoteShellWord } from '../../../base/common/index.ts';
import { existsSync, realpathSync, relative, resolve } from '../../../base/host/index.ts';
import { isSecretName, type Suggestion } from '../../../input/discovery/index.ts';

export interface AppInput {
  readonly kind: 'context' | 'variable';
  readonly name: string;
}

export interface SuppliedValue extends AppInput, Suggestion {
  /** The values that did not help. */
  readonly rejected?: readonly string[];
}

export interface Supplied {
  /** Replaces `app` of `cdk.json`. */
  readonly app?: string | undefined;
  readonly values: readonly SuppliedValue[];
  /** The absolute paths of missing assets, for which empty ones stand in. */
  readonly paths: readonly string[];
}

export function isSameInput(a: AppInput, b: AppInput): boolean {
  return a.kind === b.kind && a.name === b.name;
}

export function toNamedValues(values: readonly SuppliedValue[], kind: AppInput['kind']) {
  return Object.fromEntries(
    values.filter((one) => one.kind === kind).map((one) => [one.name, one.value]),
  );
}

/** For example, `-c stage=dev` or `RELEASE=7`. */
export function formatAssignment({ kind, name }: AppInput, shown: string): string {
  return `${kind === 'context' ? '-c ' : ''}${quoteShellWord(name)}=${shown}`;
}

/** Hides a value that can be a secret, by its name, its source or because it holds a password. */
export function formatValue(input: SuppliedValue): string {
  const isSecret = !input.isStandIn && (isSecretName(input.name) || /:\/\/.*@/.test(input.value));
  return formatAssignment(
    input,
    isSecret || input.isSourced ? '<value>' : quoteShellWord(input.value),
  );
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

export function describeSupplied({ values, paths }: Supplied): readonly string[] {
  return [
    ...values.map(
      (one) =>
        `The app is deployed with ${formatValue(one)} (${one.origin}${describeRejected(one)})`,
    ),
    ...paths.map(
      (path) =>
        `The asset ${relative('.', path)} is built before the deployment (an empty one stood in for it)`,
    ),
  ];
}
