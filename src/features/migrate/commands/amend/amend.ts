/** `migrate generate --mode rebuild` for a rebuild that has begun. */
import { jsonEquals } from '../../../../base/common/index.ts';
import { join } from '../../../../base/host/index.ts';
import type { AccountReader } from '../../../../base/sdk/index.ts';
import {
  buildMigration,
  checkAge,
  copyAmendable,
  type Inventory,
  listChangedDecisions,
  listSizeWarnings,
  listThresholdWarnings,
  type Migration,
  type MigrationReport,
  needsApply,
  pinFacts,
  type RebuildDecisions,
  type RebuildManifest,
} from '../../index.ts';
import { type LiveAccess, readAccount } from '../account.ts';
import { findCertificate } from '../certificates.ts';
import { readVpcNetwork } from '../network/read-vpc.ts';
import { checkDecidedRoutes, checkRecordedRoutes } from '../network/routes.ts';
import { MANIFEST, toBlocked, writeRebuild } from '../rebuild-directory.ts';
import { describeGaps } from '../verify/step.ts';
import { listEarlyDependents, listRefusals, readUsage, type Usage } from './dependents.ts';
import { CARRY_OVER_PENDING } from './differences.ts';
import { markAmendment, readHistory } from './history.ts';

interface AmendRequest {
  readonly access: LiveAccess;
  readonly out: string;
  readonly previous: RebuildManifest;
  readonly inventory: Inventory;
  readonly answers: RebuildDecisions;
}

interface Outcome extends Pick<MigrationReport, 'blockers' | 'summary'> {
  readonly migration?: Migration;
  readonly needsStep?: boolean;
}

const KEPT_TAGS =
  'The App Runner service has other tags than the rebuild, which keeps its own. When the migration is complete, set default_tags in provider.tf.';

const NETWORK_DECISIONS = ['subnets', 'assign_public_ip', 'env_sg'];

/** Keeps the staged evidence, and the hash to which it is bound. */
export async function amendRebuild(request: AmendRequest): Promise<MigrationReport> {
  const { access, out, previous } = request;
  if (previous.migration.carryOver?.isPending) return toBlocked([CARRY_OVER_PENDING]);
  const certificate = previous.staged['cert-requested'];
  // Until the certificate is staged, no phase can have created anything else.
  if (!certificate) return amend(request, { dependents: listEarlyDependents(out, previous) });
  return readAccount(access, previous.migration, async (reader) => {
    const usage = await readUsage(reader, access, out, previous);
    if (usage.created || (await findCertificate(reader, certificate.arn)))
      return amend(request, usage, reader);
    return toBlocked([
      {
        key: 'migration_in_progress',
        message: `${join(out, MANIFEST)} belongs to a migration whose certificate no longer exists.`,
        hint: 'Complete its rollback with "migrate status". For a new attempt, specify an empty directory with --out.',
      },
    ]);
  });
}

async function amend(
  request: AmendRequest,
  usage: Usage,
  reader?: AccountReader,
): Promise<MigrationReport> {
  const { access, out, previous, inventory, answers } = request;
  const { created } = usage;
  const { unownedValidationRecord: choice, validationRecordProvenance: note } = previous.migration;
  // A stage can have taken these two from another file.
  const built = buildMigration(pinFacts(inventory, previous.migration, created !== undefined), {
    ...(choice && { validation_record: choice }),
    ...(note && { validation_record_provenance: note }),
    ...answers,
  });
  const { migration: decided, unusedDecisions } = built;
  if (!decided) return toBlocked(built.blockers);
  const changed = listChangedDecisions(previous.migration, decided);
  const refusals = await listRefusals(access, out, previous.migration, changed, usage);
  if (refusals.length > 0) {
    // Programs recognize every refusal to generate over a migration by this key.
    const inProgress = {
      key: 'migration_in_progress',
      message: `${join(out, MANIFEST)} belongs to a migration in progress, and was not changed.`,
      hint: 'To continue with its decisions, run "migrate status".',
    };
    return toBlocked([inProgress, ...refusals]);
  }

  const { migration, blockers, summary, needsStep } =
    created && reader
      ? await amendCreated(request, decided, changed, created, reader)
      : amendUncreated(request, decided, usage);
  if (!migration || blockers.length > 0) return { blockers, summary, details: {} };
  const report = writeRebuild(out, { ...previous, migration }, previous);
  if (report.blockers.length > 0) return report;
  if (needsStep) markAmendment(out);
  const isPending = created !== undefined && readHistory(out, { ...previous, migration }).isPending;
  return {
    blockers: [],
    summary: [
      ...unusedDecisions.map(
        (key) => `Ignoring ${key}, which the inventory answers or which does not apply.`,
      ),
      ...summary,
      ...(jsonEquals(migration.tags ?? {}, decided.tags ?? {}) ? [] : [KEPT_TAGS]),
      ...listThresholdWarnings(inventory.rebuild?.errorRate, migration.alarmThreshold),
      ...(created?.isPastReady ? [] : listSizeWarnings(migration)),
      changed.length > 0 ? `Changed ${changed.join(', ')}.` : 'No decision has changed.',
      ...(isPending ? ['Run the amend step next, which updates the existing resources.'] : []),
      ...report.summary,
    ],
    details: {
      ...report.details,
      unusedDecisions: [...unusedDecisions],
      changedDecisions: changed,
      isAmendmentPending: isPending,
    },
  };
}

/** Nothing has the container or the decisions yet, so the new inventory applies. */
function amendUncreated(
  { access, inventory, previous }: AmendRequest,
  decided: Migration,
  { dependents }: Usage,
): Outcome {
  // These two determine the files that the prepare phase has put into the adopted root.
  const { scope: _scope, shared: _shared, tags: _tags, ...others } = decided;
  const { scope, shared } = dependents.includes('prepared') ? previous.migration : decided;
  // No phase may change the tags of the certificate.
  const { tags } = dependents.includes('certificate') ? previous.migration : decided;
  const migration = {
    ...others,
    ...(scope && { scope }),
    ...(shared && { shared }),
    ...(tags && { tags }),
  };
  const { blockers, summary } = checkRecordedRoutes(migration);
  const stale = checkAge(inventory, (access.now ?? Date.now)());
  return { migration, blockers: [...blockers, ...stale], summary };
}

async function amendCreated(
  { out, previous }: AmendRequest,
  decided: Migration,
  changed: readonly string[],
  created: NonNullable<Usage['created']>,
  reader: AccountReader,
): Promise<Outcome> {
  const before = previous.migration;
  const amended = copyAmendable(before, decided);
  const applied = changed.filter((decision) => needsApply(decision, created.isStarted));
  if (applied.length === 0) return { migration: amended, blockers: [], summary: [] };

  const { network, gaps } = await readVpcNetwork(
    reader,
    before.account,
    before.service.network.vpc,
  );
  if (!network) return { blockers: describeGaps(gaps), summary: [] };
  const { faults, unknowns } = checkDecidedRoutes(network, amended);
  const isMoved = changed.some((decision) => NETWORK_DECISIONS.includes(decision));
  const earlier = readHistory(out, previous).isPending ? before.amendment?.decisions : [];
  const amendment = {
    ...created,
    decisions: [...new Set([...(earlier ?? []), ...applied])],
    taskGroup: network.groupIds[before.names.taskSecurityGroup] ?? '',
  };
  return {
    migration: { ...amended, network, amendment },
    blockers: isMoved ? [...faults, ...unknowns] : [],
    summary: [],
    needsStep: true,
  };
}
