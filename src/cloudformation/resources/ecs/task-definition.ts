import type { Ecs } from '../../../aws/ecs/index.ts';
import type { JsonObject, Path, RandomState } from '../../../base/common/index.ts';
import type { HandlerRequest, ResourceProvider } from '../../schemas/index.ts';
import { hasPropertyChange, notFound, notUpdatable } from '../generic/errors.ts';
import { generatePhysicalName } from '../generic/physical-name.ts';
import { restoreUnknownValues } from '../generic/unknown-values.ts';
import { catchEcsException } from './exceptions.ts';
import { toEcsRequest } from './property-names.ts';
import { syncEcsTags } from './tags.ts';

const TYPE = 'AWS::ECS::TaskDefinition';

/** Any change other than tags needs a new revision (CloudFormation rule I5). */
export function createTaskDefinitionProvider(ecs: Ecs, random: RandomState): ResourceProvider {
  return {
    typeName: TYPE,
    create: (request) =>
      catchEcsException('Create TaskDefinition', () => {
        const { desired, unknownPaths = [], clientRequestToken: clientToken } = request;
        const existing = ecs.describeTaskDefinition(ecs.findByClientToken(clientToken) ?? '');
        const input = desired['Family'];
        const name = () =>
          typeof input === 'string' ? input : generatePhysicalName(request, random, 255);
        const { family, arn } =
          existing ??
          ecs.registerTaskDefinition({
            ...toEcsRequest(fillUnknownProperties(desired, unknownPaths)),
            family: name(),
            clientToken,
          });
        return { status: 'SUCCESS', model: toModel(desired, family, arn) };
      }),
    read(request) {
      const arn = getArn(request);
      const definition = ecs.describeTaskDefinition(arn);
      if (definition?.status !== 'ACTIVE') return notFound(TYPE, arn);
      return { status: 'SUCCESS', model: toModel(request.previous ?? {}, definition.family, arn) };
    },
    update(request) {
      const { desired, previous = {} } = request;
      const arn = getArn(request);
      const definition = ecs.describeTaskDefinition(arn);
      if (definition?.status !== 'ACTIVE') return notFound(TYPE, arn);
      const others = Object.keys(desired).filter((name) => name !== 'Tags');
      if (hasPropertyChange(others, desired, previous)) return notUpdatable(TYPE, arn);
      return catchEcsException('Update TaskDefinition', () => {
        syncEcsTags(ecs, arn, desired);
        return { status: 'SUCCESS', model: toModel(desired, definition.family, arn) };
      });
    },
    delete(request) {
      const arn = getArn(request);
      if (ecs.describeTaskDefinition(arn)?.status !== 'ACTIVE') return notFound(TYPE, arn);
      ecs.deregisterTaskDefinition(arn);
      return { status: 'SUCCESS' };
    },
    list: () => ecs.listTaskDefinitions().map(({ arn }) => arn),
  };
}

/** An unknown value for one of these properties must not be rejected as missing. */
const CONDITIONALLY_REQUIRED = new Set([
  'Cpu',
  'Image',
  'Name',
  'Memory',
  'MemoryReservation',
  'NetworkMode',
  'ExecutionRoleArn',
  'Options',
  'awslogs-group',
  'awslogs-stream-prefix',
]);

function fillUnknownProperties(desired: JsonObject, unknownPaths: readonly Path[]): JsonObject {
  const needed = unknownPaths.filter((path) => CONDITIONALLY_REQUIRED.has(String(path.at(-1))));
  return restoreUnknownValues(desired, needed);
}

function toModel(properties: JsonObject, family: string, arn: string): JsonObject {
  return { ...properties, Family: family, TaskDefinitionArn: arn };
}

function getArn({ previous }: HandlerRequest): string {
  return String(previous?.['TaskDefinitionArn'] ?? '');
}
