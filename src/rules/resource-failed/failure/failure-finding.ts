import {
  type DiagnosisContext,
  type FailureEvent,
  locateResource,
} from '../../../analysis/diagnosis/context.ts';
import { describeFailedTasks } from '../../../analysis/diagnosis/ecs/task-evidence.ts';
import { suggestRejectionFixes } from '../../../analysis/diagnosis/fixes/rejected-request.ts';
import { replacePhysicalIds } from '../../../analysis/diagnosis/logical-names.ts';
import { findQuotedProperty } from '../../../analysis/diagnosis/stack/quoted-value.ts';
import {
  type EpochMs,
  extractName,
  type Hint,
  type LogicalId,
  type SourceSpan,
  toHelp,
} from '../../../base/common/index.ts';
import { type FailureCause, isFailureKind, type ServiceView } from '../../../base/events/index.ts';
import type { FindingCode, FindingEvidence, RawFinding } from '../../../base/findings/index.ts';
import { getFallbackAdvice, summarizeReason } from './failure-wording.ts';

export const TASK_RUNNING_TYPES: ReadonlySet<string> = new Set([
  'AWS::ECS::Daemon',
  'AWS::ECS::Service',
  'AWS::ECS::ExpressGatewayService',
  'AWS::ECS::TaskSet',
]);

/** Reports a failure as CloudFormation saw it, without looking for a deeper cause. */
export function createFailureFinding(context: DiagnosisContext, event: FailureEvent): RawFinding {
  const { cause, atMs } = event;
  const logicalId = event.type === 'stack' ? null : event.logicalId;
  const service = logicalId === null ? undefined : context.findServiceView(logicalId, atMs);
  const resource = context.resources.find((candidate) => candidate.logicalId === logicalId);
  const remedies = resource ? suggestRejectionFixes(resource, context.resources, cause.detail) : [];
  const code = getFindingCode(event);
  const path = cause.detail?.path;
  const quoted =
    resource && !path ? findQuotedProperty(cause.reason, resource, context.resources) : undefined;
  const hint = getHint(event);
  const owner = quoted?.resource.logicalId ?? logicalId;
  return {
    code,
    severity: 'error',
    logicalId,
    message: summarizeReason(cause.reason),
    title: formatTitle(event),
    ...(hint === undefined
      ? getFallbackAdvice(code, cause, findStartError(service))
      : toHelp(hint)),
    where:
      owner === null
        ? null
        : locateResource(context.findSource(owner), owner, path?.length ? path : quoted?.path),
    evidence: [
      ...describeCause(cause, atMs),
      ...describeUsers(context, event),
      ...describeMixedSubnets(context, event),
      ...describeLaunchedInstances(context, event),
      ...(service === undefined ? [] : describeFailedTasks(service, cause.reason)),
    ],
    ...(remedies.length > 0 && { remedies }),
    cause,
  };
}

function findStartError(service: ServiceView | undefined): string | undefined {
  const task = service?.tasks.find(({ stopCode }) => stopCode !== null);
  if (task?.stopCode !== 'TaskFailedToStart') return undefined;
  return task.containers.find(({ reason }) => reason !== null)?.reason ?? task.stoppedReason ?? '';
}

/** A service that is down even though its stack has no changes. */
export interface FailedService {
  readonly logicalId: LogicalId;
  readonly atMs: EpochMs;
  readonly cause: FailureCause;
  readonly source: SourceSpan | undefined;
  readonly view: ServiceView | undefined;
}

export function createServiceDownFinding(service: FailedService): RawFinding {
  const { logicalId, atMs, cause, source, view } = service;
  return {
    code: 'SERVICE-NOT-STABLE',
    severity: 'error',
    logicalId,
    title: `${logicalId} (AWS::ECS::Service) is down`,
    ...getFallbackAdvice('SERVICE-NOT-STABLE', cause),
    where: locateResource(source, logicalId),
    evidence: [
      ...describeCause(cause, atMs),
      ...(view === undefined ? [] : describeFailedTasks(view, cause.reason)),
    ],
  };
}

const MAX_LISTED_USERS = 5;

/** AWS does not say what still uses a resource that it refuses to delete or change. */
function describeUsers(context: DiagnosisContext, event: FailureEvent): readonly FindingEvidence[] {
  const users = event.cause.detail?.blockers ?? [];
  if (users.length === 0 || getFindingCode(event) === 'SERVICE-NOT-STABLE') return [];
  const omitted = users.length - MAX_LISTED_USERS;
  const listed = replacePhysicalIds(context.names, users.slice(0, MAX_LISTED_USERS).join(', '));
  const text = `Still in use by ${listed}${omitted > 0 ? ` and ${omitted} more` : ''}`;
  return [{ source: 'inference', atMs: null, text }];
}

function describeMixedSubnets(
  context: DiagnosisContext,
  { cause: { detail } }: FailureEvent,
): readonly FindingEvidence[] {
  if (!isFailureKind(detail, 'express-mixed-subnets')) return [];
  const text = `When the service was deployed, the route to an internet gateway that makes ${detail?.values?.['public']} public was missing for ${detail?.values?.['private']}`;
  return [{ source: 'inference', atMs: null, text: replacePhysicalIds(context.names, text) }];
}

/** If the cluster is empty, shows which clusters the launched instances joined instead. */
function describeLaunchedInstances(
  context: DiagnosisContext,
  { cause }: FailureEvent,
): readonly FindingEvidence[] {
  if (!isFailureKind(cause.detail, 'no-instances')) return [];
  return context.record.entries
    .filter((event) => event.type === 'instances-started')
    .map(({ atMs, text }) => ({
      source: 'inference',
      atMs,
      text: replacePhysicalIds(context.names, text),
    }));
}

function getFindingCode(event: FailureEvent): FindingCode {
  if (event.type === 'stack') return 'STACK-FAILED';
  if (event.status === 'DELETE_FAILED') return 'DELETE-FAILED';
  const isRejected = event.cause.source === 'engine' || event.cause.isRejected;
  return TASK_RUNNING_TYPES.has(event.resourceType) && !isRejected
    ? 'SERVICE-NOT-STABLE'
    : 'RESOURCE-FAILED';
}

const OWN_RESOURCE =
  "An update that replaces a resource creates the new one first. Unless it changes the name or identifier, what exists is the stack's own live resource, so do not delete it.";
const KEEP_DATA = 'A replacement starts without the old data, so undo the change if you need that.';

function getHint(event: FailureEvent): Hint | undefined {
  const { detail, reason } = event.cause;
  if (isFailureKind(detail, 'name-conflict')) return getNameConflictHint(event);
  if (!detail && event.status === 'UPDATE_FAILED' && /\balready exists\b/.test(reason))
    return `${OWN_RESOURCE} Otherwise, find out what owns the existing one.`;
  if (!isFailureKind(detail, 'export-update-blocked', 'export-delete-blocked'))
    return detail?.hint && { hint: detail.hint, meant: detail.meant };
  const importers = detail?.values?.['importers']?.replace(/\.$/, '') ?? '';
  return `An export cannot change while it is imported. First deploy ${importers} without the import, keeping the export as it is (in the CDK, use exportValue). Then change the export.`;
}

/** A replaced resource keeps its name until its replacement exists (CloudFormation rule L33). */
function getNameConflictHint(event: FailureEvent): string {
  const { name = '', stackId } = event.cause.detail?.values ?? {};
  const stackName = stackId?.split('/')[1];
  if (name.startsWith('fsmt-'))
    return 'A file system can have one mount target per Availability Zone, and this zone has one. Use a subnet in another zone, or remove this mount target.';
  // AWS returns the ID of the existing resource for a second rule, route or association.
  if (/^(sgr|rtb|rtbassoc|aclassoc|eipassoc|igw|vpce?)-[\da-f]{8,17}\b/.test(name))
    return `${stackName ? `Stack ${stackName}` : 'The account'} already has an equivalent resource, and this type has no name to change. Remove the duplicate, or change what it connects.`;
  const rename = 'Choose a different name, or omit it so that CloudFormation generates one.';
  const isUpdate = event.status === 'UPDATE_FAILED';
  if (stackName !== undefined && !(isUpdate && stackName === event.stackName))
    return `Stack ${stackName} already uses this name. ${rename}`;
  const isReplacement =
    name !== '' && event.type === 'stack-resource' && `/${event.physicalId}`.endsWith(`/${name}`);
  if (isReplacement) {
    return `This update replaces the resource, and the old one keeps the name until the new one exists. ${KEEP_DATA} ${rename}`;
  }
  if (isUpdate && !hasOtherName(event, name)) return `${OWN_RESOURCE} ${KEEP_DATA} ${rename}`;
  // Automatic import needs the identifier in the template, which rules out ARNs and URLs
  // (CloudFormation rule C11).
  const isDerived = /^(arn:|https?:)/.test(name);
  const option = isDerived ? '"deploy --resources-to-import"' : '--import-existing-resources';
  return `Another resource already has this name. ${rename} To adopt a resource that an earlier stack retained, use ${option}.`;
}

/** Whether the physical ID shows that the update renames the resource. An ID such as `sg-0123abcd` shows nothing. */
function hasOtherName(event: FailureEvent, name: string): boolean {
  const physicalId = event.type === 'stack-resource' ? event.physicalId : '';
  const current = extractName(physicalId);
  const isOpaque = /^[a-z]+-[\da-z]{8,}$|[\da-f]{8}/.test(current);
  return !isOpaque && !name.includes(current) && !physicalId.includes(name);
}

function formatTitle(event: FailureEvent): string {
  const { hang, limit, detail, reason } = event.cause;
  const summary = detail?.summary ?? summarizeReason(reason);
  const suffix = summary && `: ${summary}`;
  if (event.type === 'stack') return `Stack ${event.stackName} failed${suffix}`;
  const subject = `${event.logicalId}${event.resourceType && ` (${event.resourceType})`}`;
  if (event.status === 'DELETE_FAILED')
    return `${subject} could not be deleted${limit ? ' before the timeout' : ''}`;
  if (hang) return `${subject} does not stabilize`;
  return limit ? `${subject} timed out` : `${subject} failed${suffix}`;
}

function describeCause(
  { source, reason, hang }: FailureCause,
  atMs: EpochMs,
): readonly FindingEvidence[] {
  const reported: FindingEvidence = {
    source: source === 'service-event' ? source : 'stack-event',
    atMs,
    text: reason,
  };
  return hang ? [reported, { source: 'inference', atMs, text: hang.because }] : [reported];
}
