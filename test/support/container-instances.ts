import {
  type ContainerInstance,
  type InstanceRegistration,
  type PlacementRules,
  parsePlacementConstraints,
  parsePlacementStrategies,
  registerInstance,
  reserveResources,
  type TaskRequirements,
} from '../../src/aws/ecs/placement/index.ts';
import { type EpochMs, type JsonValue, seedRandom } from '../../src/base/common/index.ts';

export const GROUP = 'service:web';

export const FREE_TASK: TaskRequirements = {
  cpuUnits: 0,
  memoryMebibytes: 0,
  ports: [],
  gpus: 0,
  enis: 0,
  attributes: [],
  logDrivers: [],
  constraints: [],
};

export interface InstanceOptions extends Partial<InstanceRegistration> {
  readonly zone?: string;
  readonly status?: 'ACTIVE' | 'DRAINING';
  readonly agentConnected?: boolean;
  /** The number of `GROUP` tasks on the instance. They reserve no resources. */
  readonly tasks?: number;
}

/** Defaults to 1,024 CPU units and 960 MiB. */
export function createInstance(id: string, options: InstanceOptions = {}): ContainerInstance {
  const { zone, status = 'ACTIVE', agentConnected = true, tasks = 0, ...registration } = options;
  const instance = registerInstance({
    id,
    arn: `arn:aws:ecs:us-east-1:000000000000:container-instance/demo/${id}`,
    cluster: 'demo',
    registeredAtMs: Date.parse('2018-06-18T22:28:28Z') as EpochMs,
    cpuUnits: 1024,
    memoryMebibytes: 960,
    ...registration,
    attributes: {
      ...(zone === undefined ? {} : { 'ecs.availability-zone': zone }),
      ...registration.attributes,
    },
  });
  Object.assign(instance, { status, agentConnected });
  for (let i = 0; i < tasks; i += 1) reserveResources(instance, FREE_TASK, GROUP);
  return instance;
}

export interface RuleOptions {
  readonly constraints?: JsonValue;
  readonly strategies?: JsonValue;
  readonly seed?: string;
}

export function createPlacementRules({
  constraints,
  strategies,
  seed = '1',
}: RuleOptions = {}): PlacementRules {
  return {
    constraints: parsePlacementConstraints(constraints),
    strategies: parsePlacementStrategies(strategies),
    group: GROUP,
    random: seedRandom(seed),
  };
}
