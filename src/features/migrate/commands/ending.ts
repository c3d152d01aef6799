/** `migrate generate --stage end`, `migrate check --phase end`, and the status that names them. */

import { existsSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { quoteShellWord, UserError } from '../../../base/common/index.ts';
import { join } from '../../../base/host/index.ts';
import { type AccountReader, unlessNotFound } from '../../../base/sdk/index.ts';
import {
  type Blocker,
  CONFIRM_STEP,
  checkPlan,
  checkPlanIdentity,
  createEndGate,
  createEndPatch,
  describeRecords,
  END_PHASE,
  END_TARGETS,
  FUNCTIONS_FILE,
  findConfigured,
  findEcsRecord,
  formatShellScript,
  getEndFile,
  getZone,
  type MigrationReport,
  type Observation,
  PATHS,
  type Plan,
  quotePath,
  REMOVE_STEP,
  type RebuildManifest,
  type Remains,
  SET_IDENTIFIERS,
} from '../index.ts';
import { type LiveAccess, readAccount } from './account.ts';
import { readDocumentWithoutValues } from './documents.ts';
import { readRootFiles } from './protect.ts';
import { MANIFEST, toBlocked } from './rebuild-directory.ts';
import { readPlan } from './terraform-files.ts';
import { checkCanServe } from './verify/can-serve.ts';
import { readAppRunnerService } from './verify/live.ts';
import { blockUnless } from './verify/step.ts';
import { overwriteFiles } from './write-files.ts';
import { readRecords } from './zones.ts';

const FOLLOW_STATUS = 'Run "overcast-cfn migrate status" to find the next step.';

/** Writes the patch that removes the deleted service from the adopted root. */
export function runGenerateEnd(
  request: LiveAccess & { readonly out: string },
): Promise<MigrationReport> {
  return readRemains(request, join(request.out, MANIFEST), (remains) => {
    const directory = join(request.out, PATHS.patches, END_PHASE);
    const targets = createEndGate(remains).targets.map((address) => `-target=${address}`);
    const files = Object.entries({
      // The copies can have whatever the operator keeps out of Git.
      '.gitignore': '*\n',
      [END_TARGETS]: `${targets.join(' ')}\n`,
      ...createEndPatch(remains),
    }).map(([name, content]) => ({ name, content, isPrivate: true }));
    rmSync(directory, { recursive: true, force: true });
    overwriteFiles(directory, files);
    return {
      blockers: [],
      summary: [`Wrote ${directory}`],
      details: { files: files.map(({ name }) => join(directory, name)) },
    };
  });
}

/** @throws UserError if a file is invalid */
export function runEndCheck(
  request: LiveAccess & { readonly manifest: string; readonly file: string },
): Promise<MigrationReport> {
  const plan = readPlan(request.file);
  return readRemains(request, request.manifest, (remains) => {
    const { manifest, root } = remains;
    const gate = createEndGate(remains);
    const patch = join(dirname(request.manifest), PATHS.patches, END_PHASE);
    const blockers = [
      ...checkPlanIdentity(plan, manifest, gate),
      ...blockUnless(
        getEndFile(manifest.migration) in root,
        'missing_patch',
        `${manifest.migration.adoptedRoot} lacks the files of ${patch}.`,
        FOLLOW_STATUS,
      ),
      // A repetition for a new host has nothing left to plan.
      ...checkPlan(plan, gate).filter(({ key }) => key !== 'empty_plan'),
      ...checkRecordOwned(remains, plan),
    ];
    const passed = `PASSED: the plan removes only what ended with ${manifest.migration.appRunner.name}. Apply the saved plan file.`;
    return {
      blockers,
      summary: blockers.length > 0 ? [] : [passed],
      details: { phase: END_PHASE },
    };
  });
}

/** The AWS CLI can have created App Runner's record, in which case no plan deletes it. */
function checkRecordOwned({ manifest: { migration }, records }: Remains, plan: Plan): Blocker[] {
  const set = records.find(({ setIdentifier }) => setIdentifier === SET_IDENTIFIERS[0]);
  if (!set || plan.changes.some(({ action }) => action === 'delete')) return [];
  const ResourceRecordSet = {
    Name: set.name,
    Type: set.type,
    SetIdentifier: set.setIdentifier,
    Weight: set.weight,
    TTL: set.ttl,
    ResourceRecords: set.values.map((Value) => ({ Value })),
  };
  const batch = JSON.stringify({ Changes: [{ Action: 'DELETE', ResourceRecordSet }] });
  return [
    {
      key: 'record_not_in_state',
      message: `The plan does not delete App Runner's record of ${migration.host}, because the state lacks it.`,
      hint: `The record has weight 0. Delete it, and run the step again: aws route53 change-resource-record-sets --hosted-zone-id ${quoteShellWord(getZone(migration).id)} --change-batch ${quoteShellWord(batch)}`,
    },
  ];
}

/** Continues only if App Runner is gone, and ECS serves all traffic. */
function readRemains(
  access: LiveAccess,
  file: string,
  proceed: (remains: Remains) => MigrationReport,
): Promise<MigrationReport> {
  const manifest = readDocumentWithoutValues(file, 'rebuild');
  const { migration } = manifest;
  const { adoptedRoot, appRunner, domain, zone, host } = migration;
  if (!existsSync(adoptedRoot)) {
    throw new UserError('InvalidTarget', `The adopted root ${adoptedRoot} does not exist`, {
      hint: 'Run the command from the directory in which you generated the rebuild.',
    });
  }
  return readAccount(access, migration, async (reader) => {
    const [{ Status }, unserved, records, deletedConnector] = await Promise.all([
      readAppRunnerService({ reader, migration }),
      checkCanServe({ ...manifest, reader, nowMs: (access.now ?? Date.now)() }, 'ecs'),
      domain ? readRecords(reader, zone, host) : [],
      findDeletedConnector(reader, manifest),
    ]);
    const blockers = [
      ...blockUnless(
        Status === 'DELETED',
        'app_runner_exists',
        `App Runner service ${appRunner.name} is ${Status}, so it must stay in Terraform.`,
        'No step deletes the service. If you have deleted it, wait for that operation to end.',
      ),
      ...unserved.blockers,
      ...blockUnless(
        !domain || findEcsRecord(manifest, records) !== undefined,
        'record_mismatch',
        `${host} must send all traffic to ECS, but it has ${describeRecords(records)}.`,
        FOLLOW_STATUS,
      ),
    ];
    if (blockers.length > 0) return toBlocked(blockers);
    return proceed({ manifest, root: readRootFiles(adoptedRoot), records, deletedConnector });
  });
}

async function findDeletedConnector(
  reader: AccountReader,
  { migration }: RebuildManifest,
): Promise<string | undefined> {
  const { VpcConnectorArn } =
    migration.appRunner.Service.NetworkConfiguration?.EgressConfiguration ?? {};
  if (VpcConnectorArn === undefined) return undefined;
  const read = reader.read('apprunner', 'DescribeVpcConnector', { VpcConnectorArn });
  const response = await unlessNotFound(/^ResourceNotFound/, read);
  const isDeleted = !response || response.VpcConnector?.Status?.toUpperCase() === 'INACTIVE';
  return isDeleted ? VpcConnectorArn : undefined;
}

/** Returns the status once App Runner is gone, and ECS has its traffic, work and deployments. */
export function describeEnding(
  manifest: RebuildManifest,
  seen: Observation,
  directory: string,
): MigrationReport | undefined {
  const { migration } = manifest;
  const { adoptedRoot, appRunner, domain, work } = migration;
  const isRemoved = existsSync(join(adoptedRoot, getEndFile(migration)));
  const isHandedOver = findConfigured(migration, seen, 'service').phase === 'hand-over';
  const hasTakenOver =
    seen.hasService &&
    seen.healthyTargets > 0 &&
    !(work && seen.ecsWork === 'off') &&
    (domain ? findEcsRecord(manifest, seen.records) !== undefined : seen.records.length > 0);
  if (seen.appRunner !== 'gone' || !hasTakenOver || !isHandedOver) return undefined;
  const hasRecord = domain !== undefined && seen.records.length > 1;
  const removedAt = isRemoved && !hasRecord ? seen.applied.lastIndexOf(REMOVE_STEP.logged) : -1;
  const isConfirmed = seen.applied.lastIndexOf(CONFIRM_STEP.logged) > removedAt;
  const next = removedAt < 0 ? REMOVE_STEP : isConfirmed ? undefined : CONFIRM_STEP;
  const load = `. ${quotePath(`${directory}/${FUNCTIONS_FILE}`)}`;
  const command = next ? formatShellScript([load, ...next.commands]) : null;
  return {
    blockers: [],
    summary: [
      `The migration of ${appRunner.name} is ${next ? 'ending' : 'complete'}.`,
      '  The App Runner service was deleted, so there is no rollback.',
      `  Healthy ECS targets: ${seen.healthyTargets}`,
      next
        ? `Next: ${next.id} (${next.title}). ${next.text} Run:\n${command}`
        : `Keep ${adoptedRoot} and ${join(directory, PATHS.rebuild)}, because ECS uses the resources of both. To rebuild another service, start at "Verify the handoff" in the runbook of the adoption.`,
      ...(next
        ? []
        : [
            `To let ECS roll back a failed deployment, set rollback = true in ${join(directory, PATHS.rebuild, 'service.tf')}, and apply it.`,
          ]),
    ],
    details: {
      mode: 'rebuild',
      step: next === REMOVE_STEP ? 'hand-over' : (next ? REMOVE_STEP : CONFIRM_STEP).id,
      next: next?.id ?? null,
      command,
      nextCommand: command,
      emergencyCommand: null,
      rollback: null,
      rollbackCommand: null,
      isRollingBack: false,
      weights: hasRecord ? [0, findEcsRecord(manifest, seen.records)?.weight ?? 0] : null,
    },
  };
}
