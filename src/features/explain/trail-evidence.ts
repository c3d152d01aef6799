import {
  type DescribeResponses,
  listEnvironmentValues,
  type StackEvidence,
  type TrailCall,
  toTrailCall,
} from '../../analysis/evidence/index.ts';
import { type EpochMs, maskOutput, toStrings } from '../../base/common/index.ts';
import { type Finding, type FindingEvidence, isErrorFinding } from '../../base/findings/index.ts';
import type { DocumentParts } from '../../deploy/documents/result-document.ts';
import { listUnexplainedResources, selectFailedCalls } from '../account/index.ts';

const CALLS_SHOWN = 3;

/** Adds the failed calls in CloudTrail to the findings of resources whose events name no cause. */
export function addFailedCalls(
  parts: DocumentParts,
  stack: StackEvidence,
  responses: DescribeResponses,
): DocumentParts {
  const { trail, taskDefinitions, stackEvents } = responses;
  if (trail.length === 0) return parts;
  const notes = trail.flatMap((item) => toStrings(item['notes']));
  const calls = trail.filter((item) => 'eventName' in item).map(toTrailCall);
  const hidden = listEnvironmentValues(taskDefinitions);
  const redact = (text: string): string => maskOutput(text, hidden);
  const findings = [...parts.findings];
  const resources = listUnexplainedResources(stack, responses);
  const tied = new Set<string>();
  for (const resource of resources) {
    const { stackName, logicalId } = resource;
    const distinct = selectDistinct(selectFailedCalls(resource, calls));
    const own = findings.filter((it) => it.stackName === stackName && it.logicalId === logicalId);
    const finding = own.find(isErrorFinding) ?? own[0];
    if (finding === undefined || distinct.length === 0) continue;
    findings[findings.indexOf(finding)] = addCalls(finding, distinct.slice(0, CALLS_SHOWN), redact);
    tied.add(logicalId);
    if (distinct.length > CALLS_SHOWN)
      notes.push(
        `CloudTrail has ${distinct.length - CALLS_SHOWN} more failed calls for ${logicalId}`,
      );
  }
  if (tied.size > 0) {
    notes.unshift(
      `The failed calls in CloudTrail match ${[...tied].join(', ')} by time, principal and resource. This is a correlation, and does not prove the cause`,
    );
  } else if (stackEvents.length === 0) {
    notes.push(
      'CloudTrail events are tied to a resource through the stack events. Also provide the output of aws cloudformation describe-stack-events',
    );
  } else if (resources.length > 0 && !notes.some((note) => note.startsWith('Cannot read'))) {
    notes.unshift(
      `No failed call in the CloudTrail events matches ${[...new Set(resources.map((it) => it.logicalId))].join(', ')}. The event history omits data events, such as s3:GetObject, and other Regions`,
    );
  }
  return { ...parts, findings, assumptions: [...parts.assumptions, ...notes] };
}

/** Keeps the first of the calls that failed in the same way. Denials come first. */
function selectDistinct(calls: readonly TrailCall[]): readonly TrailCall[] {
  const toKey = ({ service, operation, errorCode }: TrailCall) =>
    `${service}:${operation} ${errorCode}`;
  const distinct = new Map(calls.toReversed().map((call) => [toKey(call), call]));
  return [...distinct.values()].sort(
    (a, b) => Number(isDenial(b)) - Number(isDenial(a)) || a.atMs - b.atMs,
  );
}

function isDenial({ errorCode }: TrailCall): boolean {
  return /AccessDenied|Unauthorized|NotAuthorized/.test(errorCode);
}

function addCalls(
  finding: Finding,
  calls: readonly TrailCall[],
  redact: (text: string) => string,
): Finding {
  const added = calls.map(
    (call): FindingEvidence => ({
      source: 'inference',
      atMs: call.atMs as EpochMs,
      text: `Correlated in CloudTrail: ${describeCall(call)} failed with ${call.errorCode}${call.errorMessage && `: ${redact(call.errorMessage)}`}`,
    }),
  );
  const denied = calls.find(isDenial);
  const advice = denied
    ? `The denial of ${describeCall(denied)} may be the cause. ${adviseOnDenial(denied)}`
    : 'Check whether the failed call in CloudTrail is the cause.';
  // The first item states the failure, and brief output shows only the next two.
  const evidence = finding.evidence.toSpliced(1, 0, ...added);
  return { ...finding, evidence, hint: finding.hint ? `${advice} ${finding.hint}` : advice };
}

function adviseOnDenial({ errorMessage }: TrailCall): string {
  if (!/explicit deny/.test(errorMessage))
    return 'If the call is required, allow it in the policy that the error names.';
  return 'If the call is required, exempt the caller from the Deny statement in the policy that the error names.';
}

function describeCall({ service, operation, caller, invokedBy }: TrailCall): string {
  const role = /:assumed-role\/([^/]+)/.exec(caller)?.[1];
  // Lambda appends an API version to the names of its operations.
  const name = operation.replace(/\d{8}(v\d)?$/, '');
  return `${service}:${name} by ${role ? `role ${role}` : caller || invokedBy}`;
}
