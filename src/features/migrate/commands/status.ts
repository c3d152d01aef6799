import { dirname } from 'node:path';
import { join } from '../../../base/host/index.ts';
import type { AccountReader } from '../../../base/sdk/index.ts';
import { parseTime } from '../../internal/index.ts';
import {
  type Blocker,
  checkTwin,
  createResumeStep,
  findPosition,
  formatStepScript,
  includeAmendment,
  includeDifferences,
  includeLostState,
  keepOnlyApplies,
  listAmendmentSteps,
  listRollbackSteps,
  listSteps,
  type MigrationReport,
  normalizeName,
  type Observation,
  type RebuildManifest,
  type Step,
  toAppRunnerState,
} from '../index.ts';
import { type LiveAccess, readAccount } from './account.ts';
import { readAdoptionStatus } from './adoption-status.ts';
import { readDifferences } from './amend/differences.ts';
import { readCertificates } from './certificates.ts';
import { readDocumentWithoutValues } from './documents.ts';
import { describeEnding } from './ending.ts';
import { observeExternalDns } from './external-dns-status.ts';
import { readRemovals } from './lost-state.ts';
import { readLeftovers } from './read-leftovers.ts';
import { readProgress } from './read-progress.ts';
import { checkHost } from './verify/can-serve.ts';
import {
  getAppRunnerWork,
  getEcsWork,
  type LiveSides,
  readAppRunnerService,
  readEcsService,
  readScalableTarget,
  readTargetHealth,
  readTaskDefinition,
} from './verify/live.ts';
import { readRecords } from './zones.ts';

/** Reports the step that an adoption or a rebuild has reached, and the next one. */
export function runStatus(
  request: LiveAccess & { readonly manifest: string },
): Promise<MigrationReport> {
  const manifest = readDocumentWithoutValues(request.manifest, 'adoption', 'rebuild');
  const directory = dirname(request.manifest);
  if (manifest.kind === 'adoption')
    return readAccount(request, manifest, (reader) =>
      readAdoptionStatus(reader, manifest, directory),
    );
  return readAccount(request, manifest.migration, async (reader) => {
    const { seen: account, requests } = await observe(reader, manifest, directory);
    const { seen, addRecords } = await observeExternalDns(request, manifest, account);
    const nowMs = (request.now ?? Date.now)();
    const hosts = await readHosts({ ...manifest, reader, nowMs }, seen);
    const ending = describeEnding(manifest, seen, directory);
    if (ending)
      return addRecords({
        ...ending,
        blockers: hosts.ecs,
        summary: [...hosts.notes, ...ending.summary],
      });
    const leftovers =
      seen.appRunner === 'gone'
        ? await readLeftovers({ ...manifest, reader }, requests, nowMs)
        : undefined;
    const sides = { reader, access: request };
    const differences = await readDifferences(sides, request.manifest, manifest);
    return addRecords(
      describeStatus(manifest, { ...seen, leftovers }, directory, differences, hosts),
    );
  });
}

/** Why each side lacks the host name or its certificate, and what could not be read. */
interface Hosts {
  readonly appRunner: readonly Blocker[];
  readonly ecs: readonly Blocker[];
  readonly notes: readonly string[];
}

/** A failed read does not block, because it must not hide the way back. */
async function readHosts(live: LiveSides, seen: Observation): Promise<Hosts> {
  const results = await Promise.all([
    seen.appRunner === 'gone' ? undefined : checkHost(live, 'appRunner'),
    seen.hasService && seen.isStarted ? checkHost(live, 'ecs') : undefined,
  ]);
  const found = results.map((result) => result?.blockers ?? []);
  const isUnread = ({ key }: Blocker) => key === 'read_failed';
  const [appRunner = [], ecs = []] = found.map((all) => all.filter((it) => !isUnread(it)));
  const notes = found
    .flat()
    .filter(isUnread)
    .map(
      ({ message }) => `  The host name and certificate of one side were not checked. ${message}`,
    );
  return { appRunner, ecs, notes };
}

async function observe(reader: AccountReader, manifest: RebuildManifest, directory: string) {
  const { migration, staged } = manifest;
  const live = { reader, migration };
  const { host, zone, generatedAt } = migration;
  const [certificates, service, target, health, records, appRunner] = await Promise.all([
    readCertificates(reader, [host]),
    readEcsService(live),
    readScalableTarget(live),
    readTargetHealth(live),
    readRecords(reader, zone, host),
    readAppRunnerService(live),
  ]);
  const running = (service?.deployments ?? []).filter(
    ({ status, runningCount }) => status !== 'PRIMARY' && runningCount !== 0,
  );
  const [definition, ...earlier] = await Promise.all(
    (service && migration.work ? [service, ...running] : []).map(({ taskDefinition }) =>
      readTaskDefinition(live, taskDefinition),
    ),
  );
  const ecsWork = getEcsWork(migration, definition ?? {});
  const isStarted = (target?.MaxCapacity ?? 0) > 0;
  const isStopped = !isStarted && service?.desiredCount === 0;
  const arn = staged['cert-requested']?.arn;
  const requests = certificates.filter(
    ({ DomainName = '', CreatedAt }) =>
      normalizeName(DomainName) === host && parseTime(CreatedAt) >= Date.parse(generatedAt),
  );
  const own = arn ? certificates.filter(({ CertificateArn }) => CertificateArn === arn) : requests;
  const seen: Observation = {
    hasCertificate: own.length > 0,
    removals: await readRemovals({ ...live, staged }, own, directory),
    hasService: service !== undefined,
    isStarted,
    isStopped,
    hasFailedDeployment: (service?.deployments ?? []).some(
      ({ status, rolloutState }) => status === 'PRIMARY' && rolloutState === 'FAILED',
    ),
    healthyTargets: health.filter(({ State }) => State === 'healthy').length,
    desiredCount: service?.desiredCount,
    records,
    appRunner: toAppRunnerState(appRunner.Status),
    revision: service?.taskDefinition,
    appRunnerWork: getAppRunnerWork(migration, appRunner),
    isCopyable: !!definition && [...checkTwin(migration, { arn: '', definition })].length === 0,
    isOffRevision: ecsWork === 'off',
    ecsWork: isStopped ? 'off' : ecsWork,
    hasOldWorkers: earlier.some((other) => getEcsWork(migration, other) === 'on'),
    ...readProgress(manifest, directory),
  };
  return { seen, requests };
}

function locate(manifest: RebuildManifest, seen: Observation, differences: readonly Blocker[]) {
  const find = (view: Observation) =>
    includeAmendment(manifest, view, findPosition(manifest, view));
  const position = includeDifferences(manifest, seen, differences, find);
  if (position.next?.id !== 'carry-over' || manifest.migration.carryOver?.isPending)
    return position;
  // The patch of an interrupted step is in the rebuild root, and would block the plan of carry-over.
  const { next } = find(seen);
  return next && seen.checked?.includes(next.id)
    ? { ...position, next: keepOnlyApplies(next) }
    : position;
}

function describeStatus(
  manifest: RebuildManifest,
  seen: Observation,
  directory: string,
  differences: readonly Blocker[],
  hosts: Hosts,
): MigrationReport {
  const { migration } = manifest;
  const position = includeLostState(migration, seen.removals, locate(manifest, seen, differences));
  const { reached, rollback, isRollingBack, weights } = position;
  const isEcsNeeded = position.emergency !== undefined || !(isRollingBack || position.mustRollBack);
  const blockers = [...hosts.appRunner, ...(isEcsNeeded ? hosts.ecs : []), ...position.blockers];
  const lacksDomain = hosts.appRunner.length > 0;
  const emergency = lacksDomain ? undefined : position.emergency;
  // This step has no gate, and its command checks only the targets.
  const isWithheld = position.next?.id === 'move-traffic' && hosts.ecs.length > 0;
  const next = isWithheld ? undefined : position.next;
  const format = (step: Step | undefined) => step && formatStepScript(step, migration, directory);
  const runbook = [
    ...listSteps(migration),
    ...listAmendmentSteps(migration),
    ...listRollbackSteps(migration),
  ];
  const isInRunbook = (step: Step) => runbook.some(({ id }) => id === step.id);
  const isRolledBack = isRollingBack && next === undefined && blockers.length === 0;
  const { deleted = [] } = seen;
  // After a manual change, the last step that the account shows is not the last one that ran.
  const isOffRunbook = position.mustRollBack && blockers.some(({ key }) => key === 'manual_change');
  const progress = reached ? `at step ${reached.id}` : 'not started';
  const state = isOffRunbook ? 'interrupted by a manual change' : progress;
  const lines = [
    `The migration of ${migration.appRunner.name} is ${isRolledBack ? 'rolled back' : isRollingBack ? 'being rolled back' : state}.`,
    seen.hasService && `  Healthy ECS targets: ${seen.healthyTargets}`,
    weights && `  Weights: App Runner ${weights[0]}, ECS ${weights[1]}`,
    migration.work &&
      `  Background work: App Runner ${seen.appRunnerWork}${seen.hasService ? `, ECS ${seen.ecsWork}` : ''}`,
    seen.appRunner === 'gone' &&
      '  App Runner was deleted, so no rollback is possible. Do not run the emergency command of RUNBOOK.md, and do not apply the adopted root.',
    ...hosts.notes,
    lacksDomain &&
      `  App Runner cannot serve ${migration.host}. The emergency command and the rollback refuse to return traffic or delete ECS until you restore its custom domain.`,
    isWithheld &&
      '  Restore the listener of ECS, and run "migrate status" again for the next step.',
    seen.appRunner === 'failed' && '  App Runner has failed, and cannot take traffic back.',
    seen.appRunner === 'paused' &&
      `  App Runner is paused, so it cannot take traffic back, and the emergency command refuses to run. To resume it, run:\n${format(createResumeStep(migration))}`,
    seen.ecsWork === 'on' &&
      deleted.length > 0 &&
      `  The last plan lacked ${deleted.join(', ')}, so the rollback returns traffic first and stops the tasks. If you have restored that, run the blocked step again instead.`,
    ...(emergency &&
    emergency !== next &&
    seen.appRunner !== 'paused' &&
    seen.appRunner !== 'failed'
      ? ['In an emergency, this returns all traffic to App Runner:', format(emergency)]
      : []),
    ...(rollback && rollback.id !== next?.id
      ? [
          `To roll back, start at step ${rollback.id}.`,
          !isInRunbook(rollback) && rollback !== emergency && format(rollback),
        ]
      : []),
    position.lastResort &&
      `Neither side exists. To create the ECS service again, run the following. No gate checks its plans, so approve them only if they delete nothing.\n${format(position.lastResort)}`,
    position.carryOver &&
      `App Runner has changed. Only to migrate again instead, first run carry-over:\n${format(position.carryOver)}`,
    position.mustRollBack &&
      next &&
      'The migration cannot continue from here, so the next steps roll it back.',
    next &&
      `Next: ${next.id} (${next.title}). ${isInRunbook(next) ? `Read its notes in ${join(directory, 'RUNBOOK.md')}, and run:` : `${next.text} Run:`}`,
    format(next),
  ];
  return {
    blockers,
    summary: lines.filter((line) => typeof line === 'string'),
    details: {
      mode: 'rebuild',
      step: reached?.id ?? null,
      next: next?.id ?? null,
      // Released, although it replaces the name of the command that other documents have here.
      command: format(next) ?? null,
      nextCommand: format(next) ?? null,
      ...(position.lastResort && { restoreCommand: format(position.lastResort) ?? null }),
      emergencyCommand: format(emergency) ?? null,
      rollback: rollback?.id ?? null,
      rollbackCommand: format(rollback) ?? null,
      isRollingBack,
      weights: weights ? [...weights] : null,
    },
  };
}
