// Says which failures are conflicts, and with which stacks.

import { type FailureDetail, findDeep, toEnvironmentKey } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { StackOutcome } from '../outcomes/stack-outcome.ts';

/** The failures in which something else has a name, a number, a range or an export. */
const CONFLICT_KINDS: ReadonlySet<string> = new Set([
  'apprunner-name-conflict',
  'cidr-conflict',
  'discovery-name-in-use',
  'domain-taken',
  'duplicate-resource',
  'export-delete-blocked',
  'export-taken',
  'export-update-blocked',
  'gateway-already-attached',
  'linked-role-exists',
  'name-conflict',
  'private-dns-conflict',
  'target-group-shared',
]);
const FORWARDER = /::Listener(Rule)?$/;

/** Gives each conflict the other stacks that it involves. */
export function addRivalStacks({ findings, world, plan }: StackOutcome): readonly Finding[] {
  return findings.map((finding) => {
    const detail = finding.cause?.detail;
    if (plan === undefined || !detail || !CONFLICT_KINDS.has(detail.kind)) return finding;
    const all = Object.values(world.engine.stacks).filter(
      ({ place }) => toEnvironmentKey(place) === toEnvironmentKey(plan.target.place),
    );
    const own = all.findLast(({ stackName }) => stackName === finding.stackName);
    const models = [own?.model, plan.compiled.model];
    const type =
      own?.resources[finding.logicalId ?? '']?.type ??
      models.map((one) => one?.resources[finding.logicalId ?? '']?.type).find(Boolean);
    const others = all.filter((one) => one !== own && one.deletedAtMs === null);
    return { ...finding, rivals: listRivals(detail, type, others) };
  });
}

/** Most messages name only the value, so its holder is a resource of the same type. */
function listRivals(
  { kind, values = {} }: FailureDetail,
  type: string | undefined,
  others: readonly Stack[],
): readonly string[] {
  const { importers, owner, stackId } = values;
  if (importers ?? owner) return (importers ?? owner ?? '').split(', ');
  const texts = Object.values(values);
  const listResources = ({ resources }: Stack) =>
    Object.values(resources).filter((one) =>
      kind === 'target-group-shared' ? FORWARDER.test(one.type) : one.type === type,
    );
  const holders = others.filter((stack) =>
    stackId
      ? stack.stackId === stackId
      : listResources(stack).some(
          ({ model }) =>
            findDeep(model, (one): one is string => texts.includes(String(one))).length > 0,
        ),
  );
  const found = stackId || holders[0] ? holders : others.filter((one) => listResources(one)[0]);
  return found.map(({ stackName }) => stackName);
}
