// Reads a project without the templates that no command deploys.

import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { escapeRegExp } from '../../../../base/common/index.ts';
import { isBaseNote } from '../../../../deploy/pipeline/new-findings.ts';
import {
  isListedDependency,
  type LinkedTarget,
} from '../../../../deploy/planning/parameter-sources.ts';
import { readFootprint } from '../../../../deploy/planning/stack-footprint.ts';
import { findCommandWithout, isAttachingType } from '../../../../input/discovery/index.ts';
import { viewTemplate } from '../../../../input/language/index.ts';
import { type FindingResult, isNewFault } from '../../../../output/result/index.ts';
import { listNames } from '../../../stacks/index.ts';
import { type GroupContext, omitStack } from './attached-faults.ts';
import { type GroupRun, isInterrupted, listOwnFindings } from './guessed-links.ts';
import {
  listAllConflicts,
  listConflicts,
  listErrors,
  passes,
  rerun,
  type Stacks,
  toWarning,
} from './reading-runs.ts';

const OMISSIONS_MAX = 3;
/** The attachments that can take away what a service has without them. */
const RESTRICTION = /::(NetworkAclEntry|SecurityGroupEgress|Subnet\w+Association)"|"Effect":"Deny"/;

/** Leaves out each stack that may not be deployed, and then all of them. */
export async function tryOmissions(
  first: GroupRun,
  context: GroupContext,
): Promise<GroupRun | undefined> {
  const count = listAllConflicts(first).length;
  const hasFault = !passes(first) || listOldFaults(first).length > 0;
  if (!hasFault || context.hasFacts) return undefined;
  const restricts = (stack: LinkedTarget): boolean =>
    stack.isAttached === true && RESTRICTION.test(JSON.stringify(stack.template.body));
  const doubted = first.stacks.filter(
    (one) => (count > 0 || restricts(one)) && mayBeUndeployed(one, first, context),
  );
  const selections = [
    ...doubted.slice(0, OMISSIONS_MAX).map((one) => [one]),
    ...(doubted.length > 1 ? [doubted] : []),
  ];
  for (const omitted of selections) {
    const run = await rerun(first, omitted.reduce(omitStack, first.stacks), context);
    if (isInterrupted(run.outcomes)) return run;
    const isFreed = omitted.some(restricts) && hasFewerFaults(run, first);
    if (!isFreed && (listConflicts(run).length > 0 || listAllConflicts(run).length >= count))
      continue;
    const conflicts = isFreed && passes(run) ? listErrors(first) : listConflicts(first);
    const paths = listPaths(omitted, context);
    const condition = `If ${paths.join(' or ')} is deployed as a stack of its own`;
    const hint =
      'No command deploys it, so it was left out. If it is deployed, resolve the conflict first.';
    return {
      ...run,
      undeployed: listNames(omitted),
      warnings: conflicts.map((one) => toWarning(one, first.stacks, condition, hint)),
      choices: [
        ...run.choices,
        ...paths.map(
          (subject) =>
            ({
              kind: 'template',
              subject,
              chosen: null,
              reason: 'no command deploys it, and it conflicts with another stack',
            }) as const,
        ),
      ],
    };
  }
  return undefined;
}

/** Warns if a change passes only because of an attachment that no command deploys. */
export async function warnOfNeededStacks(
  stacks: Stacks,
  run: GroupRun,
  context: GroupContext,
): Promise<GroupRun> {
  if (context.hasFacts || isInterrupted(run.outcomes) || !passes(run)) return run;
  const edited = listEditedServices(stacks, context);
  const doubted = stacks.filter(
    (one) =>
      one.isAttached &&
      !context.isChanged(one) &&
      viewTemplate(one.template)
        .listResources()
        .some(({ type }) => isAttachingType(type) && edited.includes(type.split('::')[1])) &&
      mayBeUndeployed(one, { ...run, stacks }, context),
  );
  const warnings: FindingResult[] = [];
  for (const stack of doubted.slice(0, OMISSIONS_MAX)) {
    const other = await rerun(run, omitStack(stacks, stack), context);
    if (isInterrupted(other.outcomes)) return other;
    // The base is deployed, so it shows that the stack is too.
    if (addsOldFault(other, run)) continue;
    const condition = `If ${listPaths([stack], context).join()} is not deployed`;
    const hint = `No command deploys it. If it is deployed, add ${stack.stackName} under "stacks" in overcast-cfn.yml.`;
    const known = listNewFaults(run).map(identify);
    // Further findings follow from the first.
    const first = listNewFaults(other).find((one) => !known.includes(identify(one)));
    if (first) warnings.push(toWarning(first, stacks, condition, hint));
  }
  return warnings.length > 0 ? { ...run, warnings: [...(run.warnings ?? []), ...warnings] } : run;
}

/** Lists the AWS services of the resources that the change edits or removes. */
function listEditedServices(
  stacks: Stacks,
  { before = [], isChanged }: GroupContext,
): readonly (string | undefined)[] {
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

function listPaths(stacks: Stacks, { project }: GroupContext): readonly string[] {
  return project.stacks.flatMap(({ name, template }) =>
    listNames(stacks).includes(name) ? template : [],
  );
}

/** Identifies the errors that the base has. */
function listOldFaults({ outcomes }: GroupRun): readonly string[] {
  return outcomes
    .flatMap(({ result }) => result.diagnosis)
    .filter((one) => isBaseNote(one) || (one.severity === 'error' && one.introduced === false))
    .map(identify);
}

function listNewFaults({ outcomes }: GroupRun): readonly FindingResult[] {
  return outcomes.flatMap(({ result }) => result.diagnosis).filter(isNewFault);
}

function identify({ code, logicalId }: FindingResult): string {
  return `${code} ${logicalId}`;
}

/** Such a fault could hide what the change breaks. */
function addsOldFault(run: GroupRun, first: GroupRun): boolean {
  const known = listOldFaults(first);
  return listOldFaults(run).some((one) => !known.includes(one));
}

function hasFewerFaults(run: GroupRun, first: GroupRun): boolean {
  return (
    !addsOldFault(run, first) &&
    (listOldFaults(run).length < listOldFaults(first).length || (passes(run) && !passes(first)))
  );
}

/** In a project without commands, every template is taken as deployed, unless it is meant to be nested. */
function mayBeUndeployed(
  stack: LinkedTarget,
  run: GroupRun,
  { project, files, before, stated, isChanged }: GroupContext,
): boolean {
  const own = project.stacks.find(({ name }) => name === stack.stackName);
  const others = run.stacks.filter((one) => one !== stack);
  const conflicts = listConflicts(run);
  const isNeeded = others.some(
    (one) => isListedDependency(one, stack) && (one.isAttached || !stack.isAttached),
  );
  const hasOtherError = listOwnFindings(run, stack).some(
    (one) => listErrors(run).includes(one) && !conflicts.includes(one),
  );
  if (!own || isNeeded || hasOtherError || stated.includes(own.template)) return false;
  if (
    others.some((one) =>
      readFootprint(one, () => undefined).nested.some(({ text }) => text === stack.template.text),
    )
  )
    return true;
  if (stack.isAttached && !isChanged(stack)) return true;
  if (before === undefined) return false;
  const url = new RegExp(
    `#.*TemplateURL.*[\\s/'"]${escapeRegExp(posix.basename(own.template))}\\b`,
  );
  const changed = project.stacks.filter(({ name }) =>
    listNames(others.filter(isChanged)).includes(name),
  );
  return (
    !isChanged(stack) &&
    (others.some(({ template }) => url.test(template.text)) ||
      changed.some((user) => findCommandWithout(files, user, own, changed)))
  );
}
