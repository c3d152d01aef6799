// Starts the proxies, databases and emulator of a deployment while its images are built.

import { setTimeout as sleep } from 'node:timers/promises';
import { SECOND_MS, toEnvironmentKey } from '../../../base/common/index.ts';
import { listActiveStacks } from '../../../cloudformation/engine/index.ts';
import type { OperationRunner } from '../../../deploy/execution/run-operation.ts';
import type { DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import { resolveSettings } from '../../../deploy/planning/plan-stacks.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { ensureEnvironment } from '../../../deploy/workspace/environments.ts';
import { rehearse } from '../setup/rehearse.ts';

/** A shorter build would end before the rehearsal. */
const REHEARSAL_DELAY_MS = SECOND_MS;
/** A database takes longer to start than any rehearsal. */
const DATABASE = /AWS::(RDS|DocDB)::DB(Instance|Cluster)\b/;

/**
 * No stack changes before its images are built, so a simulated rehearsal shows which servers the
 * tasks will use. What they do not use after all is removed at the end of the command.
 */
export async function warmUp(
  context: DeployContext,
  targets: readonly StackTarget[],
  runner: OperationRunner,
  building: Promise<unknown>,
): Promise<void> {
  const { tx, request } = context;
  const session = tx.session('docker');
  const settings = new Map(targets.map((one) => [one.stackName, resolveSettings(context, one)]));
  const saved = [...settings.values()].map(({ containers }) => containers?.images);
  const images = Object.assign({}, request.images, ...saved);
  const connection = await runner.connect(session);
  connection.warmUp?.({ images });
  const hasDatabase = targets.some(({ template }) => DATABASE.test(template.text));
  const isLong =
    hasDatabase ||
    (await Promise.race([
      Promise.allSettled([building]).then(() => false),
      sleep(REHEARSAL_DELAY_MS, true, { ref: false }),
    ]));
  if (!isLong || listActiveStacks(session.world.engine).length > 0) return;
  const rehearsal = await rehearse(context, targets);
  if (rehearsal === undefined) return; // The deployment reports the rejection.
  const { world, stacks } = rehearsal;
  for (const { place, stackId, stackName } of stacks) {
    ensureEnvironment(session.world, toEnvironmentKey(place));
    // A simulated stack has no options for containers.
    const real = settings.get(stackName);
    if (real) world.settings[stackId] = real;
  }
  connection.warmUp?.({ images, rehearsal: { world, stacks } });
}
