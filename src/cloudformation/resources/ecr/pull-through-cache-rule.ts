import { toKnownString } from '../../../aws/resources/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { rejectIf } from '../generic/rules.ts';

/** Registries that require credentials, even for public images. */
const AUTHENTICATED_REGISTRIES =
  /^(registry-1\.docker\.io|ghcr\.io|registry\.gitlab\.com|cgr\.dev|.+\.azurecr\.io)$/;

/**
 * Only the first message was observed on AWS.
 * @see https://docs.aws.amazon.com/AmazonECR/latest/userguide/pull-through-cache-creating-rule.html
 */
function validateCacheCredentials(properties: JsonObject): readonly RuleViolation[] {
  const { UpstreamRegistryUrl: upstream, CredentialArn: login } = properties;
  const secret = toKnownString(login);
  return [
    ...rejectIf(
      login === undefined && AUTHENTICATED_REGISTRIES.test(toKnownString(upstream) ?? ''),
      'The specified upstream registry requires authentication. Specify a valid Secrets Manager ARN.',
      ['UpstreamRegistryUrl'],
      'Set CredentialArn to a secret named ecr-pullthroughcache/<name> that contains username and accessToken.',
    ),
    ...rejectIf(
      secret !== undefined && !secret.includes(':secret:ecr-pullthroughcache/'),
      `The secret ${secret} is not valid for a pull through cache rule: its name must begin with ecr-pullthroughcache/`,
      ['CredentialArn'],
      'Give the secret a Name that begins with ecr-pullthroughcache/.',
    ),
  ];
}

export const ecrPullThroughCacheRule: ResourceDefinition = {
  type: 'AWS::ECR::PullThroughCacheRule',
  requestRules: [validateCacheCredentials],
};
