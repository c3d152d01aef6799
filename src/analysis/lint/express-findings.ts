import {
  ECS_DAEMON,
  ECS_DAEMON_DEFINITION,
  EXPRESS_SERVICE,
  type Path,
  type SourceSpan,
} from '../../base/common/index.ts';
import type { FixCandidate, RawFinding } from '../../base/findings/index.ts';
import {
  toDaemonPropertyPath,
  toExpressPropertyPath,
} from '../../cloudformation/resources/index.ts';
import type { LintModel } from './rule.ts';

/**
 * Moves the location and fixes of a finding about the parts of an Express service or a daemon to
 * its own properties. Drops the fixes that need a setting that it does not have.
 */
export function restateExpressFinding(
  finding: RawFinding,
  { resources }: LintModel,
  locate?: (path: Path) => SourceSpan,
): RawFinding {
  const getType = ([section, id, member]: Path) =>
    (section === 'Resources' && member === 'Properties' && resources[`${id}`]?.type) || '';
  const isRestated = (path: Path) =>
    [EXPRESS_SERVICE, ECS_DAEMON, ECS_DAEMON_DEFINITION].includes(getType(path));
  const mapPath = (path: Path): Path | undefined => {
    if (!isRestated(path)) return path;
    const property =
      getType(path) === EXPRESS_SERVICE
        ? toExpressPropertyPath(path.slice(3))
        : toDaemonPropertyPath(getType(path), path.slice(3));
    return property && [...path.slice(0, 3), ...property];
  };
  const mapFix = (fix: FixCandidate): FixCandidate | [] => {
    if (!fix.edits.some(({ path }) => isRestated(path))) return fix;
    const edits = fix.edits.flatMap(({ path, value }) => {
      const mapped = mapPath(path);
      return mapped === undefined ? [] : { path: mapped, value };
    });
    if (edits.length < fix.edits.length) return [];
    const byPath = new Map(edits.map((edit) => [JSON.stringify(edit), edit]));
    return { ...fix, edits: [...byPath.values()] };
  };
  const { where, remedies } = finding;
  const restated = { ...finding, ...(remedies && { remedies: remedies.flatMap(mapFix) }) };
  if (!where || finding.locatedIn !== undefined || !isRestated(where.path)) return restated;
  const fallback = getType(where.path) === EXPRESS_SERVICE ? ['PrimaryContainer'] : [];
  const path = mapPath(where.path) ?? [...where.path.slice(0, 3), ...fallback];
  return { ...restated, where: { ...(locate?.(path) ?? where), path } };
}
