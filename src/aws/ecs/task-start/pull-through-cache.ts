import type { Environment } from '../../../base/common/index.ts';
import { listPullThroughCalls } from '../../iam/index.ts';
import { findResource, listResourcesOfType } from '../../resources/index.ts';
import {
  createMissingFailure,
  type StartStep,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';
import { checkTaskEgress } from './network.ts';
import { checkExecutionRole } from './permissions.ts';

export interface EcrImage {
  readonly registry: Environment;
  readonly repository: string; // docker-hub/library/nginx
  readonly at: TaskStartFailure['at']; // the `Image` property
}

const DOCKER_HUB = 'registry-1.docker.io';

/**
 * On the first pull, ECR imports the image with the caller's permissions. A failure is
 * reported only as "not found". AWS documents that the caller also needs internet access, but stacks
 * without it deploy, so that rule is disputed.
 *
 * @see https://docs.aws.amazon.com/AmazonECR/latest/userguide/pull-through-cache-iam.html
 * @see https://docs.aws.amazon.com/AmazonECR/latest/userguide/vpc-endpoints.html
 * @see https://github.com/aws/containers-roadmap/issues/1160
 */
export function checkPullThroughCache(
  task: TaskStartContext,
  { registry, repository, at }: EcrImage,
  pull: StartStep,
): readonly TaskStartFailure[] {
  const { other } = task.account;
  const isLocal = registry.accountId === task.env.accountId && registry.region === task.env.region;
  const rules = listResourcesOfType(other, 'AWS::ECR::PullThroughCacheRule').map(
    ([, rule]) => rule,
  );
  // A rule of the account has already supplied images, so its facts name the repository that lacks one.
  const rule = rules.find(({ EcrRepositoryPrefix: prefix, UncachedRepository: only }) =>
    only === undefined ? repository.startsWith(`${prefix}/`) : only === repository,
  );
  if (!isLocal || rule === undefined) return [];
  const exists =
    rule['RepositoryExists'] === true ||
    findResource(other, 'AWS::ECR::Repository', repository) !== undefined;
  const calls = listPullThroughCalls(registry, repository, exists);
  const upstream = String(rule['UpstreamRegistryUrl'] ?? 'its upstream registry');
  const name = repository.slice(`${rule['EcrRepositoryPrefix']}/`.length);
  const hasNamespace = rule['UpstreamRepositoryPrefix'] !== undefined || name.includes('/');
  if (upstream === DOCKER_HUB && !hasNamespace) {
    return [
      createMissingFailure(pull, {
        at,
        reason: pull.formatReason(''),
        text: `The ECR pull through cache cannot find ${name} on Docker Hub`,
        hint: `Docker official images need the library/ prefix. Change the image to …/${repository.replace(name, `library/${name}`)}.`,
      }),
    ];
  }
  const firstPull: StartStep = {
    ...pull,
    purpose: `${pull.purpose} from ${upstream} for the first time`,
  };
  const needsInternet =
    task.appliesDisputedRules && !('UncachedRepository' in rule) && !upstream.includes('.dkr.ecr.');
  return [
    ...(assumeRegistryPolicy(task) ? [] : checkExecutionRole(task, calls, firstPull)),
    ...(needsInternet ? checkTaskEgress(task, 'internet', firstPull) : []),
  ].slice(0, 1);
}

/** A registry policy may grant permissions that the role lacks. */
function assumeRegistryPolicy({ account, assume }: TaskStartContext): boolean {
  const exists = listResourcesOfType(account.other, 'AWS::ECR::RegistryPolicy').length > 0;
  if (exists)
    assume(
      'The ECR registry policy grants the permissions that the execution role needs',
      'permissions',
    );
  return exists;
}
