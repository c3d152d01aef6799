import { extractName } from '../../base/common/index.ts';
import type { AccessDecision, AccessDenial } from '../iam/index.ts';
import { type ActorLookup, type ActorSubject, formatActorAssumption } from './model.ts';

/** Turns a missing permission into an assumption if an actor may have granted it. */
export function applyActorGrants(
  decision: AccessDecision,
  findActor?: ActorLookup,
): AccessDecision {
  if (decision.allowed) return decision;
  const { denial } = decision;
  const actor = listSubjects(denial)
    .map((subject) => findActor?.(subject))
    .find((found) => found !== undefined);
  if (actor === undefined) return decision;
  const claim = `The policies for role ${denial.role.id} allow ${denial.action}`;
  return { allowed: true, assumed: formatActorAssumption(claim, actor) };
}

/** Lists what could be changed to allow the call. Adding a policy does not lift an explicit deny. */
function listSubjects({ by, action, resource, role }: AccessDenial): readonly ActorSubject[] {
  if (by !== 'lack' && by !== 'key-policy') return [];
  if (action === 'sts:AssumeRole') return [{ kind: 'trust-policy', names: [role.id] }];
  const onRole: ActorSubject[] = by === 'lack' ? [{ kind: 'role', names: [role.id] }] : [];
  const names = [resource, extractName(resource)];
  return action.startsWith('kms:') ? [...onRole, { kind: 'key', names }] : onRole;
}
