import type { Stack } from '../../cloudformation/engine/index.ts';
import {
  createRunner,
  isAborted,
  type OperationRunner,
  type RunnerOptions,
} from '../../deploy/execution/run-operation.ts';
import { addConnectionLoss, type OperationOutcome } from '../../deploy/outcomes/stack-outcome.ts';
import {
  addPredictions,
  predictOperation,
  prepareReplay,
} from '../../deploy/prediction/predict.ts';
import type { Progress } from '../../deploy/requests/index.ts';
import {
  forkTransaction,
  type Session,
  type Transaction,
} from '../../deploy/workspace/transaction.ts';
import { selectContainerRuntime } from '../../runtime/backends/backends.ts';
import { formatCluster } from '../../runtime/backends/cluster-options.ts';

interface OperationSteps {
  readonly sessions: readonly Session[];
  /** Stacks whose unfinished operations are canceled instead of completed. */
  readonly cancel?: readonly Stack[];
  run(runner: OperationRunner): Promise<readonly OperationOutcome[]>;
  repeat(forked: Transaction, runner: OperationRunner): Promise<readonly OperationOutcome[]>;
}

/** Resumes unfinished operations, runs and commits new ones, and adds their AWS predictions. */
export async function runAndPredict(
  tx: Transaction,
  options: RunnerOptions & Progress,
  { sessions, cancel = [], run, repeat }: OperationSteps,
): Promise<{ outcomes: readonly OperationOutcome[]; interrupted: boolean }> {
  const realTime = selectContainerRuntime(sessions.map(({ world }) => world.kind));
  const { cluster } = sessions.find(({ world }) => world.kind === realTime)?.world ?? {};
  if (cluster !== undefined) options.note?.(`cluster: ${formatCluster(cluster)}`);
  const runner = createRunner(tx, options, { hidden: {}, secrets: {} }, options);
  try {
    const resumed: OperationOutcome[] = [];
    for (const session of sessions) {
      // Deleting one stack may be what frees the cluster for another.
      const isCanceled = (stack: Stack) => cancel.includes(stack);
      resumed.push(...(await runner.resume(session, isCanceled, { skipsBlocked: true })));
    }
    const before = options.predict ? forkTransaction(tx) : undefined;
    const finished = isAborted(runner) ? resumed : await run(runner);
    for (const session of sessions) session.commit();
    let outcomes = addConnectionLoss(finished, runner.lost, realTime);
    if (before !== undefined && !isAborted(runner)) {
      const start = await prepareReplay(realTime, before, tx, finished);
      outcomes = addPredictions(outcomes, await predictOperation(start, repeat));
    }
    return { outcomes, interrupted: runner.interrupted };
  } finally {
    await runner.close();
  }
}
