// AWS refuses to delete a bucket that has objects. `delete` removes the local stack anyway, and keeps them.

import { type LogicalId, toEnvironmentKey } from '../../base/common/index.ts';
import { type Finding, toFindingTarget } from '../../base/findings/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { toStackFinding } from '../../deploy/outcomes/findings.ts';
import type { OperationOutcome } from '../../deploy/outcomes/stack-outcome.ts';
import { emptiesItself } from '../../deploy/seeding/contents.ts';
import type { Transaction } from '../../deploy/workspace/transaction.ts';
import type { StackResult } from '../../output/result/index.ts';
import type { World } from '../../runtime/world/index.ts';

interface WatchedBucket {
  readonly root: Stack;
  readonly stack: Stack;
  readonly logicalId: string;
  hasObjects(): boolean;
}

/** Call it before the deletion. It marks the volume of each bucket that nothing empties. */
export function protectObjects(
  tx: Transaction,
  root: Stack,
  world: World,
): readonly WatchedBucket[] {
  const state = tx.worlds.find(({ kind }) => kind === 'docker')?.docker[
    toEnvironmentKey(root.place)
  ];
  const tree = listStackTree(world.engine, root);
  const buckets = Object.entries(state?.dataVolumes ?? {}).flatMap(([key, volume]) => {
    const stack = tree.find(({ stackId }) => stackId === volume.stackId);
    const { type, id } = volume.resource;
    if (!stack || type !== 'AWS::S3::Bucket' || volume.isKept || emptiesItself(stack, id))
      return [];
    volume.keepsObjects = true;
    // A retained bucket keeps its volume, and so does not fail the deletion.
    const hasObjects = (): boolean => {
      const { hasFile, assignedTo } = state?.dataVolumes?.[key] ?? {};
      return hasFile === true && assignedTo === null;
    };
    return { root, stack, logicalId: volume.name, hasObjects };
  });
  if (buckets.length > 0) tx.session('docker').save();
  return buckets;
}

/** Replaces the prediction, which takes every bucket to be empty. */
export function reportKeptObjects(
  outcome: OperationOutcome,
  buckets: readonly WatchedBucket[],
): OperationOutcome {
  const full = buckets.filter((one) => one.root === outcome.stack && one.hasObjects());
  if (full.length === 0 || outcome.stack.deletedAtMs === null) return outcome;
  const warnings = full.map(
    ({ stack, logicalId }): Finding =>
      toStackFinding(stack, {
        code: 'DELETE-MAY-FAIL',
        severity: 'warning',
        ...toFindingTarget(stack.model.resources[logicalId as LogicalId]?.source, [
          'Resources',
          logicalId,
        ]),
        title: `On AWS, the deletion would end in DELETE_FAILED, because bucket ${logicalId} has objects`,
        evidence: [],
        hint: 'Here, a volume keeps the objects. On AWS, empty the bucket first, or set its DeletionPolicy to Retain. In the CDK, autoDeleteObjects empties it.',
      }),
  );
  const omitPrediction = ({ onAws: _, ...result }: StackResult): StackResult => result;
  return {
    ...outcome,
    result: omitPrediction(outcome.result),
    ...(outcome.nested && { nested: outcome.nested.map(omitPrediction) }),
    findings: [...outcome.findings, ...warnings],
  };
}
