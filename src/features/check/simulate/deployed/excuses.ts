// The one policy for what is guessed about a group: an error that rests on a spare stack or on an open
// order is a warning. Each further run follows from a finding or a handover, and names its condition.

import { isDeepStrictEqual } from 'node:util';
import { excuseFinding } from '../../../../base/findings/index.ts';
import { isBaseNote } from '../../../../deploy/pipeline/new-findings.ts';
import { findRootName } from '../../../../deploy/planning/placeholder-survey.ts';
import { compareFindings } from '../../../../deploy/variants/variants.ts';
import { isAttachingType } from '../../../../input/discovery/index.ts';
import { viewTemplate } from '../../../../input/language/index.ts';
import { type FindingResult, isNewError, isNewFault } from '../../../../output/result/index.ts';
import { listNames } from '../../../stacks/index.ts';
import type { GroupDeployer } from '../update/run-group.ts';
import { isolateAttachedFaults, omitStack } from './attached-faults.ts';
import type { DeployedGroup } from './deployed-group.ts';
import {
  findTemplate,
  type GroupContext,
  type GroupRun,
  isInterrupted,
  listErrors,
  listFindings,
  listOwnFindings,
  listParties,
  type Stacks,
} from './group-run.ts';
import { runWithGuesses } from './guessed-links.ts';
import { isSameFinding } from './rerun-group.ts';
import { applyOrder } from './stack-order.ts';

/** The attachments that can take away what a service has without them. */
const RESTRICTION = /::(NetworkAclEntry|SecurityGroupEgress|Subnet\w+Association)"|"Effect":"Deny"/;

interface Context extends DeployedGroup, GroupContext {
  /** Runs the group without some stacks. */
  runWithout(omitted: readonly string[], order?: DeployedGroup['order']): Promise<GroupRun>;
}

export async function runWithExcuses(
  group: DeployedGroup,
  given: GroupDeployer,
): Promise<GroupRun> {
  const { spare, project } = group;
  const isExcused = (error: FindingResult): boolean =>
    listParties(error, group.stacks).some((name) => spare.includes(name));
  const deploy: GroupDeployer = (stacks) => given(stacks, isExcused);
  // It has the results of all stacks, before `isolateAttachedFaults` omits some.
  let first: GroupRun | undefined;
  const context: Context = {
    ...group,
    deploy,
    async runWithout(omitted, order = group.order) {
      const all = applyOrder(group.stacks, order);
      const stacks = all.filter((one) => omitted.includes(one.stackName)).reduce(omitStack, all);
      const run = await runWithGuesses(stacks, context, project, first);
      first ??= run;
      return { ...(await isolateAttachedFaults(run, context)), undeployed: omitted };
    },
  };
  let run = await context.runWithout([]);
  for (const step of [excuseConflicts, excuseRestrictions, warnOfOrder, warnOfNeededStacks])
    if (!isInterrupted(run.outcomes)) run = await step(run, context);
  return run;
}

/** Leaves out the spare stacks of each conflict, which also shows what the conflict has hidden. */
async function excuseConflicts(first: GroupRun, context: Context): Promise<GroupRun> {
  const isConflict = (one: FindingResult): boolean => listParties(one, first.stacks).length > 0;
  const others = listNewErrors(first).filter((one) => !isConflict(one));
  const failing = others.map(({ stackName }) => findRootName(stackName, first.stacks));
  const listOmitted = (run: GroupRun): readonly string[] => {
    const parties = listFindings(run).flatMap((one) => listParties(one, run.stacks));
    return context.spare.filter((name) => parties.includes(name) && !failing.includes(name));
  };
  let run = first;
  for (let next = listOmitted(run); next.length > 0; next = listOmitted(run)) {
    const omitted = run.undeployed ?? [];
    if (next.every((name) => omitted.includes(name))) break;
    run = await context.runWithout([...omitted, ...next]);
    if (isInterrupted(run.outcomes)) return run;
  }
  const { went } = compareFindings(listErrors(first), listErrors(run), isSameFinding);
  const isGone = (one: FindingResult): boolean => went.includes(one);
  const excused = went.filter(isConflict);
  if (excused.length === 0 || others.some(isGone) || addsOldFault(run, first)) return first;
  return describeOmission(run, first, excused.filter(isNewError), context);
}

/** A restriction fails a service without a conflict, so only a run without it shows its part. */
async function excuseRestrictions(first: GroupRun, context: Context): Promise<GroupRun> {
  const old = listOldFaults(first);
  const errors = listNewErrors(first);
  const names = listNames(
    listSpare(first, context).filter(
      (stack) =>
        stack.isAttached &&
        RESTRICTION.test(JSON.stringify(stack.template.body)) &&
        !listOwnFindings(first, stack).some(isNewError),
    ),
  );
  const selections = [...names.map((name) => [name]), ...(names.length > 1 ? [names] : [])];
  for (const omitted of old.length + errors.length > 0 ? selections : []) {
    const run = await context.runWithout([...(first.undeployed ?? []), ...omitted]);
    if (isInterrupted(run.outcomes)) return run;
    const passes = listNewErrors(run).length === 0;
    const isFreed = listOldFaults(run).length < old.length || (passes && errors.length > 0);
    if (isFreed && !addsOldFault(run, first))
      return describeOmission(run, first, passes ? errors : [], context);
  }
  return first;
}

function describeOmission(
  run: GroupRun,
  first: GroupRun,
  excused: readonly FindingResult[],
  context: Context,
): GroupRun {
  const omitted = context.stacks.filter(({ stackName }) => run.undeployed?.includes(stackName));
  const paths = omitted.map((one) => findTemplate(context, one));
  const condition = `If ${paths.join(' or ')} is deployed as a stack of its own`;
  const hint = `No file deploys it, so it was left out. If it is deployed, resolve the conflict first. ${formatEntries(listNames(omitted))}`;
  const reason = 'no command deploys it, and it conflicts with another stack';
  return {
    ...run,
    warnings: [
      ...(first.warnings ?? []),
      ...excused.map((one) => toWarning(one, context, condition, hint)),
    ],
    choices: [
      ...run.choices,
      ...paths.map((subject) => ({ kind: 'template', subject, chosen: null, reason }) as const),
    ],
  };
}

/** Shows what the handovers do in the opposite order, so that the warning has AWS's error. */
async function warnOfOrder(run: GroupRun, context: Context): Promise<GroupRun> {
  const open = context.order.filter(({ doubt }) => doubt !== undefined);
  if (open.length === 0 || listNewErrors(run).length > 0) return run;
  const opposite = await context.runWithout(run.undeployed ?? [], [
    ...context.order.filter((one) => !open.includes(one)),
    ...open.map(({ first, second }) => ({ first: second, second: first })),
  ]);
  if (isInterrupted(opposite.outcomes)) return opposite;
  const warnings = listNewErrors(opposite).flatMap((error) => {
    const [name, ...rivals] = listParties(error, context.stacks);
    const own = open.filter(({ second }) => second === name);
    const named = own.filter(({ first }) => rivals.includes(first));
    const givers = (named[0] ? named : own).map(({ first }) => first);
    if (own[0] === undefined) return [];
    const condition = `If ${name} is deployed before ${givers.join(' or ')}`;
    const hint = `${own[0].doubt}. Deploy ${givers.join(' and ')} first. ${formatEntries([name ?? ''], `dependsOn: [${givers.join(', ')}]`)}`;
    return toWarning(error, context, condition, hint);
  });
  return { ...run, warnings: [...(run.warnings ?? []), ...warnings] };
}

/** Warns if a change passes only because of a spare attachment. */
async function warnOfNeededStacks(run: GroupRun, context: Context): Promise<GroupRun> {
  const edited = listNewErrors(run).length === 0 ? listEditedServices(context) : [];
  const doubted = listSpare(run, context).filter(
    (one) =>
      one.isAttached &&
      !context.isChanged(one) &&
      viewTemplate(one.template)
        .listResources()
        .some(({ type }) => isAttachingType(type) && edited.includes(type.split('::')[1])),
  );
  const listFaults = (one: GroupRun) => listFindings(one).filter(isNewFault);
  const warnings = [...(run.warnings ?? [])];
  for (const stack of doubted) {
    const other = await context.runWithout([...(run.undeployed ?? []), stack.stackName]);
    if (isInterrupted(other.outcomes)) return other;
    // Further findings follow from the first.
    const [fault] = compareFindings(listFaults(run), listFaults(other), isSameFinding).came;
    if (fault === undefined || addsOldFault(other, run)) continue;
    const condition = `If ${findTemplate(context, stack)} is not deployed`;
    const hint = `No file deploys it. ${formatEntries([stack.stackName])}`;
    warnings.push(toWarning(fault, context, condition, hint));
  }
  return { ...run, warnings };
}

/** Lists the AWS services of the resources that the change edits or removes. */
function listEditedServices({
  stacks,
  before = [],
  isChanged,
}: Context): readonly (string | undefined)[] {
  const listResources = (all: Stacks, name: string) =>
    all
      .filter((one) => one.stackName === name)
      .flatMap((one) => viewTemplate(one.template).listResources());
  return listNames(stacks.filter(isChanged)).flatMap((name) => {
    const kept = listResources(stacks, name);
    return listResources(before, name)
      .filter((old) => !kept.some((one) => isDeepStrictEqual(one.declaration, old.declaration)))
      .map(({ type }) => type.split('::')[1]);
  });
}

function listSpare({ undeployed = [] }: GroupRun, { stacks, spare }: Context): Stacks {
  return stacks.filter(
    ({ stackName }) => spare.includes(stackName) && !undeployed.includes(stackName),
  );
}

function listNewErrors(run: GroupRun): readonly FindingResult[] {
  return listFindings(run).filter(isNewError);
}

/** Lists the errors that the base has. */
function listOldFaults(run: GroupRun): readonly FindingResult[] {
  return listFindings(run).filter(
    (one) => isBaseNote(one) || (one.severity === 'error' && one.introduced === false),
  );
}

/** The base is deployed, so such a fault shows that an omitted stack is too. It could also hide a new one. */
function addsOldFault(run: GroupRun, first: GroupRun): boolean {
  return compareFindings(listOldFaults(first), listOldFaults(run), isSameFinding).came.length > 0;
}

function formatEntries(names: readonly string[], keys = ''): string {
  const entries = names.map((name) => `${name}: {${keys && ` ${keys} `}}`).join(', ');
  return `To state ${keys ? 'that' : 'that it is deployed'}, add to overcast-cfn.yml:  stacks: { ${entries} }`;
}

function toWarning(
  { severity, stackName, logicalId, title, where, evidence }: FindingResult,
  { stacks }: Context,
  condition: string,
  hint: string,
): FindingResult {
  const stack = findRootName(stackName, stacks) ?? stackName;
  const restated = { code: 'MAY-BE-REJECTED', title: `${condition}: ${title}`, hint };
  return excuseFinding(
    { ...restated, severity, stackName: stack, logicalId, where, evidence },
    'condition',
  );
}
