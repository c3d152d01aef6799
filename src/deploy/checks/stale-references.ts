// Finds what a skipped stack still names after another stack of the command has deleted it.

import { escapeRegExp, isContainerServiceType } from '../../base/common/index.ts';
import { type Finding, toFindingTarget } from '../../base/findings/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import { toStackFinding } from '../outcomes/findings.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';

interface DeletedResource {
  readonly stackName: string;
  readonly logicalId: string;
  /** Matches the part of its physical ID that its ARN, its URL and its address have too. */
  readonly name: RegExp;
}

export function addStaleReferences(done: readonly StackOutcome[]): readonly StackOutcome[] {
  if (!done.some(({ plan }) => plan?.isSkipped)) return done;
  const deleted = done.flatMap(listDeleted);
  return done.map((outcome) => {
    const { plan, unchanged, world, findings } = outcome;
    if (!plan?.isSkipped || unchanged === undefined) return outcome;
    const stacks = listStackTree(world.engine, unchanged);
    const step = `"cdk deploy" skips stack ${unchanged.stackName}, because its template is unchanged. Deploy in steps: first add the new resource beside the old one and switch this stack to it, and then remove the old one. Or run "cdk deploy --force ${plan.target.artifact?.id ?? unchanged.stackName}" right after the other stack.`;
    const broken = findings.filter(({ stopsTasks }) => stopsTasks);
    const explained = findings.map((one) => (broken.includes(one) ? { ...one, hint: step } : one));
    const stale = broken[0] ? [] : deleted.flatMap((one) => describeUse(stacks, one, step) ?? []);
    return { ...outcome, findings: [...explained, ...stale] };
  });
}

function listDeleted({ ended, world }: StackOutcome): readonly DeletedResource[] {
  if (ended === undefined) return [];
  const live = Object.values(world.engine.stacks)
    .filter(({ deletedAtMs }) => deletedAtMs === null)
    .flatMap(({ resources }) => Object.values(resources))
    .map(({ physicalId }) => physicalId);
  return [ended.result, ...ended.nested].flatMap(({ stackName, events }) =>
    events
      .filter(
        ({ status, physicalId }) => status === 'DELETE_COMPLETE' && !live.includes(physicalId),
      )
      .flatMap(({ logicalId, physicalId }) => {
        const own = escapeRegExp(
          physicalId.startsWith('https:') ? physicalId.replace(/.*\//, '') : physicalId,
        );
        const name = new RegExp(`(?<![\\w-])${own}(?![\\w-])`, 'i');
        return own === '' ? [] : { stackName, logicalId, name };
      }),
  );
}

/** Prefers the use by a task, which is the one that breaks the service. */
function describeUse(
  stacks: readonly Stack[],
  deleted: DeletedResource,
  hint: string,
): Finding | undefined {
  const all = stacks.flatMap((stack) =>
    Object.values(stack.resources).map((resource) => ({ ...resource, stack })),
  );
  const users = all.filter(({ properties }) => deleted.name.test(JSON.stringify(properties)));
  const task = users.find(
    ({ type }) => type === 'AWS::ECS::TaskDefinition' || isContainerServiceType(type),
  );
  const user = task ?? users[0];
  if (user === undefined) return undefined;
  const { stack, logicalId } = user;
  const services = all.filter(({ type }) => isContainerServiceType(type));
  const isIdle = services.every(({ properties }) => Number(properties['DesiredCount']) === 0);
  return toStackFinding(stack, {
    code: 'TASK-LACKS',
    severity: 'warning',
    ...toFindingTarget(stack.model.resources[logicalId]?.source, ['Resources', logicalId]),
    key: `${deleted.stackName}/${deleted.logicalId}`,
    title: `${logicalId} still names ${deleted.logicalId} of stack ${deleted.stackName}, which the update deletes`,
    evidence: [],
    hint,
    ...(services[0] && { stopsTasks: 'running' }),
    ...(services[0] && isIdle && { hasNoTasks: true }),
  });
}
