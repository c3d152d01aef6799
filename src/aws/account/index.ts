import type { JsonObject } from '../../base/common/index.ts';
import type { AppRunnerAccount } from '../apprunner/index.ts';
import { type AutoScalingState, createAutoScalingState } from '../autoscaling/index.ts';
import { createEc2State, type Ec2State } from '../ec2/index.ts';
import { createEcsState, type EcsState } from '../ecs/index.ts';
import { createLoadBalancingState, type LoadBalancingState } from '../elbv2/index.ts';
import { createLogsState, type LogsState } from '../logs/index.ts';
import { createResourceStore, type ResourceStore } from '../resources/index.ts';
import { createS3State, type S3State } from '../s3/index.ts';
import { createSecretsState, type SecretsState } from '../secretsmanager/index.ts';
import { createDiscoveryState, type DiscoveryState } from '../servicediscovery/index.ts';
import { createSsmState, type SsmState } from '../ssm/index.ts';

/** State of every simulated service in one account and region. */
export interface Account extends AppRunnerAccount {
  readonly autoscaling: AutoScalingState;
  readonly ecs: EcsState;
  readonly balancing: LoadBalancingState;
  readonly logs: LogsState;
  readonly ec2: Ec2State;
  readonly ssm: SsmState;
  readonly secrets: SecretsState;
  readonly discovery: DiscoveryState;
  readonly s3: S3State;
  /** Resources of every type that has no dedicated state above. */
  readonly other: ResourceStore;
  /** The exports of stacks that only a scenario describes. */
  exports?: JsonObject;
  /** The `exports` and `resources` outside the stacks that hold a name, as in the scenario. */
  taken?: JsonObject;
  /** The `split_rules` of the scenario. */
  splitRules?: JsonObject;
}

export function createAccount(): Account {
  return {
    autoscaling: createAutoScalingState(),
    ecs: createEcsState(),
    balancing: createLoadBalancingState(),
    logs: createLogsState(),
    ec2: createEc2State(),
    ssm: createSsmState(),
    secrets: createSecretsState(),
    discovery: createDiscoveryState(),
    s3: createS3State(),
    other: createResourceStore(),
  };
}
