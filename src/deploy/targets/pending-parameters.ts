import { type Environment, getMember, toEnvironmentKey } from '../../base/common/index.ts';
import { viewTemplate } from '../../input/language/index.ts';
import type { Template } from '../../input/template/index.ts';

/** Adds to each stack the SSM parameters that it or a later one creates. */
export function addPendingParameters<Stack extends { template: Template; place: Environment }>(
  stacks: readonly Stack[],
): readonly Stack[] {
  const created = stacks.map(({ template, place }) => ({
    place,
    names: listCreatedParameters(template),
  }));
  return stacks.map((stack, index) => {
    const later = created
      .slice(index)
      .filter(({ place }) => toEnvironmentKey(place) === toEnvironmentKey(stack.place));
    const pendingParameters = later.flatMap(({ names }) => names);
    return pendingParameters.length === 0 ? stack : { ...stack, pendingParameters };
  });
}

/** Lists the unconditional SSM parameters that have literal names. */
function listCreatedParameters(template: Template): readonly string[] {
  return viewTemplate(template)
    .listResources()
    .flatMap(({ type, declaration }) => {
      if (type !== 'AWS::SSM::Parameter') return [];
      const name = getMember(declaration['Properties'], 'Name');
      const isCertain = declaration['Condition'] === undefined;
      return typeof name === 'string' && isCertain ? [name] : [];
    });
}
