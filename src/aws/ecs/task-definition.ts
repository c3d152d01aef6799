import type { EpochMs, JsonObject, TaskDefinitionArn } from '../../base/common/index.ts';
import type {
  ContainerDefinition,
  NetworkMode,
  Platform,
  TaskVolume,
} from '../task-runtime/index.ts';

/** A registered task definition revision. Persisted. */
export interface TaskDefinition {
  readonly arn: TaskDefinitionArn;
  readonly family: string;
  readonly revision: number;
  status: 'ACTIVE' | 'INACTIVE' | 'DELETE_IN_PROGRESS';
  readonly registeredAtMs: EpochMs;
  deregisteredAtMs: EpochMs | null;
  readonly networkMode: NetworkMode;
  readonly cpu?: string;
  readonly memory?: string;
  readonly platform: Platform;
  readonly volumes: readonly TaskVolume[];
  /** API names of the fields that are set but not supported. */
  readonly unread: readonly string[];
  readonly containerDefinitions: readonly ContainerDefinition[];
  readonly assumed: boolean;
  /** The original RegisterTaskDefinition request. */
  readonly request: JsonObject;
}

export function isDaemonDefinition({ arn }: TaskDefinition): boolean {
  return arn.includes(':daemon-task-definition/');
}
