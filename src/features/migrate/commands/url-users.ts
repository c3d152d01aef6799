// Finds the users of a service's default URL in the other stacks of an assembly.

import { getAtPath, getMember, isObject, type JsonValue } from '../../../base/common/index.ts';
import { viewStack } from '../../../input/language/index.ts';
import { expandTarget, type StackTarget } from '../../internal/index.ts';
import { type SourceStack, toDistributions } from '../index.ts';

export function addImporters(
  source: SourceStack,
  own: StackTarget,
  assembly: readonly StackTarget[],
): SourceStack {
  const isUser = (value: JsonValue | undefined): boolean => {
    const output = getMember(value, 'Fn::GetStackOutput');
    const isOwn = getMember(output, 'StackName') === own.stackName;
    const name = isOwn ? getMember(output, 'OutputName') : getMember(value, 'Fn::ImportValue');
    if (typeof name === 'string') return source.urlExports.includes(name);
    return (isObject(value) || Array.isArray(value)) && Object.values(value).some(isUser);
  };
  const users = assembly
    .filter(({ stackName }) => stackName !== own.stackName)
    .flatMap((target) =>
      viewStack(expandTarget(target))
        .listResources('all')
        .filter(({ logicalId }) =>
          isUser(getAtPath(target.template.body, ['Resources', logicalId])),
        )
        .map((one) => ({ ...one, name: `${one.logicalId} of stack ${target.stackName}` })),
    );
  return {
    ...source,
    urlUsers: [...source.urlUsers, ...users.map(({ name, type }) => `${name} (${type})`)],
    distributions: [
      ...source.distributions,
      ...users.flatMap((one) => toDistributions(one.name, one)),
    ],
  };
}
