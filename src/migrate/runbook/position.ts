/** Finds the step that a rebuild has reached, from what exists in the account. */
import { describeRecords, findSimpleCname, findWeights, type RecordSet } from '../dns/records.ts';
import { INITIAL_WEIGHTS, WEIGHT_ROLLBACK, WEIGHT_SEQUENCE } from '../manifest/layout.ts';
import type { RebuildManifest } from '../manifest/model.ts';
import type { Blocker } from '../report.ts';
import { listRollbackSteps, listSteps, type Step } from './steps.ts';

type Work = 'on' | 'off' | 'unknown';

export interface Observation {
  readonly hasCertificate: boolean;
  readonly hasService: boolean;
  readonly isStarted: boolean;
  readonly healthyTargets: number;
  /** The records at the host. */
  readonly records: readonly RecordSet[];
  readonly appRunnerWork: Work;
  /** Of the revision that the service is set to. */
  readonly ecsWork: Work;
  /** Whether a task of an earlier revision still runs with the work on. */
  readonly hasOldWorkers: boolean;
  /** The IDs of the phases that the runbook has applied, oldest first. */
  readonly applied: readonly string[];
}

export interface Position {
  /** The last step that is complete. */
  readonly reached: Step | undefined;
  /** Undefined if the migration is rolled back, or if a blocker has no step that corrects it. */
  readonly next: Step | undefined;
  /** The first rollback step that applies. */
  readonly rollback: Step | undefined;
  readonly isRollingBack: boolean;
  readonly weights: readonly number[] | undefined;
  readonly blockers: readonly Blocker[];
}

export function findPosition(manifest: RebuildManifest, seen: Observation): Position {
  const { migration, staged } = manifest;
  const { domain, work, host, service } = migration;
  const { records, applied } = seen;
  const targets = [domain?.record.value ?? '', staged['alb-created']?.dnsName ?? ''] as const;
  const [isSimple, isSwitched] = targets.map(
    (name) => findSimpleCname(records, name) !== undefined,
  );
  const weights = findWeights(records, targets);
  const pair = weights?.join();
  const isShifted = pair !== undefined && pair !== INITIAL_WEIGHTS.join();
  const shifts = WEIGHT_SEQUENCE.findIndex((other) => other.join() === pair) + 1;
  const isWaypoint = pair === WEIGHT_ROLLBACK[0]?.join();
  const isApplied = (id: string) => applied.lastIndexOf(id) > applied.lastIndexOf(`${id}-rollback`);

  // What the account shows, and what only the manifest or the runbook's log can show.
  const live: { readonly [id: string]: boolean } = {
    'cert-request': seen.hasCertificate,
    rebuild: seen.hasService,
    'new-host': records.length > 0,
    start: seen.isStarted,
    'convert-dns': weights !== undefined,
    'cutover-1': isShifted,
    ...Object.fromEntries([2, 3, 4].map((step) => [`cutover-${step}`, shifts >= step])),
    switch: isSwitched === true,
    'worker-off': seen.appRunnerWork === 'off',
    'worker-on': seen.ecsWork === 'on',
  };
  const isValidationStaged = seen.hasCertificate && staged['cert-requested'] !== undefined;
  const local: { readonly [id: string]: boolean } = {
    prepare: isApplied('prepare'),
    'cert-requested': isValidationStaged,
    'adopt-validation':
      isValidationStaged && (!manifest.gates['adopt-validation'] || isApplied('adopt-validation')),
    created: seen.hasService && staged['alb-created'] !== undefined,
    ready: seen.isStarted && seen.healthyTargets >= service.scaling.minSize,
    convert: isApplied('convert'),
    'taskdef-on':
      seen.hasService && (isApplied('taskdef-on') || staged['taskdef-on'] !== undefined),
    'hand-over': seen.hasService && isApplied('hand-over'),
  };
  const steps = listSteps(migration);
  const lastLive = steps.findLastIndex(({ id }) => live[id]);
  const open = steps.findIndex(({ id }, index) => !(live[id] ?? (local[id] || index < lastLive)));
  const isDone = (id: string) => live[id] ?? local[id] ?? false;
  const needs: { readonly [id: string]: boolean } = {
    'hand-over-rollback':
      isDone('hand-over') ||
      (seen.ecsWork === 'on' && 'taskdef-off' in manifest.gates && !staged['taskdef-off']),
    'cutover-1-rollback': weights?.[0] === 0,
    'convert-rollback': isApplied('convert'),
    'rollback-rebuild': seen.hasCertificate || seen.hasService,
  };
  const rollback = listRollbackSteps(migration).find(({ id, after }) => needs[id] ?? isDone(after));
  const isRollingBack = isWaypoint || /rollback|^refresh$|^taskdef-off$/.test(applied.at(-1) ?? '');

  const isNotImported = weights !== undefined && !isShifted && !isApplied('convert');
  const isNotRestored = isSimple === true && isApplied('convert');
  const isOffSequence = isShifted && shifts === 0 && !isWaypoint;
  const isForeign = domain !== undefined && !isSimple && !isSwitched && weights === undefined;
  const reachesEcs = isSwitched === true || (isShifted && (weights?.[1] !== 0 || weights[0] === 0));
  const problems: readonly (readonly [boolean, key: string, message: string, hint: string])[] = [
    [
      work !== undefined &&
        seen.appRunnerWork === 'on' &&
        (seen.ecsWork === 'on' || seen.hasOldWorkers),
      'work_on_both_sides',
      'Background work is on in both App Runner and ECS.',
      'Stop it on ECS with the worker-on-rollback step, and wait until the old tasks have stopped.',
    ],
    [
      work !== undefined &&
        (seen.appRunnerWork === 'unknown' || (seen.hasService && seen.ecsWork === 'unknown')),
      'work_unknown',
      `On one side, ${work?.variable} has neither its on value nor its off value.`,
      'Find the deployment that changed it, and restore one of the two values.',
    ],
    [
      isOffSequence,
      'weights_off_sequence',
      `No step sets the weights of App Runner and ECS to ${pair}.`,
      'If an apply was interrupted, roll the weights back. Otherwise, find out what changed them.',
    ],
    [
      isNotImported || isNotRestored,
      'batch_not_imported',
      `The DNS batch for ${host} is applied, but the runbook has not imported its records.`,
      'Run the next step before you apply anything else in the adopted root.',
    ],
    [
      isForeign,
      'record_mismatch',
      `No step leaves ${host} with ${describeRecords(records)}.`,
      'Find out what changed the records.',
    ],
    [
      reachesEcs && seen.healthyTargets === 0,
      'no_healthy_target',
      `${host} sends traffic to ECS, which has no healthy target.`,
      'Roll back now.',
    ],
    [
      open < lastLive && !isOffSequence && !isForeign,
      'out_of_order',
      `The account shows the change of step ${steps[lastLive]?.id}, but not that of the earlier step ${steps[open]?.id}.`,
      'Find out what changed the account, or roll back.',
    ],
  ];
  const blockers = problems.flatMap(([holds, key, message, hint]) =>
    holds ? { key, message, hint } : [],
  );
  const canContinue = blockers.every(({ key }) => key === 'batch_not_imported');
  const forward = canContinue ? steps[open] : undefined;
  return {
    reached: steps[open - 1],
    next: isNotImported
      ? steps.find(({ id }) => id === 'convert')
      : isRollingBack || isNotRestored
        ? rollback
        : forward,
    rollback: isNotImported ? undefined : rollback,
    isRollingBack: isRollingBack || isNotRestored,
    weights,
    blockers,
  };
}
