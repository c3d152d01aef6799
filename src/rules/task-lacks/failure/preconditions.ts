import {
  type DiagnosisContext,
  locateResource,
  type UnfinishedResource,
} from '../../../analysis/diagnosis/context.ts';
import {
  nameNetworkPath,
  summarizeRelatedFailures,
} from '../../../analysis/diagnosis/ecs/network-path.ts';
import {
  ownsProperty,
  type ServiceResources,
} from '../../../analysis/diagnosis/ecs/service-snapshot.ts';
import {
  findMistakenRule,
  suggestGroupRules,
} from '../../../analysis/diagnosis/fixes/group-rules.ts';
import { suggestPreconditionFixes } from '../../../analysis/diagnosis/fixes/preconditions.ts';
import { suggestWaiting } from '../../../analysis/diagnosis/fixes/waiting.ts';
import { replacePhysicalIds } from '../../../analysis/diagnosis/logical-names.ts';
import type { LogicalId } from '../../../base/common/index.ts';
import type { PreconditionFailure, ResourceEvent } from '../../../base/events/index.ts';
import type { FindingCode, FixCandidate, RawFinding } from '../../../base/findings/index.ts';
import { commonCause, creationOnly } from '../../../base/findings/index.ts';
import { explainUnusedCheckPort } from '../../port-not-exposed/failure/unused-check-port.ts';
import { explainWrongTarget } from '../../task-cannot-reach/failure/wrong-target.ts';
import { secretGap } from '../finding.ts';

const CODES: { readonly [Kind in PreconditionFailure['kind']]: FindingCode } = {
  network: 'TASK-CANNOT-REACH',
  permission: 'TASK-NOT-ALLOWED',
  missing: 'TASK-LACKS',
  capacity: 'NO-ROOM',
};

/** The resources whose absence can cause each kind of failure. */
const NEEDED_TYPES: { readonly [Kind in PreconditionFailure['kind']]?: RegExp } = {
  network:
    /^AWS::EC2::(NatGateway|Route|SecurityGroup(In|E)gress|SubnetRouteTableAssociation|VPCEndpoint)$/,
  permission: /^AWS::IAM::(Managed|Role)?Policy$/,
  missing:
    /^AWS::(EFS::MountTarget|Logs::LogGroup|SecretsManager::Secret(TargetAttachment)?|SSM::Parameter)$/,
};

type ServiceAtTime = Pick<ResourceEvent, 'logicalId' | 'atMs'>;

/** Reports each failed precondition at the property to change, or else at the service. */
export function diagnosePreconditions(
  context: DiagnosisContext,
  { logicalId, atMs }: ServiceAtTime,
  failures: readonly PreconditionFailure[],
  given?: ServiceResources,
): readonly RawFinding[] {
  if (failures.length === 0) return [];
  const snapshot = given ? undefined : context.findServiceSnapshot(logicalId, atMs);
  const service = given ?? snapshot;
  const unfinished = context.listUnfinished(logicalId, atMs);
  const named = failures.map((failure) => ({
    ...failure,
    text: replacePhysicalIds(context.names, failure.text),
  }));
  return groupByFix(named).map(([failure, ...related]) => {
    const { kind, title, text, hint, reason, networkPath } = failure;
    const cause =
      snapshot &&
      (explainUnusedCheckPort(snapshot, failure) ?? explainWrongTarget(context, snapshot, failure));
    if (cause !== undefined) {
      const { resource, path, ...explained } = cause;
      const group = resource.logicalId;
      return {
        severity: 'error',
        logicalId: resource.usedBy ?? group,
        ...explained,
        ...(cause.code === CODES.network &&
          networkPath && { networkPath: nameNetworkPath(context, logicalId, networkPath) }),
        where: locateResource(context.findSource(group), group, path),
        evidence: [
          { source: 'task', atMs, text: reason },
          { source: 'inference', atMs, text },
        ],
      };
    }
    const [property] = [failure.statement, failure.at].flatMap((at) => {
      const owner = service?.resources.find((resource) => ownsProperty(resource, at));
      return owner && at ? [{ ...owner, path: at.path }] : [];
    });
    const mistaken = service && findMistakenRule(context, failure, service);
    const located = mistaken
      ? { ...mistaken.resource, path: [...mistaken.path, 'FromPort'] }
      : (property ?? findRemoteProperty(context, failure));
    const id = located?.logicalId ?? logicalId;
    const { advice, remedies } = explainOrder(failure, logicalId, unfinished) ?? {
      advice: mistaken
        ? `This rule allows port ${mistaken.port}, which this service never uses. Allow port ${mistaken.meant}.`
        : hint,
    };
    return {
      code: CODES[kind],
      severity: 'error',
      logicalId: property?.usedBy ?? property?.logicalId ?? logicalId,
      ...identifyFailure(context, failure, located !== undefined),
      symptom: {
        action: failure.action ?? failure.grants?.[0]?.action,
        names: [failure, ...related].flatMap(({ grants = [] }) => grants.map((one) => one.action)),
        port: failure.port,
        jsonKey: failure.missingKey,
      },
      title: title === undefined ? text : replacePhysicalIds(context.names, title),
      where: locateResource(context.findSource(id), id, located?.path),
      evidence: [
        { source: kind === 'capacity' ? 'service-event' : 'task', atMs, text: reason },
        ...summarizeRelatedFailures(failure, related).map((other) => ({
          source: 'inference' as const,
          atMs,
          text: replacePhysicalIds(context.names, other),
        })),
      ],
      ...(networkPath && { networkPath: nameNetworkPath(context, logicalId, networkPath) }),
      hint: title === undefined ? advice : `${text}. ${advice}`,
      ...describeFacts(failure, logicalId),
      remedies: [
        ...(remedies ?? []),
        ...(service === undefined ? [] : suggestGroupRules(context, failure, named, service)),
        ...(service === undefined ? [] : suggestPreconditionFixes(failure, named, service)),
      ],
    };
  });
}

/** What is missing has no key: the value of the property names it, or else the message of ECS. */
function identifyFailure(
  { names }: DiagnosisContext,
  { kind, reason, grants, lacks, networkPath, distrusts }: PreconditionFailure,
  isLocated: boolean,
): Pick<RawFinding, 'key' | 'message'> {
  if (grants?.length) return { key: grants.map(({ action }) => action) };
  if (kind === 'missing') return isLocated ? {} : { message: replacePhysicalIds(names, reason) };
  const destination = networkPath?.findLast((hop) => hop.kind === 'destination')?.names;
  const key = [distrusts, lacks?.ports, destination].flat().filter((part) => part !== undefined);
  return key.length === 0 ? {} : { key: replacePhysicalIds(names, key.join(' ')) };
}

function findRemoteProperty(context: DiagnosisContext, { statement, at }: PreconditionFailure) {
  return [statement, at].flatMap((one) => {
    const logicalId = one && context.findRemoteId?.(one.type, one.id);
    return one && logicalId ? { logicalId, path: one.path } : [];
  })[0];
}

function describeFacts(failure: PreconditionFailure, service: LogicalId): Pick<RawFinding, 'data'> {
  const { kind, title, container, hint, at, statement, isEmptySecret, isCreationOnly } = failure;
  // A denial is the same for every resource to which one policy of one role denies one action.
  const isDenial = kind === 'permission' && title !== undefined && at !== null;
  const key = isDenial ? JSON.stringify([title, hint, at, statement]) : failure.sharedCause;
  const isEmpty = key === undefined ? undefined : isEmptySecret || undefined;
  const gap = secretGap.attach({ isEmpty, key: failure.missingKey });
  if (key === undefined) return gap;
  const sharedCause = {
    key,
    effect: failure.use ?? (container ? `container ${container}` : 'the tasks'),
    owner: service,
  };
  return commonCause.attach(
    sharedCause,
    isCreationOnly ? creationOnly.attach('contents', gap) : gap,
  );
}

/** Explains a failure that a resource of the template would have prevented, had it been ready. */
function explainOrder(
  { kind, hint }: PreconditionFailure,
  service: LogicalId,
  unfinished: readonly UnfinishedResource[],
): { readonly advice: string; readonly remedies?: readonly FixCandidate[] } | undefined {
  const awaited = unfinished
    .filter(({ type }) => NEEDED_TYPES[kind]?.test(type))
    .map(({ logicalId }) => logicalId);
  if (awaited.length === 0) return undefined;
  return {
    advice: `The stack had not finished creating ${awaited.join(', ')}. If the tasks need ${awaited.length === 1 ? 'it' : 'them'}, add DependsOn to ${service}. Otherwise, ${hint.charAt(0).toLowerCase()}${hint.slice(1)}`,
    remedies: [suggestWaiting(service, awaited)],
  };
}

type FailureGroup = [PreconditionFailure, ...PreconditionFailure[]];

/**
 * One missing route can block images, secrets and logs in several subnets, yet needs only one fix.
 * A group mentions each error and each resource once.
 */
function groupByFix(failures: readonly PreconditionFailure[]): readonly FailureGroup[] {
  const groups = new Map<string, FailureGroup>();
  for (const failure of failures) {
    const { kind, at, hint, text, reason } = failure;
    const property = at ? `${at.type} ${at.path.join('/')}` : hint;
    const key = kind === 'network' ? property : text;
    const group = groups.get(key);
    const isCovered =
      group?.some((other) => other.reason === reason) &&
      group.some((other) => other.at?.id === at?.id);
    if (group === undefined) groups.set(key, [failure]);
    else if (!isCovered) group.push(failure);
  }
  return [...groups.values()];
}
