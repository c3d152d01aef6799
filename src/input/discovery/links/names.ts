// Links a stack with the one that creates a resource which it only names.

import { getAtPath, type JsonObject, type JsonValue, toArray } from '../../../base/common/index.ts';
import { findEnvironmentWord, rankEnvironment } from '../path-words.ts';
import type { Evaluator } from './evaluate.ts';
import type { Pattern } from './patterns.ts';
import type { ResourceName, StackInterface } from './stack-interface.ts';

type WrittenName = readonly [ResourceName['relation'], ResourceName['noun'], JsonValue | undefined];

/** An ARN with a literal account can be that of another one. */
const OWN_ARN = /^arn:[^:]*:(?:ecs|iam):[^:]*:[^:\d]+:.*\//;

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

/** Finds, for each name that the consumer uses, the only stack of its environment that defines it. */
export function linkNames(
  consumer: StackInterface,
  stacks: readonly StackInterface[],
  resolve: (pattern: Pattern) => Pattern,
): readonly { readonly provider: StackInterface; readonly noun: string }[] {
  return consumer.names
    .filter(({ relation }) => relation === 'uses')
    .flatMap(({ noun, pattern }) => {
      const name = resolve(pattern).replace(OWN_ARN, '');
      const has = ({ names }: StackInterface, relation: ResourceName['relation']) =>
        names.some(
          (one) => one.relation === relation && one.noun === noun && resolve(one.pattern) === name,
        );
      const [provider, other] = stacks
        .filter((one) => has(one, 'creates') || (one !== consumer && has(one, 'extends')))
        .filter((one) => mayShareEnvironment(one, consumer));
      if (!name || !provider || other || !has(provider, 'creates') || provider.parsed.isUnused)
        return [];
      // Templates that claim the same name are alternatives.
      const listClaims = ({ claims }: StackInterface) =>
        claims.flatMap((one) =>
          one.isName && one.pattern ? `${one.what} ${resolve(one.pattern)}` : [],
        );
      const taken = listClaims(consumer);
      return listClaims(provider).some((claim) => taken.includes(claim)) ? [] : { provider, noun };
    });
}

function mayShareEnvironment(...stacks: readonly StackInterface[]): boolean {
  const words = stacks.flatMap(({ parsed }) => findEnvironmentWord(parsed.stack.template) ?? []);
  return new Set(words.map(rankEnvironment)).size <= 1;
}
