// Decides whether a template is that of the stack in the evidence.

import {
  type ObservedOperation,
  type ObservedService,
  type Paste,
  readStringField,
  type StackEvidence,
} from '../../../analysis/evidence/index.ts';
import { isContainerServiceType, type JsonValue } from '../../../base/common/index.ts';
import { expandTarget } from '../../../deploy/targets/expand-target.ts';
import { resolveStackName, type StackTarget } from '../../../deploy/targets/targets.ts';
import { isFullyExpanded, viewStack, walkStack } from '../../../input/language/index.ts';

interface NamedResource {
  readonly logicalId: string;
  /** Empty if unknown. */
  readonly type: string;
}

/** What the evidence says about the identity of its stack. */
export interface StackClues {
  readonly stackName: string | undefined;
  /** The resources that the operation created or updated. */
  readonly resources: readonly NamedResource[];
  /** The logical IDs of those that failed or are still in progress. */
  readonly unfinished: readonly string[];
  readonly serviceNames: readonly string[];
  readonly account: string | undefined;
  readonly role: string | undefined;
}

interface DeclaredResource extends NamedResource {
  readonly serviceName?: JsonValue | undefined;
}

interface Declarations {
  readonly declared: readonly DeclaredResource[];
  /** Set if a macro or an unavailable template can add resources. */
  readonly isPartial?: boolean;
}

export function collectClues(
  { stackName }: Pick<StackEvidence, 'stackName'>,
  operation: ObservedOperation | undefined,
  services: readonly ObservedService[],
  names: Paste['names'] | undefined,
): StackClues {
  const events = (operation?.events ?? [])
    .map((event) => ({
      logicalId: readStringField(event, 'LogicalResourceId'),
      type: readStringField(event, 'ResourceType'),
      status: readStringField(event, 'ResourceStatus'),
    }))
    .concat(
      (names?.failedResources ?? []).map((logicalId) => ({
        logicalId,
        type: '',
        status: 'CREATE_FAILED',
      })),
    )
    .filter(
      ({ logicalId, status }) =>
        isStatedId(logicalId) && logicalId !== stackName && /^(CREATE|UPDATE)_/.test(status),
    );
  const isAwaited = (id: string): boolean =>
    operation?.waits.some(({ logicalId }) => logicalId === id) ?? false;
  return {
    stackName: stackName || names?.stack,
    account: names?.account,
    role: names?.role,
    resources: [...new Map(events.toReversed().map((one) => [one.logicalId, one])).values()],
    unfinished: events.flatMap(({ logicalId, status }) =>
      status.endsWith('_FAILED') || isAwaited(logicalId) ? logicalId : [],
    ),
    serviceNames: [...services.map(({ view }) => view.serviceName), names?.service ?? ''].filter(
      (name) => /^[\w-]+$/.test(name),
    ),
  };
}

/**
 * Says how a stack differs from the one in the evidence, or returns undefined if it can be that one.
 *
 * @param isChosen - The user named it, so only its resources are compared
 */
export function findMismatch(
  target: StackTarget,
  clues: StackClues,
  isChosen: boolean,
): string | undefined {
  const { declared, isPartial } = listDeclared(target);
  const missing = clues.resources.filter(
    ({ logicalId, type }) =>
      !logicalId.includes('CDKMetadata') &&
      !declared.some((one) => declares(one, { logicalId, type })),
  );
  const absent =
    missing.find(({ logicalId }) => clues.unfinished.includes(logicalId)) ??
    (missing.length * 2 > clues.resources.length ? missing[0] : undefined);
  if (absent && !isPartial)
    return `it has no ${absent.type || 'resource'} named ${absent.logicalId}`;
  if (isChosen || target.stackName === clues.stackName) return undefined;
  if (hasOtherName(target, clues.stackName))
    return `its stack is ${target.stackName}, not ${clues.stackName}`;
  if (isPartial) return undefined;
  const services = declared.filter(({ type }) => isContainerServiceType(type));
  const [name] = clues.serviceNames;
  if (name && !services.some((one) => clues.serviceNames.some((other) => canBeNamed(one, other))))
    return `it has no service named ${name}`;
  return clues.resources.length + services.length === 0 ? 'it has no service' : undefined;
}

/** Only a logical ID of at least this length is taken to be cut short. */
const CUT_ID_LENGTH = 20;

/** Whether the evidence has a logical ID or a construct path, and not a placeholder or an abbreviation. */
export function isStatedId(id: string): boolean {
  return /^[A-Za-z\d]+$|^[\w-]+(?:\/[\w :{}-]+|\/(?:from|to) [\w .:{}-]+)+$/.test(id);
}

/** The CDK CLI prints the path of a construct, from which its logical ID is made. */
export function isSameId(declared: string, printed: string): boolean {
  if (declared === printed || (printed.length >= CUT_ID_LENGTH && declared.startsWith(printed)))
    return true;
  const readable = /^(\w+)[\dA-F]{8}$/.exec(declared)?.[1];
  const steps = printed.split('/').filter((step) => step !== 'Default');
  // The path can start with the stack.
  return [steps, steps.slice(1)].some(
    (path) =>
      path
        .filter((step, index) => step !== 'Resource' && !path[index - 1]?.endsWith(step))
        .join('')
        .replace(/[\W_]/g, '') === readable,
  );
}

/** A name that only follows from the file says nothing. Environments share a part of a stated name. */
function hasOtherName(
  { stackName, template, fromAssembly, isNameGuessed }: StackTarget,
  observed: string | undefined,
): boolean {
  if (observed === undefined || isNameGuessed) return false;
  if (!fromAssembly && stackName === resolveStackName({ target: template.file })) return false;
  return !`${observed}-`.startsWith(`${stackName}-`) && toStem(stackName) !== toStem(observed);
}

function toStem(stackName: string): string {
  return stackName
    .toLowerCase()
    .replace(/\b(dev(elopment)?|test|qa|stag(e|ing)|prod(uction)?)\b|-/g, '');
}

function canBeNamed({ logicalId, serviceName }: DeclaredResource, name: string): boolean {
  if (name === logicalId || name.includes(`-${logicalId}-`)) return true;
  // A function can have another value on AWS.
  return typeof serviceName === 'string' ? serviceName === name : serviceName !== undefined;
}

/** Includes the resources whose condition is false here, because it can be true on AWS. */
function listDeclared(target: StackTarget): Declarations {
  const views = walkStack(viewStack(expandTarget(target)), 'all');
  const declared = views
    .flatMap((view) => view.listResources('all'))
    .map(({ logicalId, type, properties }) => ({
      logicalId,
      type,
      serviceName: properties['ServiceName'],
    }));
  return { declared, isPartial: !views.every((view) => isFullyExpanded(view, 'all')) };
}

/** SAM names what it generates after the source resource, or with the prefix `Serverless`. */
function declares(own: NamedResource, { logicalId, type }: NamedResource): boolean {
  if (own.type.startsWith('AWS::Serverless::'))
    return logicalId.startsWith(own.logicalId) || logicalId.startsWith('Serverless');
  // A narrow table cuts long IDs and types.
  return isSameId(own.logicalId, logicalId) && own.type.startsWith(type);
}
