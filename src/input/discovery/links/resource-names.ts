import { getAtPath, type JsonObject, type JsonValue, toArray } from '../../../base/common/index.ts';
import type { Evaluator } from './evaluate.ts';
import type { Pattern } from './patterns.ts';

/** The physical name of a resource. */
export interface ResourceName {
  readonly relation: 'creates' | 'extends' | 'uses';
  readonly noun: 'task family' | 'cluster' | 'log group' | 'role';
  readonly pattern: Pattern;
}

type WrittenName = readonly [ResourceName['relation'], ResourceName['noun'], JsonValue | undefined];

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
        ...toArray(properties['ContainerDefinitions']).map(
          (one): WrittenName => [
            'uses',
            'log group',
            getAtPath(one, ['LogConfiguration', 'Options', 'awslogs-group']),
          ],
        ),
      ];
    case 'AWS::ECS::Cluster':
      return [['creates', 'cluster', properties['ClusterName']]];
    case 'AWS::Logs::LogGroup':
      return [['creates', 'log group', properties['LogGroupName']]];
    case 'AWS::IAM::Role':
      return [['creates', 'role', properties['RoleName']]];
    case 'AWS::IAM::RolePolicy':
      return [['extends', 'role', properties['RoleName']]];
    case 'AWS::IAM::Policy':
    case 'AWS::IAM::ManagedPolicy':
      return toArray(properties['Roles']).map((role) => ['extends', 'role', role]);
    default:
      return [];
  }
}
