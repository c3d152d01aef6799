// Finds the placeholders for parameters, imports and outputs that reach the containers of a task.

import type { ContainerDefinition, WorkloadSpec } from '../../aws/task-runtime/index.ts';
import {
  describeOrigin,
  isObject,
  type JsonValue,
  type Origin,
  type Path,
} from '../../base/common/index.ts';
import { type StackModels, type TracedInput, traceValue } from '../../input/language/index.ts';
import type { ContainerTask, UnavailableDependency } from '../containers/index.ts';
import { listAllStacks, type World } from '../world/index.ts';

/** A variable or a command in a template. */
interface Setting {
  readonly path: Path;
  /** The index of its container. */
  readonly index: number;
  readonly variable?: string;
}

const VARIABLE_LISTS = ['Environment', 'RuntimeEnvironmentVariables'];
const COMMANDS = ['Command', 'EntryPoint', 'StartCommand'];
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
  { spec, local }: Pick<ContainerTask, 'spec' | 'local'>,
): readonly UnavailableDependency[] {
  const real = listServerParameters(world);
  return traceSettings(world, spec).flatMap(({ container, variable, inputs }) =>
    variable && local?.[container.name]?.testVariables.includes(variable)
      ? []
      : inputs.filter(isInventedInput).flatMap(({ origin, stackName }) => {
          if (origin === undefined || (origin.input === 'parameter' && real.includes(origin.name)))
            return [];
          const { model } =
            listAllStacks([world]).findLast((one) => one.stackName === stackName) ?? {};
          const isRealValue =
            origin.input === 'parameter' && model?.parameters[origin.name]?.isClosed;
          return {
            ...toDependency(container, origin, variable),
            ...(isRealValue && { isRealValue }),
          };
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

interface TracedSetting {
  readonly container: ContainerDefinition;
  /** Undefined for a command. */
  readonly variable: string | undefined;
  readonly inputs: readonly TracedInput[];
}

/** Lists the variables and commands of a task, with the inputs of the templates that they contain. */
export function traceSettings(world: World, spec: WorkloadSpec): readonly TracedSetting[] {
  const stacks = listAllStacks([world]).filter(({ deletedAtMs }) => deletedAtMs === null);
  const models: StackModels = new Map(stacks.map(({ stackName, model }) => [stackName, model]));
  return stacks.flatMap(({ stackName, model, resources }) =>
    Object.values(resources)
      .filter(({ type, physicalId }) => describesContainers(type, physicalId, spec))
      .flatMap(({ logicalId }) =>
        listSettings(model.resources[logicalId]?.properties ?? {}, [
          'Resources',
          logicalId,
          'Properties',
        ]),
      )
      .flatMap(({ path, index, variable }) => {
        const container = spec.containers[index];
        if (container === undefined) return [];
        // A condition only selects among values that the template states.
        const inputs = traceValue(models, stackName, path).filter(
          ({ isCondition }) => !isCondition,
        );
        return { container, variable, inputs };
      }),
  );
}

/** An Express or App Runner service describes its own container. */
function describesContainers(type: string, id: string | null, spec: WorkloadSpec): boolean {
  return (
    id !== null &&
    (id === spec.taskDefinition || (id === spec.owner && type !== 'AWS::ECS::Service'))
  );
}

function listSettings(value: JsonValue, path: Path, index = 0): readonly Setting[] {
  const member = String(path.at(-1));
  if (COMMANDS.includes(member)) return [{ path, index }];
  if (isObject(value))
    return Object.entries(value).flatMap(([key, item]) =>
      listSettings(item, [...path, key], index),
    );
  if (!Array.isArray(value)) return [];
  return value.flatMap((item, position) => {
    const at = [...path, position];
    if (VARIABLE_LISTS.includes(member) && isObject(item))
      return { path: [...at, 'Value'], index, variable: String(item['Name']) };
    return listSettings(item, at, member === 'ContainerDefinitions' ? position : index);
  });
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
