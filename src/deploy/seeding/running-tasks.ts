// Tasks that run on AWS outweigh our reading of a network that continues where we cannot see it.

import { getNetworkTopology, isPartlyKnown } from '../../aws/ec2/index.ts';
import {
  getAtPath,
  type ServiceArn,
  toEnvironmentKey,
  toStrings,
} from '../../base/common/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import {
  collectTaskFaults,
  createEcsContext,
  forkWorld,
  getAccount,
  type World,
} from '../../runtime/world/index.ts';
import { findStackFacts } from '../targets/deployed-resources.ts';
import { seedWorld } from './seed-world.ts';

interface Refutation {
  readonly faults: readonly string[];
  /** The assumption that the result lists in their place. */
  readonly observation: string;
}

/**
 * Identifies the network faults that the deployed services seem to have, although their tasks run.
 * Each identity includes the path, so a change that needs another path is still judged.
 */
export function listRefutedFaults(
  deployed: World,
  scenario: Scenario | undefined,
): readonly Refutation[] {
  const running = Object.values(deployed.engine.stacks).flatMap((stack) => {
    const facts = findStackFacts(deployed, stack, scenario?.world['deployed']);
    if (facts === undefined) return [];
    return Object.values(stack.resources)
      .filter(({ logicalId }) =>
        getAtPath(facts.entry, ['services', facts.prefix + logicalId, 'running_count']),
      )
      .map(({ logicalId, physicalId }) => ({
        name: `${stack.stackName}/${logicalId}`,
        key: toEnvironmentKey(stack.place),
        arn: physicalId as ServiceArn,
      }));
  });
  if (running.length === 0) return [];
  const world = forkWorld(deployed);
  for (const key of new Set(running.map((one) => one.key))) seedWorld(world, key, scenario);
  return running.flatMap(({ name, key, arn }) => {
    const { other, ec2, ecs } = getAccount(world, key);
    const service = ecs.services[arn];
    const subnets = toStrings(
      getAtPath(service?.request, ['networkConfiguration', 'awsvpcConfiguration', 'subnets']),
    );
    const topology = getNetworkTopology(other, ec2);
    if (!service || subnets.length === 0 || !subnets.every((one) => isPartlyKnown(topology, one)))
      return [];
    const faults = collectTaskFaults(
      createEcsContext(world, key),
      [service],
      ({ kind }) => kind === 'network',
    );
    const observation = `Tasks of ${name} run on AWS, so their subnets have a path that could not be read`;
    return faults.length > 0 ? { faults, observation } : [];
  });
}
