import { matchesWildcard } from '../../base/common/index.ts';
import type { ImageBehavior, Scenario } from './scenario.ts';

/** By default, the pull succeeds and the process runs forever. */
const DEFAULT_BEHAVIOR: ImageBehavior = { output: [] };

export interface ServiceImages extends Pick<Scenario, 'images'> {
  readonly service?: string | undefined; // logical ID or path: `Web`, `Tenant/Web`
}

interface BehaviorMatch {
  readonly behavior: ImageBehavior;
  readonly named: boolean;
  /** Whether a `commands` or `containers` entry matched. */
  readonly isOfProgram?: true;
}

/**
 * Looks up an image in a scenario. `named` is false if no entry matches.
 *
 * @param command - the container's entry point and command overrides
 * @param container - the container name
 */
export function findImageBehavior(
  scenario: ServiceImages | undefined,
  image: string,
  command: readonly string[] = [],
  container = '',
): BehaviorMatch {
  const found = findBestMatch(scenario?.images ?? {}, image);
  if (found === undefined) return { behavior: DEFAULT_BEHAVIOR, named: false };
  const { commands = {}, containers = {}, ...behavior } = found;
  const override =
    containers[`${scenario?.service}/${container}`] ??
    containers[container] ??
    findBestMatch(commands, command.join(' '));
  if (override === undefined) return { behavior, named: true };
  return {
    behavior: { ...pickImageProperties(behavior), ...override },
    named: true,
    isOfProgram: true,
  };
}

/** Picks the properties that do not depend on the command. */
export function pickImageProperties({
  pull,
  platforms,
  executables,
}: ImageBehavior): Pick<ImageBehavior, 'pull' | 'platforms' | 'executables'> {
  return {
    ...(pull && { pull }),
    ...(platforms && { platforms }),
    ...(executables && { executables }),
  };
}

/**
 * An exact match wins, then the longest pattern, then the first. `*` matches any characters,
 * including `/`.
 */
function findBestMatch<T>(entries: { readonly [pattern: string]: T }, name: string): T | undefined {
  if (Object.hasOwn(entries, name)) return entries[name];
  let best: string | undefined;
  for (const pattern of Object.keys(entries)) {
    if (best !== undefined && pattern.length <= best.length) continue;
    if (matchesWildcard(pattern, name)) best = pattern;
  }
  return best === undefined ? undefined : entries[best];
}
