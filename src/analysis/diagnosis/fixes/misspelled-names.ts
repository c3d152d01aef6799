import {
  filterObjects,
  getAtPath,
  isMisspelling,
  listContainerDefinitions,
  type Path,
} from '../../../base/common/index.ts';
import type { PreconditionFailure } from '../../../base/events/index.ts';
import type { FixCandidate } from '../../../base/findings/index.ts';
import { createPropertyFix, type ServiceResources } from '../ecs/service-snapshot.ts';

/** Captures the name in an ARN, without the suffix of a secret or a log stream. */
const NAME_IN_ARN =
  /:(repository|parameter|secret|log-group)[:/]([\w./+=@#-]+?)(?:-\?{6}|-?\*)?(?=[:"]|$)/g;

/**
 * If a policy allows nearly the name that a task is denied, a grant would keep the typing mistake.
 * The corrected name then comes first.
 */
export function preferAllowedName(
  { grants = [] }: PreconditionFailure,
  { resources, definition }: ServiceResources,
  others: readonly FixCandidate[],
): readonly FixCandidate[] {
  const arn = grants[0]?.resource ?? '';
  const [, kind, name = ''] = [...arn.matchAll(NAME_IN_ARN)][0] ?? [];
  const exists = resources.some(({ physicalId }) =>
    [arn, name, `/${name}`].includes(`${physicalId}`),
  );
  const policies = JSON.stringify(resources.filter(({ type }) => type.startsWith('AWS::IAM::')));
  const [, , allowed] =
    [...policies.matchAll(NAME_IN_ARN)].find(
      ([, otherKind, other = '']) => otherKind === kind && isMisspelling(name, other),
    ) ?? [];
  if (exists || allowed === undefined || definition === undefined) return others;
  const caveat = `the task uses ${name} and a policy allows ${allowed}, and either can be the misspelled name`;
  const summary = `Change ${name} to ${allowed}`;
  const edits = listContainerDefinitions(definition).flatMap((container, index) => {
    const paths: readonly Path[] =
      kind === 'repository'
        ? [['Image']]
        : kind === 'log-group'
          ? [['LogConfiguration', 'Options', 'awslogs-group']]
          : filterObjects(container['Secrets']).map((_, at) => ['Secrets', at, 'ValueFrom']);
    const whole = new RegExp(`(?<=^|[:/])${RegExp.escape(name)}(?=$|[:@])`);
    return paths.flatMap((path) => {
      const old = String(getAtPath(container, path));
      const at = ['ContainerDefinitions', index, ...path];
      return whole.test(old)
        ? createPropertyFix(definition, at, old.replace(whole, allowed), summary).edits
        : [];
    });
  });
  return [...(edits.length > 0 ? [{ summary, edits }] : []), ...others].map((fix) => ({
    ...fix,
    caveat,
  }));
}
