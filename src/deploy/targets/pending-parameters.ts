import {
  type Environment,
  getMember,
  isObject,
  toEnvironmentKey,
} from '../../base/common/index.ts';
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
function listCreatedParameters({ body }: Template): readonly string[] {
  const { Resources: resources } = body;
  return Object.values(isObject(resources) ? resources : {}).flatMap((resource) => {
    if (getMember(resource, 'Type') !== 'AWS::SSM::Parameter') return [];
    const name = getMember(getMember(resource, 'Properties'), 'Name');
    const isCertain = getMember(resource, 'Condition') === undefined;
    return typeof name === 'string' && isCertain ? [name] : [];
  });
}
