// Finds the user pools that a task uses.

import { findCredentialsRole, listContainerSettings } from '../../../aws/ecs/index.ts';
import {
  getIamSnapshot,
  listAllowedResources,
  matchPolicyPattern,
} from '../../../aws/iam/index.ts';
import type { WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import { type EnvironmentKey, parseEnvironmentKey } from '../../../base/common/index.ts';
import type { EmulatedResource } from '../aws/resources.ts';
import { mergeAccounts, type Worlds } from '../data/account.ts';
import { findAppRunnerRole } from '../workloads.ts';
import { listUserPools, namesPool, type UserPool } from './pools.ts';

export const COGNITO = 'cognito-idp';

export interface PoolUsage {
  /** The pools that its values name. */
  readonly named: readonly UserPool[];
  /** Those, and the pools on which its role allows an action. */
  readonly used: readonly UserPool[];
}

/** @param readable - The resources of the emulator that the task uses. A parameter can name a pool */
export function findPoolUsage(
  context: Worlds,
  key: EnvironmentKey,
  spec: WorkloadSpec,
  readable: readonly EmulatedResource[],
): PoolUsage {
  const { world, worlds } = context;
  const pools = listUserPools([...worlds, world], parseEnvironmentKey(key).accountId);
  if (pools.length === 0) return { named: [], used: [] };
  const ecs = mergeAccounts(context, key);
  const text = JSON.stringify([
    spec.containers.map((one) => listContainerSettings(ecs.account, one)),
    readable.map(({ properties }) => properties['Value']),
  ]);
  const role = findAppRunnerRole(world, ecs, spec) ?? findCredentialsRole(ecs, spec.task);
  const grants = listAllowedResources(getIamSnapshot(ecs.account, ecs.env), role ?? '', COGNITO);
  const named = pools.filter((pool) => namesPool(text, pool));
  const isGranted = ({ arn }: UserPool): boolean =>
    grants.some((pattern) => matchPolicyPattern(pattern, arn) !== 'no');
  return { named, used: pools.filter((pool) => named.includes(pool) || isGranted(pool)) };
}

const POOL_ID = /\b[a-z]{2}(?:-[a-z]+)+-\d_[A-Za-z\d]{9}\b/g;

/** Lists the variables that name a pool outside the stacks. */
export function listOutsideVariables(
  { containers }: WorkloadSpec,
  { named }: PoolUsage,
): readonly string[] {
  return containers
    .flatMap(({ environment }) => environment)
    .filter(({ value }) => value.match(POOL_ID)?.some((id) => named.every((one) => one.id !== id)))
    .map(({ name }) => name);
}

export function describePool({ id }: Pick<UserPool, 'id'>): string {
  return `the user pool ${id}`;
}
