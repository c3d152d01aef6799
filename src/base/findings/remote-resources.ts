import type { JsonValue, SourceSpan } from '../common/index.ts';
import { type FixCandidate, type RawFinding, toFindingTarget } from './finding.ts';

/**
 * Rules name a resource of another stack `<stack>/<logical ID>`. This turns such a location into
 * `locatedIn`, and drops the fix candidates that change or refer to such a resource.
 *
 * @param source - The location of the finding's own resource. A finding stays there if its own
 * template can correct it, because a fix applies to the template of the location.
 */
export function resolveRemoteResources(
  finding: RawFinding,
  source: SourceSpan | undefined,
): RawFinding {
  const { where, logicalId } = finding;
  const remedies = finding.remedies?.filter(isLocal);
  const local = remedies === undefined ? finding : { ...finding, remedies };
  const [locatedIn, id] = String(where?.path[1]).split('/');
  const isRemote =
    where?.path[0] === 'Resources' && logicalId !== null && where.path[1] !== logicalId;
  if (!isRemote || locatedIn === undefined || id === undefined) return local;
  return remedies?.length
    ? { ...local, ...toFindingTarget(source, ['Resources', logicalId]) }
    : { ...local, locatedIn, where: { ...where, path: where.path.with(1, id) } };
}

function isLocal({ edits }: FixCandidate): boolean {
  return !edits.some(
    ({ path, value }) => String(path[1]).includes('/') || hasRemoteReference(value),
  );
}

function hasRemoteReference(value: JsonValue): boolean {
  return /("Ref":"|"Fn::GetAtt":\[")[\w-]+\//.test(JSON.stringify(value));
}
