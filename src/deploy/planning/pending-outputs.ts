import type { Environment } from '../../base/common/index.ts';
import { toQualifiedStackName } from '../../runtime/world/index.ts';

/** Exports and outputs that earlier stacks of a command will provide to later ones. */
export interface PendingOutputs {
  /** Prefixed with the environment. */
  readonly exports: Set<string>;
  /** By environment and stack name. */
  readonly outputs: Map<string, ReadonlySet<string>>;
}

export interface OutputNames {
  readonly exports: readonly string[];
  readonly outputs: readonly string[];
}

interface StackName {
  readonly place: Environment;
  readonly stackName: string;
}

export function createPendingOutputs(): PendingOutputs {
  return { exports: new Set(), outputs: new Map() };
}

export function addPending(
  pending: PendingOutputs,
  stack: StackName,
  { exports, outputs }: OutputNames,
): void {
  for (const name of exports) pending.exports.add(toQualifiedStackName(stack.place, name));
  pending.outputs.set(toQualifiedStackName(stack.place, stack.stackName), new Set(outputs));
}

export function hasPendingExport(
  { exports }: PendingOutputs,
  env: Environment,
  name: string,
): boolean {
  return exports.has(toQualifiedStackName(env, name));
}

/** Returns undefined if no such stack is pending. */
export function getPendingOutputs({ outputs }: PendingOutputs, stack: StackName) {
  return outputs.get(toQualifiedStackName(stack.place, stack.stackName));
}
