import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ResourceEvent, StackEvent } from '../../src/base/events/index.ts';
import { ROOT } from './root.ts';

/** An entry of data/cloudformation-events.json, which documents the fields. */
export interface Sequence {
  readonly id: string;
  readonly evidence: 'recorded' | 'partly-recorded' | 'composed' | 'unverified';
  readonly request: {
    readonly onFailure?: string;
    readonly disableRollback?: boolean;
    readonly timeoutInMinutes?: number;
  };
  readonly resources: { readonly [logicalId: string]: SequenceResource };
  readonly events: readonly ExpectedEvent[];
  readonly mustPrecede: readonly (readonly [string, string])[];
  readonly finalStackStatus: string;
}

export interface SequenceResource {
  readonly type: string;
  readonly dependsOn?: readonly string[];
  readonly fails?: string;
  readonly afterIdentifier?: boolean;
  readonly inFlight?: boolean;
  readonly deletionPolicy?: string;
  readonly updateReplacePolicy?: string;
  readonly change?: 'modify' | 'replace' | 'add' | 'remove';
}

export interface ExpectedEvent {
  readonly logicalId: string;
  readonly type: string;
  readonly status: string;
  readonly reason: string | null;
  readonly detailedStatus: string | null;
  readonly physicalId: string;
}

export function readSequences(): readonly Sequence[] {
  const text = readFileSync(join(ROOT, 'data/cloudformation-events.json'), 'utf8');
  return (JSON.parse(text) as { readonly scenarios: readonly Sequence[] }).scenarios;
}

type ActualEvent = StackEvent | ResourceEvent;
const STACK = '$STACK';

/**
 * Compares events with an expected sequence. Order is strict within a logical ID. Across IDs, only
 * `mustPrecede`, `dependsOn` and stack events constrain it. Ignores CONFIGURATION_COMPLETE, and
 * REVIEW_IN_PROGRESS, which CreateStack does not emit.
 *
 * @returns a description of each difference
 */
export function compareSequence(
  events: readonly ActualEvent[],
  sequence: Sequence,
): readonly string[] {
  const actual = events.map(normalizeEvent).filter(isCompared);
  const expected = sequence.events.filter(isCompared);
  return [
    ...compareByResource(actual, expected),
    ...compareStackOrder(actual, expected),
    ...checkPrecedence(actual, sequence.mustPrecede),
    ...checkDependencies(events.map(normalizeEvent), sequence.resources),
  ];
}

function normalizeEvent(event: ActualEvent): ExpectedEvent {
  const isStack = event.type === 'stack';
  return {
    logicalId: isStack ? STACK : event.logicalId,
    type: isStack ? 'AWS::CloudFormation::Stack' : event.resourceType,
    status: event.status,
    reason: event.statusReason ?? null,
    detailedStatus: event.detailedStatus ?? null,
    physicalId: isStack ? event.stackId : event.physicalId,
  };
}

function isCompared({ detailedStatus, status }: ExpectedEvent): boolean {
  return detailedStatus !== 'CONFIGURATION_COMPLETE' && status !== 'REVIEW_IN_PROGRESS';
}

type Events = readonly ExpectedEvent[];

function compareByResource(actual: Events, expected: Events): readonly string[] {
  const bound = new Map<string, string>();
  const ids = new Set([...expected, ...actual].map(({ logicalId }) => logicalId));
  return [...ids].flatMap((id) => {
    const ofId = ({ logicalId }: ExpectedEvent) => logicalId === id;
    const [got, want] = [actual.filter(ofId), expected.filter(ofId)];
    const length = Math.max(got.length, want.length);
    return Array.from({ length }, (_, at) => compareEvent(got[at], want[at], bound)).filter(
      (found) => found !== undefined,
    );
  });
}

function compareEvent(
  got: ExpectedEvent | undefined,
  want: ExpectedEvent | undefined,
  bound: Map<string, string>,
): string | undefined {
  const same =
    got !== undefined &&
    want !== undefined &&
    got.type === want.type &&
    got.status === want.status &&
    got.detailedStatus === want.detailedStatus &&
    matchesReason(got.reason, want.reason) &&
    matchesPhysicalId(got.physicalId, want.physicalId, bound);
  return same ? undefined : `is ${JSON.stringify(got)}, should be ${JSON.stringify(want)}`;
}

/** `$REASON`, `$UNVERIFIED` and `$UUID` match any text. Null means no reason. */
function matchesReason(got: string | null, want: string | null): boolean {
  if (got === null || want === null) return got === want;
  const parts = sortLogicalIds(want).split(/\$(?:REASON|UNVERIFIED|UUID)/);
  const pattern = parts.map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')).join('.+');
  return new RegExp(`^${pattern}$`, 's').test(sortLogicalIds(got));
}

/** The order of logical IDs in a reason is unspecified. */
function sortLogicalIds(reason: string): string {
  return reason.replace(
    /(resource\(s\) failed to \w+: )\[([^\]]*)\]/g,
    (_, before: string, ids: string) => `${before}[${ids.split(', ').sort().join(', ')}]`,
  );
}

/** `$X.1` always matches the same ID, which must differ from `$X.2`. */
function matchesPhysicalId(got: string, want: string, bound: Map<string, string>): boolean {
  if (!want.startsWith('$')) return got === want;
  const before = bound.get(want);
  if (before !== undefined) return before === got;
  const sameResource = (name: string) => name.split('.')[0] === want.split('.')[0];
  const taken = [...bound].some(([name, id]) => sameResource(name) && id === got);
  if (got === '' || taken) return false;
  bound.set(want, got);
  return true;
}

/** Each stack event must follow the expected number of events of each resource. */
function compareStackOrder(actual: Events, expected: Events): readonly string[] {
  const [got, want] = [countsAtStackEvents(actual), countsAtStackEvents(expected)];
  return want.flatMap((counts, at) =>
    got[at] === counts ? [] : [`before stack event ${at + 1} is ${got[at]}, should be ${counts}`],
  );
}

function countsAtStackEvents(events: Events): readonly string[] {
  const counts = new Map<string, number>();
  const found: string[] = [];
  for (const { logicalId } of events) {
    counts.set(logicalId, (counts.get(logicalId) ?? 0) + 1);
    const text = [...counts].map(([id, count]) => `${id}:${count}`);
    text.sort((a, b) => a.localeCompare(b));
    if (logicalId === STACK) found.push(text.join(' '));
  }
  return found;
}

function checkPrecedence(actual: Events, pairs: Sequence['mustPrecede']): readonly string[] {
  const first = (text: string) =>
    actual.findIndex(({ logicalId, status }) => `${logicalId}:${status}` === text);
  return pairs.flatMap(([before, after]) => {
    const [one, other] = [first(before), first(after)];
    return one !== -1 && one < other ? [] : [`${before} must precede ${after}`];
  });
}

/**
 * A resource is created after its dependencies (CloudFormation rule L16) and deleted before them.
 */
function checkDependencies(events: Events, resources: Sequence['resources']): readonly string[] {
  const first = (id: string, got: (event: ExpectedEvent) => boolean) => {
    const at = events.findIndex((event) => event.logicalId === id && got(event));
    return at === -1 ? Number.POSITIVE_INFINITY : at;
  };
  const broken: string[] = [];
  for (const [id, { dependsOn = [] }] of Object.entries(resources)) {
    const begins = first(id, () => true);
    const gone = first(id, ({ status }) => /^DELETE_(COMPLETE|SKIPPED)$/.test(status));
    for (const dependency of dependsOn) {
      const ready = first(
        dependency,
        ({ status, detailedStatus }) =>
          /^(CREATE|UPDATE)_COMPLETE$/.test(status) || detailedStatus !== null,
      );
      const isCreate = events[begins]?.status === 'CREATE_IN_PROGRESS';
      if (isCreate && ready > begins) broken.push(`${id} begins too early`);
      // A replaced resource is no longer a dependency.
      const isReplaced = first(dependency, ({ status }) => status === 'UPDATE_COMPLETE') < gone;
      const deleted = first(dependency, ({ status }) => status === 'DELETE_IN_PROGRESS');
      if (!isReplaced && begins < deleted && gone > deleted)
        broken.push(`${dependency} is deleted too early`);
    }
  }
  return broken;
}
