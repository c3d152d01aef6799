import type { Environment, TaskDefinitionArn } from '../../base/common/index.ts';
import { inspect } from '../../base/store/index.ts';
import { createVariableReader, type VariableReader } from '../../input/images/index.ts';
import { findDeployedActor, type World } from '../world/index.ts';

const SOURCE_TYPES = /^AWS::(ECS::TaskDefinition|SSM::Parameter|SecretsManager::Secret)$/;

/** Lists the resources of an environment's stacks that can set a variable of a container. */
export function listDeployedSources(world: World, { accountId, region }: Environment) {
  return inspect(() =>
    Object.values(world.engine.stacks)
      .filter(({ place }) => place.accountId === accountId && place.region === region)
      .flatMap(({ resources, model }) =>
        Object.values(resources)
          .filter(({ type, status }) => SOURCE_TYPES.test(type) && status !== 'DELETE_COMPLETE')
          .map(({ logicalId, type, physicalId, properties }) => {
            const declared = model.resources[logicalId]?.properties;
            return { logicalId, type, physicalId, properties, declared };
          }),
      ),
  );
}

/** Reads the variables of a task definition that a stack has registered, as they are now. */
export function createDeployedReader(world: World, arn: TaskDefinitionArn): VariableReader {
  return (container, variable) => {
    const [, , , region = '', accountId = ''] = arn.split(':');
    const env = { accountId, region };
    const sources = listDeployedSources(world, env);
    const definition = sources.find(({ physicalId }) => physicalId === arn);
    if (definition === undefined) return undefined;
    return createVariableReader(definition, sources, ({ type, physicalId }) => {
      const kind = type === 'AWS::SSM::Parameter' ? 'parameter' : 'secret';
      return findDeployedActor(world, env, { kind, names: [physicalId ?? ''] }) !== undefined;
    })(container, variable);
  };
}
