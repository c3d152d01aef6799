// The start of one task of a service in a container, outside any stack operation.

import type { Origin } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';

/** Identifies an ECS or App Runner service in any version of its stack. */
export interface ServiceId {
  /** The root stack. */
  readonly stackName: string;
  /** The logical IDs of the nested stacks from the root to the service. */
  readonly nestedPath: readonly string[];
  readonly logicalId: string;
}

/** Returns `<root stack>/<nested stack>/<logical ID>`. */
export function formatServiceId({ stackName, nestedPath, logicalId }: ServiceId): string {
  return [stackName, ...nestedPath, logicalId].join('/');
}

/** What was observed when a service started one task. */
export interface ServiceStart {
  readonly service: ServiceId;
  /** False if it started only because a selected service needs it. */
  readonly isSelected: boolean;
  readonly outcome: 'healthy' | 'failed' | 'not-started';
  /** Set if the outcome is `not-started`. */
  readonly obstacle?: StartObstacle;
  /** Set if the outcome is `failed`. */
  readonly failure?: StartFailure;
  /** They have their locations and `restsOn`, but no guess has weakened them. */
  readonly findings: readonly Finding[];
  readonly standIns: readonly StartStandIn[];
}

/** Why nothing was learned about a service. */
export interface StartObstacle {
  /**
   * - `absent`: the stacks have no such service, or it has no task definition.
   * - `stack`: its stack could not be created.
   * - `image`: an image is a placeholder, or cannot be pulled or built here.
   * - `machine`: Docker or this machine is at fault.
   */
  readonly kind: 'absent' | 'stack' | 'image' | 'machine' | 'interrupted';
  /** A clause for the user, such as `stack api could not be created`. */
  readonly reason: string;
}

export interface StartFailure {
  /** Null if the task failed as a whole. */
  readonly container: string | null;
  /** `start` covers whatever keeps a container from running, such as a missing program or secret. */
  readonly kind: 'build' | 'start' | 'exit' | 'health-check' | 'target-health';
  readonly exitCode?: number;
  /** The message of ECS, the load balancer or the builder. */
  readonly reason: string;
  /** The last lines that the container or the build printed. */
  readonly output: readonly string[];
}

/** Something that a task gets here in place of what it gets on AWS. */
export interface StartStandIn {
  /**
   * - `secret`: a placeholder for a secret or an SSM parameter.
   * - `value`: a guess, such as an invented parameter, in a container definition.
   * - `database`: a local database or cache without data.
   * - `service`: a host that is absent here.
   */
  readonly kind: 'secret' | 'value' | 'database' | 'service';
  /** The secret, the input or the host. */
  readonly name: string;
  readonly container?: string;
  /** The environment variable that has it. */
  readonly variable?: string;
  /** The text of a placeholder. */
  readonly value?: string;
  /** Set for a `value`. */
  readonly origin?: Origin;
}

export interface ObservedStarts {
  /** One for each selected service, in their order, and then one for each needed service. */
  readonly starts: readonly ServiceStart[];
  readonly interrupted: boolean;
}
