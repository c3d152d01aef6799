// The registry of a placeholder image is unknown, but a role that could pull from ECR suggests it.

import { createEcs } from '../../../aws/ecs/index.ts';
import {
  filterObjects,
  PLACEHOLDER_REGISTRY,
  toEnvironmentKey,
} from '../../../base/common/index.ts';
import type { PreconditionFailure } from '../../../base/events/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import { createEcsContext, type World } from '../../../runtime/world/index.ts';
import { findActiveService, type StackService } from '../../outcomes/stack-services.ts';
import { diagnoseStart } from './requirements.ts';

type Version = readonly [World, StackService];

const REPOSITORY_ARN = /:ecr:([^:"]*):([^:"]*):repository\/([^"]+)/g;

/** Reports a role that could pull from some repository before a change, and from none after it. */
export function findLostPull(before: Version, after: Version): readonly Finding[] {
  const denials = tryRepositories(after);
  const [denial] = denials;
  if (denial === undefined || denials.includes(undefined)) return [];
  if (!tryRepositories(before).includes(undefined)) return [];
  const text = `The role could pull images from Amazon ECR before this update. The image of container ${denial.container} is a placeholder, and needs that permission if it is in Amazon ECR`;
  return diagnoseStart(...after, [{ ...denial, text }]).map((one) => ({ ...one, evidence: [] }));
}

/** Returns the denial, if any, for each repository that a placeholder image could be in. */
function tryRepositories([world, service]: Version): readonly (PreconditionFailure | undefined)[] {
  const context = createEcsContext(world, toEnvironmentKey(service.stack.place));
  const { state, env, account } = context;
  const revision = findActiveService(world, service)?.deployments[0]?.revision;
  const definition = revision && state.taskDefinitions[revision.taskDefinition];
  const container = filterObjects(definition?.request['containerDefinitions']).find(({ image }) =>
    String(image).startsWith(`${PLACEHOLDER_REGISTRY}/`),
  );
  // Registry credentials are for other registries.
  if (!definition || !container || container['repositoryCredentials']) return [];
  const toImage = ([, region = '*', owner = '*', name = '*']: readonly string[]): string =>
    `${owner.includes('*') ? env.accountId : owner}.dkr.ecr.${region.includes('*') ? env.region : region}.amazonaws.com/${name.replace(/[*?]/g, 'x')}`;
  const name = String(container['name']);
  const named = JSON.stringify(account.other.resources).matchAll(REPOSITORY_ARN);
  return [...new Set([[], ...named].map(toImage))].map((image) => {
    const request = { ...definition.request, containerDefinitions: [{ name, image }] };
    const taskDefinitions = { [definition.arn]: { ...definition, request } };
    return createEcs({ ...context, state: { ...state, taskDefinitions } })
      .checkPreconditions(service.arn)
      .find((failure) => failure.kind === 'permission' && failure.container === name);
  });
}
