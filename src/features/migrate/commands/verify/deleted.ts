import { type LiveMigration, readAppRunnerService } from './live.ts';
import { blockUnless, type StepBlocker } from './step.ts';

/** App Runner rejects the other reads of a deleted service, and their hints would not apply. */
export async function checkNotDeleted(live: LiveMigration): Promise<StepBlocker[]> {
  return blockUnless(
    (await readAppRunnerService(live)).Status !== 'DELETED',
    'app_runner_not_running',
    `This step needs App Runner service ${live.migration.appRunner.name}, which was deleted.`,
    'Run "migrate status", which prints steps that do not need it.',
  );
}
