import { getAtPath, type JsonObject, type JsonValue } from '../../base/common/index.ts';
import {
  type Finding,
  type FindingCode,
  getPolicy,
  hasTrait,
  identifyProblem,
} from '../../base/findings/index.ts';
import { listReferencedNames } from '../../input/language/index.ts';
import type { TemplateEdit } from '../../input/template/index.ts';

interface Trial {
  /** The findings that the change is meant to fix. */
  readonly fixed: readonly Finding[];
  readonly before: readonly Finding[];
  readonly after: readonly Finding[];
  /** Those of `after` that are new. */
  readonly came: readonly Finding[];
  /** The changed template. */
  readonly body: JsonObject;
  /** The logical IDs of the resources whose properties change. */
  readonly changed: readonly string[];
}

/** Returns an error of the fixed stack, or a warning that shows the fix to be incomplete or harmful. */
export function findRemainingProblem(trial: Trial): Finding | undefined {
  const { fixed, before, after, came, body, changed } = trial;
  const scope = listNeighbors(body, [...changed, ...fixed.flatMap((one) => one.logicalId ?? [])]);
  // A stack that failed has no warnings about its connections, so they cannot be compared.
  const wasStable = before.every(({ severity }) => severity !== 'error');
  const isRemaining = (warning: Finding): boolean => {
    const { code, logicalId } = warning;
    if (fixed.some((one) => identifyProblem(one) === identifyProblem(warning))) return true;
    const isNew = came.includes(warning);
    if (!scope.has(logicalId ?? '')) return false;
    if (fixed.some((one) => one.code === code)) return isNew;
    if (fixed.some((one) => areRelated(one.code, code))) return true;
    const isCaused =
      changed.includes(logicalId ?? '') && (hasTrait(code, 'loses-data') || wasStable);
    return isNew && isCaused && hasTrait(code, 'side-effect');
  };
  return (
    after.find(({ severity }) => severity === 'error') ??
    after.find((finding) => finding.severity === 'warning' && isRemaining(finding))
  );
}

function areRelated(a: FindingCode, b: FindingCode): boolean {
  const [own = [], other = []] = [a, b].map((code) => getPolicy({ code }).symptomOf);
  return own.some((mistake) => other.includes(mistake));
}

/** Adds the services that use the resources, with their task definitions and target groups. */
function listNeighbors(body: JsonObject, ids: readonly string[]): ReadonlySet<string> {
  const getType = (id: string) => String(getAtPath(body, ['Resources', id, 'Type']));
  const neighbors = Object.entries(getAtPath(body, ['Resources']) ?? {})
    .filter(([id]) => getType(id) === 'AWS::ECS::Service')
    .map(([id, service]) => [id, ...listReferencedNames(service as JsonValue)])
    .map((names) => names.filter((id) => getType(id) !== 'AWS::ECS::Cluster'))
    .filter((names) => names.some((id) => ids.includes(id)));
  return new Set([...ids, ...neighbors.flat()]);
}

/** Changes that AWS accepts, but whose effect on the application a simulation cannot show. */
const RISKY_EDITS: readonly (readonly [
  path: RegExp,
  isRisky: (value: JsonValue, old: JsonValue | undefined) => boolean,
  caveat: string,
])[] = [
  [/\/Privileged$/, (value) => value === false, 'the container may need its privileges'],
  [
    /\/EFSVolumeConfiguration\/RootDirectory$/,
    (value) => value === '/',
    'the container then mounts a different directory',
  ],
  [
    /\/(Properties|ContainerDefinitions\/\d+)\/Memory$/,
    (value, old) => toMebibytes(value) < toMebibytes(old),
    'the application may need more memory than the lower limit',
  ],
];

/** @param getValue - Returns the current value at a path, if it is known */
export function describeRiskyEdit(
  edits: readonly TemplateEdit[],
  getValue: (path: TemplateEdit['path']) => JsonValue | undefined,
): string | undefined {
  return RISKY_EDITS.find(([pattern, isRisky]) =>
    edits.some(({ path, value }) => pattern.test(path.join('/')) && isRisky(value, getValue(path))),
  )?.[2];
}

/** Returns NaN for an intrinsic function. */
function toMebibytes(size: JsonValue | undefined): number {
  return Number.parseFloat(String(size)) * (/gb/i.test(String(size)) ? 1024 : 1);
}
