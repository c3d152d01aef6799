import { toEnvironmentKey, UserError } from '../../../base/common/index.ts';
import { checkRequest, listOutputNames } from '../../../deploy/planning/check-request.ts';
import { compileStackTree } from '../../../deploy/planning/nested-plans.ts';
import { addPending, createPendingOutputs } from '../../../deploy/planning/pending-outputs.ts';
import { seedWorld } from '../../../deploy/seeding/seed-world.ts';
import type { DeployInputs } from '../../../deploy/targets/deployed-targets.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { runTransaction } from '../../../deploy/workspace/transaction.ts';
import { createWorkspace } from '../../../deploy/workspace/workspace.ts';
import type { CompiledTemplate } from '../../../input/language/index.ts';

export interface CompiledStack {
  readonly target: StackTarget;
  readonly compiled: CompiledTemplate;
}

export interface Compilation {
  /** Includes nested stacks. */
  readonly stacks: readonly CompiledStack[];
  /** Why each remaining stack was rejected. */
  readonly errors: readonly string[];
}

const OPTIONS = { invent: true, capabilities: ['CAPABILITY_NAMED_IAM', 'CAPABILITY_AUTO_EXPAND'] };

/** Compiles stacks to find out what they refer to. Unknown values become placeholders. */
export function compileStacks({ stacks: targets, scenario }: DeployInputs): Promise<Compilation> {
  return runTransaction(createWorkspace(), { lockTimeoutMs: 0 }, 'read', async (tx) => {
    const { world, registry } = tx.session('simulation');
    const pending = createPendingOutputs();
    const stacks: CompiledStack[] = [];
    const errors: string[] = [];
    for (const target of targets) {
      seedWorld(world, toEnvironmentKey(target.place), scenario);
      try {
        const checked = checkRequest(world, registry, target, OPTIONS, pending);
        stacks.push(...compileStackTree(world, registry, checked, OPTIONS, pending));
        addPending(pending, target, listOutputNames(checked.compiled));
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        errors.push(`Cannot determine what stack ${target.stackName} refers to: ${error.message}`);
      }
    }
    return { stacks, errors };
  });
}
