import type { TaskConnection, TaskStartFailure } from '../../aws/ecs/index.ts';
import type { ContainerDefinition, WorkloadOwner } from '../../aws/task-runtime/index.ts';
import {
  assertDefined,
  type EpochMs,
  type JsonValue,
  type ServiceArn,
  type TaskDefinitionArn,
  type TaskId,
} from '../../base/common/index.ts';
import type { ImageProfiles, VariableReader } from '../../input/images/index.ts';
import type { ServiceImages } from '../../input/scenario/index.ts';
import type { SimulatedRuntimeState, SimulatedTask } from './state.ts';

export interface ImageBuild {
  readonly name?: string;
  readonly platform?: string;
}

/** Image behavior, plus the stack's image assets. */
export interface KnownImages extends ServiceImages {
  readonly builds?: { readonly [tag: string]: ImageBuild };
  readonly profiles?: ImageProfiles;
  /** The platforms that the account's registry lists, by image. */
  readonly platforms?: JsonValue;
  /** Placeholders from `--invent`. */
  readonly invented?: readonly string[];
  readonly inventedPorts?: readonly number[];
  /** Whether a Service Connect proxy may accept connections for the containers. */
  readonly hasProxy?: boolean;
  /** Set if a task of the service passed the checks of its target groups in containers. */
  readonly hasHealthyTargets?: true;
}

/** The runtime's inputs for one iteration of the event loop. */
export interface SimulatedRuntimeContext {
  readonly state: SimulatedRuntimeState;
  readonly nowMs: EpochMs;
  /** Set if containers will show how the images behave, so that nothing is inferred. */
  readonly awaitsStarts?: boolean;
  /** Image behavior from the scenario of the owner's stack, or as previously observed. */
  findScenario(
    owner: WorkloadOwner | null,
    definition?: TaskDefinitionArn,
  ): KnownImages | undefined;
  /** Whether image behavior was observed in real containers. */
  readonly isObserved: boolean;
  /** Reads the current text of a task definition's variables, including parameters and secrets. */
  getVariableReader?(definition: TaskDefinitionArn): VariableReader;
  /** Finds what would prevent the task from starting on AWS, given the current account state. */
  findStartFailure(task: TaskId): TaskStartFailure | null;
  /** Returns the output of a container whose data directory another task has locked. */
  findLockError?(task: TaskId, container: string): string | undefined;
  /** Whether nobody can have pushed a service's image yet. */
  isImageUnpushed?(service: ServiceArn, image: string): boolean;
  /** Lists the endpoints of the deployment that the task's containers refer to. */
  listConnections?(task: TaskId): readonly TaskConnection[];
}

export function getTaskContainers(
  { state }: SimulatedRuntimeContext,
  task: SimulatedTask,
): readonly ContainerDefinition[] {
  const definitions = state.definitions[task.taskDefinition];
  return assertDefined(definitions, 'every task has container definitions');
}
