import type { EpochMs } from '../../base/common/index.ts';
import type { AgentRegistration } from './registration.ts';

export interface AutoScalingState {
  /** Keyed by Auto Scaling group name or standalone instance ID. */
  readonly fleets: { [name: string]: Fleet };
}

/** A source of identical instances that run the ECS agent. */
export interface Fleet {
  readonly type: 'AWS::AutoScaling::AutoScalingGroup' | 'AWS::EC2::Instance';
  readonly name: string;
  readonly zones: readonly string[];
  sizes: FleetSizes;
  /** Applies to instances launched from now on. */
  registration: AgentRegistration;
  /** Number of instances launched and not terminated. */
  size: number;
  /** Launches that have not registered yet. */
  starting: readonly PendingLaunch[];
  /** When managed scaling first saw excess capacity. */
  spareSinceMs?: EpochMs;
  /** Set once the failure to connect to ECS has been reported. */
  isCutOff?: true;
}

interface PendingLaunch {
  /** When the instances finish booting and first try to register. */
  readonly atMs: EpochMs;
  readonly count: number;
  /** Whether they replace existing instances. */
  readonly replaces: boolean;
}

/** Instance counts, not weighted capacity units. */
export interface FleetSizes {
  readonly min: number;
  readonly max: number;
  /** Defaults to `min` on creation and to the current size on update. */
  readonly desired?: number;
}

export function createAutoScalingState(): AutoScalingState {
  return { fleets: {} };
}
