import type { EpochMs } from '../../base/common/index.ts';
import {
  findResource,
  listResourcesOfType,
  type ResourceStore,
  wasDeleted,
} from '../resources/index.ts';

/** Log groups that exist outside the stacks. */
export interface LogsState {
  readonly groups: { [name: string]: true };
  /** Whether unlisted log groups are assumed to exist (decisions.md#assumptions). */
  assumesOthers: boolean;
  /** When a stack or CreateLogGroup last created each group. */
  createdAtMs?: { [name: string]: EpochMs };
}

export const GROUP_NOT_FOUND = 'The specified log group does not exist.';
export const STANDARD_CLASS_ONLY = 'This operation is only supported on the Standard log class.';

export function recordGroupCreation(state: LogsState, name: string, nowMs: EpochMs): void {
  state.createdAtMs = { ...state.createdAtMs, [name]: nowMs };
}

export function isInfrequentAccessGroup(store: ResourceStore, name: string): boolean {
  return (
    findResource(store, 'AWS::Logs::LogGroup', name)?.['LogGroupClass'] === 'INFREQUENT_ACCESS'
  );
}

export function createLogsState(): LogsState {
  return { groups: {}, assumesOthers: true };
}

export function getLogGroupStatus(
  { groups, assumesOthers }: LogsState,
  store: ResourceStore,
  name: string,
): 'there' | 'assumed' | 'missing' {
  const stackGroups = listResourcesOfType(store, 'AWS::Logs::LogGroup');
  const exists =
    Object.hasOwn(groups, name) || stackGroups.some(([, model]) => model['LogGroupName'] === name);
  if (exists) return 'there';
  const isDeleted = wasDeleted(store, 'AWS::Logs::LogGroup', (id) => id === name);
  return assumesOthers && !isDeleted ? 'assumed' : 'missing';
}
