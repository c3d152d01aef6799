import {
  type Environment,
  type EnvironmentKey,
  parseEnvironmentKey,
  toEnvironmentKey,
  UserError,
} from '../../base/common/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { World } from '../../runtime/world/index.ts';
import type { Progress } from '../requests/index.ts';
import { resolveEnvironment, type StackTarget } from '../targets/targets.ts';

interface EnvironmentFilter {
  readonly account?: string;
  readonly region?: string;
}

export function matchesEnvironment(
  { accountId, region }: Environment,
  filter: EnvironmentFilter,
): boolean {
  return (filter.account ?? accountId) === accountId && (filter.region ?? region) === region;
}

/**
 * Locates a stack or its change sets, also outside the default environment
 * (`decisions.md#stack-settings`).
 *
 * @throws UserError if the name is ambiguous
 */
export function findStackEnvironment(
  worlds: readonly World[],
  stackName: string,
  options: EnvironmentFilter,
  scenario?: Scenario,
): Environment {
  const defaultKey = toEnvironmentKey(resolveEnvironment(options, scenario));
  const keys = listEnvironments(worlds, stackName, { ...scenario, ...options });
  return parseEnvironmentKey(selectEnvironment(stackName, keys, defaultKey));
}

function listEnvironments(
  worlds: readonly World[],
  stackName: string,
  filter: EnvironmentFilter,
): readonly EnvironmentKey[] {
  const keys = worlds.flatMap(({ engine, changeSets }) =>
    [
      ...Object.values(engine.stacks).filter(({ deletedAtMs }) => deletedAtMs === null),
      ...changeSets,
    ]
      .filter((entry) => entry.stackName === stackName && matchesEnvironment(entry.place, filter))
      .map(({ place }) => toEnvironmentKey(place)),
  );
  return [...new Set(keys)];
}

/**
 * Fills in an unset account or region from the deployed stack. New stacks follow the rest of their
 * assembly.
 */
export function locateTargets(
  targets: readonly StackTarget[],
  worlds: readonly World[],
  { note }: Pick<Progress, 'note'>,
): readonly StackTarget[] {
  const found = targets.map((target) => findDeployedEnvironment(target, worlds));
  const fallback = found.find((env) => env !== undefined);
  return targets.map((target, index) => {
    const { stackName, unsetEnvFields = [] } = target;
    const deployed = found[index] ?? fallback;
    if (deployed === undefined) return target;
    const inherited = Object.fromEntries(unsetEnvFields.map((field) => [field, deployed[field]]));
    const env: Environment = { ...target.place, ...inherited };
    if (toEnvironmentKey(env) === toEnvironmentKey(target.place)) return target;
    if (found[index] !== undefined) {
      const hint = 'use --region or --account to target another environment';
      note?.(`Stack ${stackName} is in ${toEnvironmentKey(env)}; ${hint}`);
    }
    return { ...target, place: env, inventions: [] };
  });
}

/** If several environments match, keeps the target's own. */
function findDeployedEnvironment(
  { stackName, place, unsetEnvFields = [] }: StackTarget,
  worlds: readonly World[],
): Environment | undefined {
  if (unsetEnvFields.length === 0) return undefined;
  const filter = {
    ...(!unsetEnvFields.includes('accountId') && { account: place.accountId }),
    ...(!unsetEnvFields.includes('region') && { region: place.region }),
  };
  const [only, ...others] = listEnvironments(worlds, stackName, filter);
  if (only === undefined) return undefined;
  return others.length === 0 ? parseEnvironmentKey(only) : place;
}

/**
 * Prefers the default environment, then the only one in `keys`.
 *
 * @throws UserError if the choice is ambiguous
 */
export function selectEnvironment(
  stackName: string,
  keys: readonly EnvironmentKey[],
  defaultKey: EnvironmentKey,
): EnvironmentKey {
  const [only, ...others] = new Set(keys);
  if (only === undefined || keys.includes(defaultKey)) return defaultKey;
  if (others.length === 0) return only;
  throw new UserError(
    'InvalidOption',
    `Stack ${stackName} exists in several environments: ${only}, ${others.join(', ')}`,
    { hint: 'Select one with --account or --region.' },
  );
}
