/** Accepts the evidence of a stage, so that later phases have its values as literals. */
import { filterObjects, type JsonObject, jsonEquals } from '../../../base/common/index.ts';
import type {
  Evidence,
  EvidenceKind,
  Migration,
  RebuildManifest,
  Staged,
} from '../manifest/model.ts';
import type { Blocker } from '../report.ts';
import { STOP_TASKS_HINT } from '../runbook/stop-tasks.ts';
import { listUncopiedFields } from './task-blocks.ts';

/** The evidence that each stage takes. */
export const STAGES = {
  rebuild: ['cert-requested'],
  'new-host': ['alb-created'],
  cutover: ['alb-created'],
  'worker-on': ['taskdef-on', 'taskdef-off'],
  'taskdef-off': ['live-revision'],
} as const;

export type Stage = keyof typeof STAGES;

/** The evidence that must be staged first, and its stage. */
const PREREQUISITES: { readonly [Kind in EvidenceKind]?: readonly [EvidenceKind, string] } = {
  'alb-created': ['cert-requested', 'rebuild'],
  'taskdef-on': ['alb-created', 'cutover or new-host'],
  'live-revision': ['alb-created', 'cutover or new-host'],
  'taskdef-off': ['live-revision', 'taskdef-off'],
};

const VERIFY_AGAIN =
  'Run "migrate verify-cutover" with this manifest again, and specify the evidence that it writes.';

/** Returns the staged values with those of the evidence. They are valid only without blockers. */
export function stageEvidence(
  manifest: RebuildManifest,
  stage: Stage,
  evidence: Evidence,
): { readonly staged: Staged; readonly blockers: readonly Blocker[] } {
  const {
    kind,
    account: _account,
    region: _region,
    manifestHash: _hash,
    checkedAt: _time,
    ...values
  } = evidence;
  const { 'taskdef-off': twin, ...others } = manifest.staged;
  // A twin belongs to one live revision.
  const isTwinStale = kind === 'live-revision' && others[kind]?.arn !== evidence.arn;
  const blockers = [
    ...checkBindings(manifest, evidence),
    ...checkOrder(manifest, stage, kind, values),
    ...checkValues(manifest, evidence),
  ];
  return {
    staged: { ...others, ...(twin && !isTwinStale && { 'taskdef-off': twin }), [kind]: values },
    blockers,
  };
}

function checkBindings(
  { migration, migrationHash, staged }: RebuildManifest,
  evidence: Evidence,
): Blocker[] {
  const { partition, account, region, names, shared, service } = migration;
  const toArn = (name: string, resource: string) =>
    `arn:${partition}:${name}:${region}:${account}:${resource}`;
  const toRevision = (family: string) => toArn('ecs', `task-definition/${family}:`);
  const mismatch = (what: string, actual: string, expected: string) => ({
    key: 'evidence_mismatch',
    message: `The ${what} of the evidence is ${actual}, but this migration needs ${expected}.`,
    hint: VERIFY_AGAIN,
  });
  const equal = (what: string, actual: string, expected: string) =>
    actual === expected ? [] : [mismatch(what, actual, expected)];
  const start = (what: string, actual: string, prefix: string) =>
    actual.startsWith(prefix) ? [] : [mismatch(what, actual, `${prefix}*`)];
  const common = [
    ...equal('account', evidence.account, account),
    ...equal('Region', evidence.region, region),
    ...equal('manifest hash', evidence.manifestHash, migrationHash),
  ];
  const { arn } = evidence;
  if (evidence.kind === 'cert-requested')
    return [...common, ...start('ARN', arn, toArn('acm', 'certificate/'))];
  if (evidence.kind === 'alb-created') {
    const dedicated = toArn('elasticloadbalancing', `loadbalancer/app/${names.loadBalancer}/`);
    return [
      ...common,
      ...(shared ? equal('ARN', arn, shared.arn) : start('ARN', arn, dedicated)),
      ...start('task definition', evidence.taskDefinition, toRevision(names.family)),
    ];
  }
  // After the hand-over, the pipeline chooses the family.
  const family = {
    'taskdef-on': names.family,
    'live-revision': evidence.family,
    'taskdef-off': staged['live-revision']?.family ?? evidence.family,
  }[evidence.kind];
  return [
    ...common,
    ...equal('ARN', arn, toRevision(family) + evidence.revision),
    ...(evidence.kind === 'taskdef-off'
      ? equal('live revision', evidence.source, staged['live-revision']?.arn ?? evidence.source)
      : []),
    ...(evidence.kind === 'live-revision'
      ? equal(
          'service',
          evidence.serviceArn,
          toArn('ecs', `service/${service.cluster}/${names.service}`),
        )
      : []),
  ];
}

function* checkOrder(
  { migration: { domain, work }, staged }: RebuildManifest,
  stage: Stage,
  kind: EvidenceKind,
  values: JsonObject | object,
): Generator<Blocker> {
  const reasons: { readonly [Name in Stage]?: string | false | undefined } = {
    'new-host': domain && 'has a custom domain, which takes --stage cutover',
    cutover: !domain && 'has no custom domain, which takes --stage new-host',
    'worker-on': !work && 'has no background work',
  };
  const hint = 'Run "migrate status" for the next command.';
  if (reasons[stage]) yield { key: 'wrong_stage', message: `The service ${reasons[stage]}.`, hint };
  const [earlier, earlierStage] = PREREQUISITES[kind] ?? [];
  if (earlier && !staged[earlier])
    yield {
      key: 'stage_order',
      message: `The ${earlierStage} stage must come before this one.`,
      hint,
    };
  const dependents = Object.entries(PREREQUISITES).filter(
    ([later, [needed]]) => needed === kind && later in staged,
  );
  if (kind === 'live-revision' || dependents.length === 0) return;
  if (!jsonEquals(staged[kind] as JsonObject, values as JsonObject)) {
    yield {
      key: 'already_staged',
      message: `Later stages depend on the ${kind} evidence that is already staged, and this evidence differs from it.`,
      hint: 'Continue with the staged evidence. For a new attempt after a rollback, generate into an empty directory.',
    };
  }
}

function* checkValues({ migration }: RebuildManifest, evidence: Evidence): Generator<Blocker> {
  if (evidence.kind === 'live-revision') yield* checkTwin(migration, evidence);
  if (
    evidence.kind === 'cert-requested' &&
    evidence.outcome === 'unowned' &&
    !migration.unownedValidationRecord
  ) {
    yield {
      key: 'validation_record',
      message: `The validation record ${evidence.record.name} exists, and its owner is unknown. If another owner deletes it, no certificate for ${migration.host} renews.`,
      hint: 'Set validation_record to reference, or to import with validation_record_provenance, and add --decisions to this command.',
    };
  }
}

/** Lists the reasons for which a revision cannot be copied with the work off. */
export function* checkTwin(
  { work, containerDefinition }: Migration,
  { arn, definition }: Pick<Evidence<'live-revision'>, 'arn' | 'definition'>,
): Generator<Blocker> {
  if (!work) return;
  const containers = filterObjects(definition['containerDefinitions']);
  const main = containers.filter(
    ({ name }) => containers.length === 1 || name === containerDefinition['name'],
  );
  const hasSwitch = ({ environment }: JsonObject) =>
    filterObjects(environment).some(({ name }) => name === work.variable);
  const fields = listUncopiedFields(definition);
  const problems = [
    ...(main.some(hasSwitch)
      ? []
      : [`does not set ${work.variable} in the container ${containerDefinition['name']}`]),
    ...(fields.length > 0 ? [`has ${fields.join(', ')}, which this version cannot copy`] : []),
  ];
  for (const problem of problems) {
    const hint = `Deploy a revision without this difference, and verify the live revision again. ${STOP_TASKS_HINT}`;
    yield { key: 'revision_unsupported', message: `${arn} ${problem}.`, hint };
  }
}
