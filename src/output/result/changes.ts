import type { RolloutTasks } from '../../aws/ecs/index.ts';
import type { LogicalId } from '../../base/common/index.ts';
import type { ResourceChange } from '../../cloudformation/change-sets/index.ts';
import { buildFailedCheck, buildUndeployedResult } from './build.ts';
import type { FindingResult, ResultDocument, StackResult } from './document.ts';
import { judgeResult } from './judgment.ts';

/** The output of `diff`: the change sets that a deployment would execute. */
export interface ChangesDocument
  extends Pick<ResultDocument, 'suppressed' | 'failedOnWarnings' | 'failOn'> {
  readonly schemaVersion: 1;
  readonly stacks: readonly StackChanges[];
  /** The findings of all stacks. An error means that the update would fail. */
  readonly diagnosis: readonly FindingResult[];
}

export interface StackChanges {
  readonly stackName: string;
  readonly changeSet: ChangeSetResult;
  /** The rollout of each updated service. New services have none. */
  readonly rolloutPlans: readonly RolloutPlan[];
  /** The names of the nested stacks at any depth, which findings can refer to. Absent if none. */
  readonly nestedStacks?: readonly string[];
  /** In a CDK app, the path of each changed resource by logical ID. */
  readonly constructPaths?: { readonly [logicalId: string]: string };
}

/** The steps of a rolling update, computed by simulating it. */
export interface RolloutPlan {
  readonly logicalId: LogicalId;
  /** The maximum number of active tasks and the minimum number of healthy tasks. */
  readonly bounds: { readonly activeMax: number; readonly healthyMin: number } | null;
  readonly steps: readonly RolloutStep[];
  /** `holding`: no task can start or stop. `unknown`: the outcome depends on something else. */
  readonly ends: 'completed' | 'holding' | 'unknown';
  /** Why the rollout does not complete, if known. */
  readonly because: string | null;
}

export interface RolloutStep {
  /** The ISO 8601 duration since the service update started. */
  readonly after: string;
  /** The tasks being replaced. */
  readonly old: RolloutTasks;
  /** The replacement tasks. */
  readonly new: RolloutTasks;
}

/** Mirrors DescribeChangeSet with IncludePropertyValues. */
export interface ChangeSetResult {
  /** The ChangeSetType of CreateChangeSet (CloudFormation rule C1). */
  readonly type: 'CREATE' | 'UPDATE' | 'IMPORT';
  readonly status: 'CREATE_COMPLETE' | 'FAILED';
  readonly statusReason: string | null;
  readonly changes: readonly ChangeResult[];
}

export interface ChangeResult {
  readonly Type: 'Resource';
  readonly ResourceChange: ResourceChange;
}

const NO_CHANGES =
  "The submitted information didn't contain changes. Submit different information to create a change set.";
const NO_UPDATES = 'No updates are to be performed.';
const INCOMPLETE =
  '[WARN] --include-property-values option can return incomplete ChangeSet data because: ';

/**
 * Builds an executable change set (CloudFormation rules C5, C9).
 *
 * @param missing - describes a missing value that fails only on execution (CloudFormation rule C14)
 */
export function buildStackChanges(
  stackName: string,
  type: ChangeSetResult['type'],
  resources: readonly ResourceChange[],
  missing: string | undefined,
): StackChanges {
  const changes = resources.map(
    (change) => ({ Type: 'Resource', ResourceChange: change }) as const,
  );
  const statusReason = missing === undefined ? null : `${INCOMPLETE}${missing}`;
  const changeSet = { type, status: 'CREATE_COMPLETE', statusReason, changes } as const;
  return { stackName, changeSet, rolloutPlans: [] };
}

/** A change set without changes fails and cannot be executed (CloudFormation rule C2). */
export function buildEmptyChanges(stackName: string, hasTransform: boolean): StackChanges {
  const statusReason = hasTransform ? NO_UPDATES : NO_CHANGES;
  return {
    stackName,
    changeSet: { type: 'UPDATE', status: 'FAILED', statusReason, changes: [] },
    rolloutPlans: [],
  };
}

/** Presents a preview as a result, for warning options and reports. Errors fail their stack. */
export function toPreviewResult({ stacks, ...findings }: ChangesDocument): ResultDocument {
  const toStackResult = (stackName: string, parent: string | null): StackResult => {
    const error = findings.diagnosis.find(
      (finding) => finding.stackName === stackName && finding.severity === 'error',
    );
    const stack = { ...buildUndeployedResult(stackName, null), parent };
    if (error === undefined) return stack;
    const { logicalId, title: reason } = error;
    const failure = {
      logicalId: logicalId ?? '<stack>',
      reason,
      source: 'engine',
      then: null,
    } as const;
    return { ...buildFailedCheck(stackName, failure), parent };
  };
  const results = stacks.flatMap(({ stackName, nestedStacks = [] }) => [
    toStackResult(stackName, null),
    ...nestedStacks.map((name) => toStackResult(name, stackName)),
  ]);
  return judgeResult({
    ...findings,
    runtime: { kind: 'simulation', timing: 'local', seed: 0, deterministic: true },
    wallSeconds: 0,
    assumptions: [],
    inventions: [],
    stacks: results,
  });
}
