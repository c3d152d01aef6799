// Finds the placeholders for parameters, imports and outputs that reach the containers of a task.

import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import { describeOrigin, type Origin } from '../../../base/common/index.ts';
import { type StackModels, type TracedInput, traceValue } from '../../../input/language/index.ts';
import type { UnavailableDependency } from '../../containers/index.ts';
import { listAllStacks, type World } from '../../world/index.ts';
import type { TracedSetting } from './traced-settings.ts';

const SERVER_TYPE = /^AWS::(RDS|DocDB|ElastiCache)::/;
const SERVER_SETTINGS = [
  'MasterUsername',
  'MasterUserPassword',
  'DBName',
  'DatabaseName',
  'AuthToken',
];
const INPUTS: readonly Origin['input'][] = [
  'parameter',
  'export',
  'output',
  'ssm',
  'attribute',
  'token',
];

/** Lists them as possible causes of a failure, because a program can reject a made-up value. */
export function listInventedValues(
  world: World,
  settings: readonly TracedSetting[],
): readonly UnavailableDependency[] {
  const real = listServerParameters(world);
  return settings.flatMap(({ container, variable, inputs }) =>
    inputs.filter(isInventedInput).flatMap(({ origin, stackName }) => {
      if (origin === undefined || (origin.input === 'parameter' && real.includes(origin.name)))
        return [];
      const { model } = listAllStacks([world]).findLast((one) => one.stackName === stackName) ?? {};
      const isRealValue = origin.input === 'parameter' && model?.parameters[origin.name]?.isClosed;
      return { ...toDependency(container, origin, variable), ...(isRealValue && { isRealValue }) };
    }),
  );
}

/** Lists the invented parameters that are the real login or name of a local database or cache. */
function listServerParameters(world: World): readonly string[] {
  const stacks = listAllStacks([world]).filter(({ deletedAtMs }) => deletedAtMs === null);
  const models: StackModels = new Map(stacks.map(({ stackName, model }) => [stackName, model]));
  return stacks.flatMap(({ stackName, model }) =>
    Object.values(model.resources)
      .filter(({ type }) => SERVER_TYPE.test(type))
      .flatMap(({ logicalId, properties }) =>
        SERVER_SETTINGS.filter((name) => Object.hasOwn(properties, name)).flatMap((name) =>
          traceValue(models, stackName, ['Resources', logicalId, 'Properties', name]),
        ),
      )
      .filter((one) => isInventedInput(one) && !one.isCondition)
      .flatMap(({ origin }) => (origin?.input === 'parameter' ? origin.name : [])),
  );
}

export function isInventedInput({ origin }: TracedInput): boolean {
  return origin?.kind === 'invented' && INPUTS.includes(origin.input);
}

function toDependency(
  { name: container }: ContainerDefinition,
  { value, ...origin }: Origin,
  variable: string | undefined,
): UnavailableDependency {
  const isOption = origin.input === 'parameter' && !origin.name.startsWith('AWS::');
  return {
    container,
    name: `the real value of the ${describeOrigin(origin)}`,
    reason: `${variable ?? 'its command'} got a placeholder`,
    hint: isOption
      ? `Pass the real value with --parameter-overrides ${origin.name}=<value>.`
      : 'Include the stack that provides it, or pass its value.',
    placeholder: { kind: 'value', ...(variable && { variable }), ...(value && { value }) },
  };
}
