// Decides whether a template is that of the stack in the evidence.

import {
  type ObservedOperation,
  type ObservedService,
  type Paste,
  readStringField,
  STACK_TYPE,
  type StackEvidence,
} from '../../../analysis/evidence/index.ts';
import {
  getMember,
  isContainerServiceType,
  type JsonValue,
  toObject,
  UserError,
} from '../../../base/common/index.ts';
import { createPendingOutputs } from '../../../deploy/planning/pending-outputs.ts';
import { listPlannedTree, planTarget } from '../../../deploy/planning/plan-stacks.ts';
import { prepareDryRun } from '../../../deploy/prediction/dry-run.ts';
import { resolveStackName, type StackTarget } from '../../../deploy/targets/targets.ts';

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
}

interface DeclaredResource extends NamedResource {
  readonly serviceName?: JsonValue | undefined;
}

interface Declarations {
  readonly declared: readonly DeclaredResource[];
  /** Set if only a deployment shows which template a nested stack has. */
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
      // A narrow table cuts long IDs and types.
      !declared.some((one) => isSameId(one.logicalId, logicalId) && one.type.startsWith(type)),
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
  return /^[A-Za-z\d]+$|^[\w-]+(?:\/[\w-]+)+$/.test(id);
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
  { stackName, template, fromAssembly }: StackTarget,
  observed: string | undefined,
): boolean {
  if (observed === undefined) return false;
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

/** Includes nested stacks and generated resources, and those whose condition can be true on AWS. */
function listDeclared(target: StackTarget): Declarations {
  const listWritten = ({ template }: StackTarget): DeclaredResource[] =>
    Object.entries(toObject(template.body['Resources'])).map(([logicalId, resource]) => ({
      logicalId,
      type: String(getMember(resource, 'Type')),
      serviceName: getMember(getMember(resource, 'Properties'), 'ServiceName'),
    }));
  if (!/Transform|AWS::CloudFormation::Stack/.test(target.template.text))
    return { declared: listWritten(target) };
  try {
    const context = prepareDryRun(target, undefined);
    const tree = listPlannedTree(context, planTarget(context, target), createPendingOutputs());
    const nested = tree
      .flatMap(({ compiled }) => Object.values(compiled.model.resources))
      .filter(({ type }) => type === STACK_TYPE);
    const declared = tree.flatMap((stack) => [
      ...listWritten(stack.target),
      ...Object.values(stack.compiled.model.resources).map((one) => ({
        ...one,
        serviceName: one.properties['ServiceName'],
      })),
    ]);
    return { declared, isPartial: nested.length >= tree.length };
  } catch (error) {
    // The check reports why the template is rejected.
    if (error instanceof UserError) return { declared: listWritten(target) };
    throw error;
  }
}
