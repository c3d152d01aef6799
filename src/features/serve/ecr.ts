import { createHash } from 'node:crypto';
import type { Account } from '../../aws/account/index.ts';
import { findResource, listResourcesOfType } from '../../aws/resources/index.ts';
import { filterObjects, getMember, type JsonObject } from '../../base/common/index.ts';
import { readEnvironment } from './account-view.ts';
import type { LiveAccount } from './live-account.ts';
import { ApiError, getPage, type ServiceHandlers } from './protocol/index.ts';

const REPOSITORY = 'AWS::ECR::Repository';
/** The tag of a CDK image asset ends with the hash of its source. */
const ASSET_TAG = /[\da-f]{64}$/;

/**
 * There is no registry to push to. CDK image assets are reported as published, so that the CDK CLI
 * goes on to deploy the stack.
 */
export function createEcrHandlers(live: LiveAccount): ServiceHandlers {
  return {
    DescribeRepositories: ({ repositoryNames: names, nextToken: token, maxResults }, request) =>
      readEnvironment(live, request, (account) => {
        const { accountId } = live.getEnvironment(request);
        const selected = Array.isArray(names)
          ? names.map(String)
          : listResourcesOfType(account.other, REPOSITORY).map(([name]) => name);
        const { items, nextToken = null } = getPage(selected, {
          token,
          size: Number(maxResults ?? 100),
          errorCode: 'InvalidParameterException',
        });
        return {
          repositories: items.map((name) => describeRepository(account, accountId, name)),
          nextToken,
        };
      }),
    DescribeImages: ({ repositoryName: name, imageIds }, request) =>
      readEnvironment(live, request, (account) => {
        const { accountId } = live.getEnvironment(request);
        const repository = describeRepository(account, accountId, String(name));
        return { imageDetails: filterObjects(imageIds).map((id) => describeImage(repository, id)) };
      }),
    GetRepositoryPolicy: ({ repositoryName: name }, request) =>
      readEnvironment(live, request, (account) => {
        const { accountId } = live.getEnvironment(request);
        const repository = describeRepository(account, accountId, String(name));
        const policy = findResource(account.other, REPOSITORY, String(name))?.[
          'RepositoryPolicyText'
        ];
        if (policy === undefined) {
          const message = `Repository policy does not exist for the repository with name '${name}' in the registry with id '${accountId}'`;
          throw new ApiError('RepositoryPolicyNotFoundException', message);
        }
        const policyText = typeof policy === 'string' ? policy : JSON.stringify(policy);
        return { ...repository, policyText };
      }),
  };
}

function describeRepository({ other }: Account, registryId: string, name: string): JsonObject {
  const properties = findResource(other, REPOSITORY, name);
  if (properties === undefined) {
    const message = `The repository with name '${name}' does not exist in the registry with id '${registryId}'`;
    throw new ApiError('RepositoryNotFoundException', message);
  }
  return {
    registryId,
    repositoryName: name,
    repositoryArn: properties['Arn'] ?? null,
    repositoryUri: properties['RepositoryUri'] ?? null,
    imageTagMutability: properties['ImageTagMutability'] ?? 'MUTABLE',
    imageScanningConfiguration: {
      scanOnPush: getMember(properties['ImageScanningConfiguration'], 'ScanOnPush') === true,
    },
  };
}

function describeImage(repository: JsonObject, id: JsonObject): JsonObject {
  const { imageTag: tag = null, imageDigest: digest = null } = id;
  if (typeof tag === 'string' && ASSET_TAG.test(tag)) {
    const imageDigest = `sha256:${createHash('sha256').update(tag).digest('hex')}`;
    return { ...repository, imageTags: [tag], imageDigest };
  }
  throw new ApiError(
    'ImageNotFoundException',
    `The image with imageId {imageDigest:'${digest}', imageTag:'${tag}'} does not exist within the repository with name '${repository['repositoryName']}' in the registry with id '${repository['registryId']}'`,
  );
}
