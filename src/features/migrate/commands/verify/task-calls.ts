import {
  type ApiCall,
  listLoggingCalls,
  listPullCalls,
  listSecretCalls,
} from '../../../../aws/iam/index.ts';
import { filterObjects, getAtPath } from '../../../../base/common/index.ts';
import type { Migration } from '../../index.ts';

/** Returns undefined for an image outside a private ECR repository. */
export function parseEcrImage({ service }: Migration) {
  const [, accountId = '', region = '', repository] =
    /^(\d{12})\.dkr\.ecr\.([\w-]+)\.[^/]+\/([^:@]+)/.exec(service.container.image) ?? [];
  return repository === undefined ? undefined : { accountId, region, repository };
}

/** Lists the calls that ECS makes with the execution role to start a task. */
export function listStartCalls(migration: Migration): readonly ApiCall[] {
  const { account: accountId, region, names, containerDefinition } = migration;
  const image = parseEcrImage(migration);
  const prefix = getAtPath(containerDefinition, [
    'logConfiguration',
    'options',
    'awslogs-stream-prefix',
  ]);
  const stream = `${prefix}/${containerDefinition['name']}/${'0'.repeat(32)}`;
  return [
    ...(image ? listPullCalls(image, image.repository) : []),
    ...listLoggingCalls({ accountId, region }, { name: names.logGroup, isMade: false }, stream),
    ...filterObjects(containerDefinition['secrets']).flatMap(({ valueFrom }) =>
      listSecretCalls({ accountId, region }, String(valueFrom)),
    ),
  ];
}
