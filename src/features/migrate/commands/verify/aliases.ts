/** The other names that resolve to the host, and so follow its records from one side to the other. */
import { quoteShellWord } from '../../../../base/common/index.ts';
import { tryRead } from '../../../../base/sdk/index.ts';
import {
  coversName,
  findClosestZones,
  followName,
  groupRecords,
  listAncestors,
  normalizeName,
  type RecordSet,
  type Zone,
} from '../../index.ts';
import { listRecordSets, readPublicZones } from '../zones.ts';
import { readCustomDomains } from './association.ts';
import { readServedNames } from './listener.ts';
import { type LiveMigration, readAppRunnerService } from './live.ts';
import { blockUnless, type StepResult } from './step.ts';

interface Aliases {
  /** The names that a custom domain of App Runner covers. */
  readonly served: readonly string[];
  readonly notes: readonly string[];
}

/** Checks that ECS serves every name that App Runner serves through the records of the host. */
export async function checkAliases(live: LiveMigration): Promise<StepResult> {
  const { host, region, names, domain } = live.migration;
  const { served, notes } = await readAliases(live);
  const listener = served.length > 0 ? await readServedNames(live) : undefined;
  // Without a listener, the check of the host blocks.
  if (!listener) return { blockers: [], summary: notes };
  const blockers = served.flatMap((name) => {
    const problem = `${name} resolves to ${host}, and App Runner serves it, but`;
    const otherwise = `If ${name} need not move, point it to ${domain?.record.value} with a CNAME instead, where it works until App Runner is deleted.`;
    const options = `--region ${quoteShellWord(region)}`;
    return [
      ...blockUnless(
        coversName(listener.certified, name),
        'alias_not_covered',
        `${problem} no issued ACM certificate of the HTTPS listener covers it.`,
        `${otherwise} To move it, run "aws acm request-certificate ${options} --validation-method DNS --domain-name ${quoteShellWord(name)}", and create its validation record. Once it is issued, run "aws elbv2 add-listener-certificates ${options} --listener-arn ${quoteShellWord(listener.arn)} --certificates CertificateArn=<its ARN>".`,
      ),
      ...blockUnless(
        listener.isForwarded(name),
        'alias_not_forwarded',
        `${problem} the HTTPS listener does not forward it to target group ${names.targetGroup}.`,
        `${otherwise} To move it, add a listener rule that forwards this host header to the target group, before any other rule that matches it. Delete that rule before rollback-rebuild.`,
      ),
    ];
  });
  return { blockers, summary: notes };
}

/** Names what App Runner lacks. It never blocks, because the host itself must be able to return. */
export async function describeAliases(live: LiveMigration): Promise<StepResult> {
  const gaps: string[] = [];
  const aliases = await tryRead('the other names of the host', gaps, () => readAliases(live));
  return { blockers: [], summary: aliases?.notes ?? gaps };
}

async function readAliases(live: LiveMigration): Promise<Aliases> {
  const { host, zone, domain } = live.migration;
  // App Runner never served a name that resolves to a new host.
  if (!domain || !zone || (await readAppRunnerService(live)).Status === 'DELETED')
    return { served: [], notes: [] };
  const patterns = ((await readCustomDomains(live)) ?? []).flatMap((association) => {
    const name = normalizeName(association.DomainName ?? '');
    const hasWww = association.EnableWWWSubdomain !== false && !name.startsWith('*');
    return hasWww ? [name, `www.${name}`] : [name];
  });
  const notes: string[] = [];
  const records = groupRecords(await readLinkedZones(live, zone, patterns, notes));
  const all = [...new Set([...patterns, ...records.keys()])].filter(
    (name) => name !== host && followName(records, name, host).includes(host),
  );
  const others = all.filter((name) => !coversName(patterns, name));
  if (others.length > 0)
    notes.push(
      `These names also resolve to ${host}, but no custom domain of App Runner covers them, so they fail there and are not checked on ECS: ${others.join(', ')}.`,
    );
  return { served: all.filter((name) => coversName(patterns, name)), notes };
}

/** Reads the zone of the host, and the account's other zones that App Runner's names lead through. */
async function readLinkedZones(
  { reader, migration: { host } }: LiveMigration,
  zone: Zone,
  patterns: readonly string[],
  gaps: string[],
): Promise<readonly RecordSet[]> {
  const own = await listRecordSets(reader, zone);
  const cuts = own.filter(({ type, name }) => type === 'NS' && name !== zone.name);
  const isElsewhere = (name: string) => {
    const ancestors = listAncestors(name);
    return !ancestors.includes(zone.name) || cuts.some((cut) => ancestors.includes(cut.name));
  };
  const loaded = new Map([[zone.id, own]]);
  let zones: readonly Zone[] | undefined;
  for (;;) {
    const sets = [...loaded.values()].flat();
    const records = groupRecords(sets);
    const outside = [...patterns, ...records.keys()]
      .filter((name) => coversName(patterns, name))
      .flatMap((name) => followName(records, name, host))
      .filter(isElsewhere);
    if (outside.length === 0) return sets;
    zones ??= (await tryRead('the other hosted zones', gaps, () => readPublicZones(reader))) ?? [];
    const next = outside
      .flatMap((name) => findClosestZones(zones ?? [], name))
      .find(({ id }) => !loaded.has(id));
    if (!next) return sets;
    const read = () => listRecordSets(reader, next);
    loaded.set(next.id, (await tryRead(`hosted zone ${next.name}`, gaps, read)) ?? []);
  }
}
