/**
 * The one definition of "can serve". A side must meet it before it gets traffic, and before the
 * other side is stopped or deleted. `createEmergencyStep` restates it for the AWS CLI.
 */
import type { Aws } from '../../../../base/sdk/index.ts';
import { checkAliases, describeAliases } from './aliases.ts';
import { checkAssociation } from './association.ts';
import { checkAppRunnerCapacity, checkEcsCapacity } from './capacity.ts';
import { checkIpVersions } from './ip-versions.ts';
import { checkListener } from './listener.ts';
import {
  type LiveMigration,
  type LiveSides,
  readAppRunnerService,
  readTargetHealth,
  type Side,
} from './live.ts';
import { checkRequests } from './requests.ts';
import { blockUnless, combineChecks, type StepBlocker, type StepResult } from './step.ts';

const FOLLOW_STATUS = 'Run "overcast-cfn migrate status" to find the next step.';

/**
 * Checks that a side runs, has every name of the host with a valid certificate on both IP versions,
 * gets the requests of its weight, and has capacity.
 *
 * @param share - Its share of the traffic after the step, from 0 to 1. Absent if no traffic moves.
 */
export function checkCanServe(live: LiveSides, side: Side, share?: number): Promise<StepResult> {
  // Without a share, App Runner is left with all traffic, and ECS already scales with its own.
  const capacity =
    side === 'appRunner'
      ? [checkAppRunnerCapacity(live, share ?? 1)]
      : share
        ? [checkEcsCapacity(live, share)]
        : [];
  return combineChecks(
    checkRuns(live, side),
    checkHost(live, side),
    ...(side === 'appRunner' ? [describeAliases(live)] : []),
    checkRequests(live, side),
    ...capacity,
  );
}

/** The part of the definition that background work also needs. */
export async function checkRuns(live: LiveMigration, side: Side): Promise<StepBlocker[]> {
  if (side === 'appRunner') return requireRunning(live, await readAppRunnerService(live));
  return blockUnless(
    (await readTargetHealth(live)).some(({ State }) => State === 'healthy'),
    'no_healthy_target',
    `The step depends on ECS service ${live.migration.names.service}, which has no healthy target.`,
    `Check the service's events and logs. ${FOLLOW_STATUS}`,
  );
}

/** The names of the host, their certificates and their IP versions. */
export function checkHost(live: LiveSides, side: Side): Promise<StepResult> {
  const certificate = live.staged['cert-requested']?.arn ?? '';
  if (side === 'appRunner') return combineChecks(checkAssociation(live));
  return combineChecks(checkListener(live, certificate), checkAliases(live), checkIpVersions(live));
}

export function requireRunning(
  { migration }: LiveMigration,
  { Status }: Aws.AppRunnerService,
): StepBlocker[] {
  return blockUnless(
    Status === 'RUNNING',
    'app_runner_not_running',
    `App Runner service ${migration.appRunner.name} is ${Status}, not RUNNING.`,
    Status === 'DELETED'
      ? `A deleted service cannot be restored. ${FOLLOW_STATUS}`
      : 'Resume the service, or wait for its operation to end. Then run this step again.',
  );
}
