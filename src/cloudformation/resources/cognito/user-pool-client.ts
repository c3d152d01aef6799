import { listEntries, toKnownString } from '../../../aws/resources/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { randomLowercase } from '../generic/random-values.ts';
import { isTrueValue, rejectIf } from '../generic/rules.ts';

/** Source: Cognito API, CreateUserPoolClient; messages observed on AWS. */
function validateUserPoolClient(client: JsonObject): readonly RuleViolation[] {
  const missing = ['AllowedOAuthFlows', 'AllowedOAuthScopes'].find((name) => !client[name]);
  const redirects = ['CallbackURLs', 'LogoutURLs'].flatMap((name) =>
    listEntries(client[name]).map(([index, url]) => ({
      url: toKnownString(url) ?? '',
      path: [name, index],
    })),
  );
  return [
    ...rejectIf(
      isTrueValue(client['AllowedOAuthFlowsUserPoolClient']) && missing !== undefined,
      'AllowedOAuthFlows and AllowedOAuthScopes are required if user pool client is allowed to use OAuth flows.',
      [missing ?? 'AllowedOAuthFlows'],
      `Add ${missing}, or remove AllowedOAuthFlowsUserPoolClient.`,
    ),
    ...redirects.flatMap(({ url, path }) =>
      rejectIf(
        /^http:\/\/(?!(localhost|127\.0\.0\.1|\[::1\])([:/]|$))/i.test(url),
        `${url} cannot use the HTTP protocol.`,
        path,
        'Use an https:// URL. Only localhost may use http://.',
      ),
    ),
  ];
}

export const cognitoUserPoolClient: ResourceDefinition = {
  type: 'AWS::Cognito::UserPoolClient',
  generateId: (random) => randomLowercase(random, 26),
  attributes: ({ random }) => ({ ClientSecret: randomLowercase(random, 51) }),
  requestRules: [validateUserPoolClient],
};
