import type { LogicalId } from '../../../base/common/index.ts';
import { jsonEquals } from '../../../base/common/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import {
  computeChanges,
  findReplacementCauses,
  type ResourceChange,
} from '../../../cloudformation/change-sets/index.ts';
import { toDeployedStack } from '../../../cloudformation/engine/index.ts';
import { getResourceDefinition } from '../../../cloudformation/resources/index.ts';
import type { Registry } from '../../../cloudformation/schemas/index.ts';
import {
  createCostWarning,
  findFalseCondition,
  type StackTransition,
  suggestKeepingId,
} from '../../../deploy/checks/update-cost/transition.ts';
import type { StackModel } from '../../../input/language/index.ts';
import {
  hasPendingToken,
  type ResourceModel,
  SNAPSHOT_TYPES,
} from '../../../input/language/index.ts';
import {
  canReplace,
  describeInitialData,
  findOverwritingProperty,
  findPolicyReplacement,
  findStoreKind,
  holdsData,
  isDecidedByUpdate,
  isFilledByHand,
  isLogBucket,
  isRestored,
  servesOnlyPipeline,
} from './stateful-types.ts';

/** Warns about each stateful resource that an update removes, replaces or may replace. */
export function findDataLoss(transition: StackTransition, registry: Registry): readonly Finding[] {
  const { before, desired } = transition;
  const stateful = Object.values(before.model.resources).filter(holdsData);
  if (stateful.length === 0) return [];
  const baseline = toDeployedStack(before, registry);
  const changes = computeChanges(baseline, { ...desired, parameterReferences: [] }, registry);
  const select = (action: ResourceChange['Action'], resources: readonly ResourceModel[]) =>
    resources.filter(({ logicalId }) =>
      changes.some((change) => change.Action === action && change.LogicalResourceId === logicalId),
    );
  const added = select('Add', Object.values(desired.model.resources).filter(holdsData));
  // The data of a retained resource is lost only to a user that moves on to the new one.
  const mayReplace = (old: ResourceModel, next: ResourceModel) =>
    !old.deletionPolicy.startsWith('Retain') ||
    jsonEquals(old.properties, next.properties) ||
    (isUsed(old, before.model) && isUsed(next, desired.model));
  const successors = matchSuccessors(select('Remove', stateful), added, mayReplace);
  // A secret usually goes with its database, which matters more.
  const isSecret = ({ type }: ResourceModel) => Number(type === 'AWS::SecretsManager::Secret');
  return stateful
    .toSorted((a, b) => isSecret(a) - isSecret(b))
    .flatMap((old) => {
      const change = changes.find(({ LogicalResourceId }) => LogicalResourceId === old.logicalId);
      if (change?.Action === 'Remove') return describeRemoval(transition, old, successors.get(old));
      const next = desired.model.resources[old.logicalId];
      return change?.Action === 'Modify' && next
        ? describeReplacement(transition, next, change)
        : [];
    });
}

/** A stated name can be used without a reference. */
function isUsed({ logicalId, properties }: ResourceModel, model: StackModel): boolean {
  const others = Object.values(model.resources).filter((one) => one.logicalId !== logicalId);
  const text = JSON.stringify([others.map((one) => one.properties), model.outputs]);
  return Object.entries({ ...properties, Name: logicalId }).some(
    ([key, value]) => /(Name|Identifier)$/.test(key) && text.includes(String(value)),
  );
}

function describeRemoval(
  transition: StackTransition,
  { logicalId, type, deletionPolicy }: ResourceModel,
  successor: ResourceModel | undefined,
): Finding {
  const policy = deletionPolicy === 'RetainExceptOnCreate' ? 'Retain' : deletionPolicy;
  const condition = findFalseCondition(transition.desired, logicalId);
  const effect = policy === 'Delete' ? 'and deletes its data' : 'from the stack';
  const cause = condition === undefined ? '' : `Its condition ${condition} is now false. `;
  const keep =
    condition === undefined
      ? suggestKeepingId(transition, logicalId)
      : 'Keep the condition true, or migrate the data.';
  const check =
    policy === 'Retain'
      ? 'Import it into another stack if it is still in use.'
      : 'Make sure that the data is no longer needed.';
  const advice =
    successor === undefined
      ? check
      : `${successor.logicalId} ${describeInitialData(successor)}. ${successor.type === type ? keep : 'Migrate the data.'}`;
  const excuse =
    successor === undefined ? policy === 'Retain' && NO_SUCCESSOR : findRestore(successor, policy);
  return createCostWarning(transition, logicalId, {
    code: 'DATA-LOSS',
    title: `The update removes ${logicalId} (${type}) ${effect}`,
    hint: `${cause}${describePolicy('DeletionPolicy', policy)} ${advice}`,
    locatedAt: condition === undefined ? successor?.logicalId : logicalId,
    ...rateLoss(transition, logicalId, excuse),
  });
}

function describeReplacement(
  transition: StackTransition,
  next: ResourceModel,
  change: ResourceChange,
): readonly Finding[] {
  const { logicalId, type } = next;
  const { isCertain, details } = classifyReplacement(transition, next, change);
  const names = [...new Set(details.flatMap(({ Target }) => Target.Name ?? []))];
  if (names.length === 0)
    return [...describePolicyReplacement(transition, next), ...describeOverwrite(transition, next)];
  const references = details.flatMap(({ Target, CausingEntity }) => {
    const referenced = CausingEntity?.split('.')[0];
    const verb = isCertain ? 'replaces' : 'may replace';
    return referenced ? `${Target.Name} refers to ${referenced}, which the update ${verb}.` : [];
  });
  const subject = `${logicalId} (${type})`;
  const hint = [
    ...new Set(references),
    describePolicy('UpdateReplacePolicy', getReplacePolicy(next)),
    `${isCertain ? 'The' : 'A'} replacement ${describeInitialData(next)}.`,
    isCertain
      ? 'Revert the change, or migrate the data.'
      : `Check the update behavior of ${names.join(' and ')} in the AWS documentation, and back up the data.`,
  ];
  return [
    createCostWarning(transition, logicalId, {
      code: 'DATA-LOSS',
      title: isCertain
        ? `Changing ${names.join(' and ')} replaces ${subject}, and its data is not carried over`
        : `Changing ${names.join(' and ')} may replace ${subject} and lose its data`,
      hint: hint.join(' '),
      property: names.slice(0, 1),
      ...rateLoss(
        transition,
        logicalId,
        isCertain ? findRestore(next, getReplacePolicy(next)) : 'the replacement is not certain',
      ),
    }),
  ];
}

function describePolicyReplacement(
  transition: StackTransition,
  next: ResourceModel,
): readonly Finding[] {
  const { logicalId, type } = next;
  const old = transition.before.model.resources[logicalId];
  const found = old && findPolicyReplacement(old, next);
  if (found === undefined) return [];
  const { property, policy } = found;
  return [
    createCostWarning(transition, logicalId, {
      code: 'DATA-LOSS',
      title: `Changing ${property} replaces ${logicalId} (${type}), and its data is not carried over`,
      hint: `${describePolicy('UpdateReplacePolicy', getReplacePolicy(next))} To change it in place, set UpdatePolicy: { ${policy}: true } on the resource.`,
      property: [property],
      ...rateLoss(transition, logicalId, false),
    }),
  ];
}

function describeOverwrite(transition: StackTransition, next: ResourceModel): readonly Finding[] {
  const { logicalId } = next;
  const old = transition.before.model.resources[logicalId];
  const property =
    old && isFilledByHand(transition.before, logicalId) && findOverwritingProperty(old, next);
  if (!property) return [];
  return [
    createCostWarning(transition, logicalId, {
      code: 'DATA-LOSS',
      title: `Changing ${property} overwrites the value that was filled in for ${logicalId}`,
      hint: 'The update writes a new version of the secret, and the next task reads it. Revert the change, and edit the value in Secrets Manager instead.',
      property: [property],
      harm: 'data-loss',
    }),
  ];
}

/** The excuse of a removal that loses nothing, as far as its own stack shows. */
export const NO_SUCCESSOR = 'the resource is retained, and nothing takes its place';

function rateLoss(
  { before }: StackTransition,
  logicalId: LogicalId,
  excuse: string | false,
): Pick<Finding, 'harm' | 'excuse'> {
  const kind = findStoreKind(before.resources[logicalId]?.type ?? '');
  if (kind === undefined && !isFilledByHand(before, logicalId)) return {};
  const reason =
    (isLogBucket(before, logicalId) && 'the bucket holds only logs') ||
    (servesOnlyPipeline(before, logicalId) && 'only a pipeline uses it, for its artifacts') ||
    excuse;
  return { harm: 'data-loss', ...(reason && { excuse: reason }) };
}

function findRestore(next: ResourceModel, policy: string): string | false {
  return (
    isRestored(next) &&
    policy !== 'Delete' &&
    'the old data is kept, and the new resource is restored'
  );
}

/** A completed update overrides the change set, which cannot evaluate conditions or references. */
function classifyReplacement(
  { before, after }: StackTransition,
  { logicalId, type, properties }: ResourceModel,
  { Details, Replacement }: ResourceChange,
): { readonly isCertain: boolean; readonly details: ResourceChange['Details'] } {
  const getId = (resources: typeof after) => resources?.[logicalId]?.physicalId;
  const possible = Details.filter(({ Target }) => canReplace(type, Target));
  if (after !== undefined && getId(after) === getId(before.resources)) {
    const details = possible.filter(({ Target }) => !isDecidedByUpdate(type, Target));
    return { isCertain: false, details };
  }
  // The output of a stack that is not deployed yet can turn out to be the current value.
  const known = possible.filter(
    ({ Target }) => !hasPendingToken(JSON.stringify(properties[Target.Name ?? ''] ?? null)),
  );
  const always = known.filter(({ Target }) => Target.RequiresRecreation === 'Always');
  if (always.length > 0 && Replacement === 'True') return { isCertain: true, details: always };
  if (after === undefined) {
    // The handler has not run, or has been rolled back, but its rule for a replacement is known.
    const old = before.model.resources[logicalId]?.properties ?? {};
    const createOnly = getResourceDefinition(type).immutable?.(old, properties) ?? [];
    const causes = findReplacementCauses({ createOnly }, old, properties);
    const immutable = known.filter(
      ({ Evaluation, Target }) => Evaluation === 'Static' && causes.includes(`/${Target.Name}`),
    );
    if (immutable.length > 0) return { isCertain: true, details: immutable };
  }
  const isCertain = after !== undefined && known.length === possible.length;
  return { isCertain, details: possible };
}

/** Pairs removed resources with the new ones that they were probably renamed to, closest first. */
function matchSuccessors(
  removed: readonly ResourceModel[],
  added: readonly ResourceModel[],
  mayReplace: (old: ResourceModel, next: ResourceModel) => boolean,
): ReadonlyMap<ResourceModel, ResourceModel> {
  const pairs = removed.flatMap((old) =>
    added
      .filter(({ type }) => (findStoreKind(type) ?? type) === (findStoreKind(old.type) ?? old.type))
      .filter((next) => mayReplace(old, next))
      .map((next) => {
        const names = Object.keys({ ...old.properties, ...next.properties });
        const changed = names.filter(
          (name) => !jsonEquals(old.properties[name], next.properties[name]),
        );
        return {
          old,
          next,
          distance: old.type === next.type ? changed.length : Number.MAX_SAFE_INTEGER,
        };
      }),
  );
  const successors = new Map<ResourceModel, ResourceModel>();
  const taken = new Set<ResourceModel>();
  for (const { old, next } of pairs.toSorted((a, b) => a.distance - b.distance)) {
    if (successors.has(old) || taken.has(next)) continue;
    successors.set(old, next);
    taken.add(next);
  }
  return successors;
}

/** The new template's policy applies. Unsupported snapshots are skipped (CloudFormation rule A6). */
function getReplacePolicy({ type, updateReplacePolicy: policy = 'Delete' }: ResourceModel): string {
  return policy === 'Snapshot' && !SNAPSHOT_TYPES.has(type) ? 'Delete' : policy;
}

function describePolicy(attribute: string, policy: string): string {
  if (policy === 'Retain')
    return `${attribute} Retain keeps the old resource and its data outside the stack.`;
  return policy === 'Snapshot'
    ? `${attribute} Snapshot saves a final snapshot of the old resource, which is not restored automatically.`
    : `With ${attribute} Delete, the old resource and its data are lost.`;
}
