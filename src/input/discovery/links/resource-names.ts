import { getAtPath, type JsonObject, type JsonValue, toArray } from '../../../base/common/index.ts';
import { listParents } from './attachments.ts';
import type { Evaluator } from './evaluate.ts';
import type { Pattern } from './patterns.ts';

/** The physical name of a resource. */
export interface ResourceName {
  readonly relation: 'creates' | 'extends' | 'uses';
  readonly noun:
    | 'task family'
    | 'cluster'
    | 'log group'
    | 'role'
    | 'repository'
    | 'secret'
    | 'stack';
  readonly pattern: Pattern;
}

type WrittenName = readonly [ResourceName['relation'], ResourceName['noun'], JsonValue | undefined];

/** What the attachments of each AWS service can refer to by name. */
const NAMED_PARENTS: ReadonlyMap<string | undefined, ResourceName['noun']> = new Map([
  ['IAM', 'role'],
  ['ECS', 'cluster'],
]);

export function listResourceNames(
  type: string,
  properties: JsonObject,
  toName: Evaluator['toName'],
): readonly ResourceName[] {
  return listWrittenNames(type, properties).flatMap(([relation, noun, value]) => {
    const pattern = value === undefined ? undefined : toName(value);
    return pattern ? { relation, noun, pattern } : [];
  });
}

function listWrittenNames(type: string, properties: JsonObject): readonly WrittenName[] {
  switch (type) {
    case 'AWS::ECS::Service':
      return [
        ['uses', 'task family', properties['TaskDefinition']],
        // Any stack can add instances or capacity providers to a cluster.
        [
          'uses',
          'cluster',
          properties['LaunchType'] === 'FARGATE' ? properties['Cluster'] : undefined,
        ],
      ];
    case 'AWS::ECS::TaskDefinition':
      return [
        ['creates', 'task family', properties['Family']],
        ['uses', 'role', properties['ExecutionRoleArn']],
        ['uses', 'role', properties['TaskRoleArn']],
        ...toArray(properties['ContainerDefinitions']).flatMap(listContainerNames),
      ];
    case 'AWS::ECS::Cluster':
      return [['creates', 'cluster', properties['ClusterName']]];
    case 'AWS::Logs::LogGroup':
      return [['creates', 'log group', properties['LogGroupName']]];
    case 'AWS::IAM::Role':
      return [['creates', 'role', properties['RoleName']]];
    case 'AWS::ECR::Repository':
      return [['creates', 'repository', properties['RepositoryName']]];
    case 'AWS::SecretsManager::Secret':
      return [['creates', 'secret', properties['Name']]];
    default: {
      const noun = NAMED_PARENTS.get(type.split('::')[1]);
      return noun ? listParents(type, properties).map((one) => ['extends', noun, one]) : [];
    }
  }
}

function listContainerNames(container: JsonValue): readonly WrittenName[] {
  return [
    ['uses', 'log group', getAtPath(container, ['LogConfiguration', 'Options', 'awslogs-group'])],
    ['uses', 'repository', getAtPath(container, ['Image'])],
    ...toArray(getAtPath(container, ['Secrets'])).map(
      (one): WrittenName => ['uses', 'secret', getAtPath(one, ['ValueFrom'])],
    ),
  ];
}
