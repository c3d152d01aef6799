import { toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { randomLowercase } from '../generic/random-values.ts';
import { ANY_ARN } from '../generic/references.ts';
import { rejectIf } from '../generic/rules.ts';

const LOG_ROLE_UNTRUSTED = defineFailure(
  'log-role-untrusted',
  'The role ARN does not have required permissions configured. Please grant trust permission for API Gateway and add the required role policy.',
  {
    variants: /^The role ARN does not have required permissions configured/,
    path: ['CloudWatchRoleArn'],
    hint: "Add apigateway.amazonaws.com as a Service principal in the role's AssumeRolePolicyDocument, and attach AmazonAPIGatewayPushToCloudWatchLogs.",
  },
);

/** Source: API Gateway API, CreateResource: pathPart; message observed on AWS. */
function validatePathPart({ PathPart }: JsonObject): readonly RuleViolation[] {
  return rejectIf(
    toKnownString(PathPart)?.includes('/') === true,
    "Resource's path part only allow a-zA-Z0-9._-: or a valid greedy path variable and curly braces at the beginning and the end.",
    ['PathPart'],
    'Create one AWS::ApiGateway::Resource per path segment, with the previous one as its ParentId.',
  );
}

export const apigatewayDefinitions: readonly ResourceDefinition[] = [
  { type: 'AWS::ApiGateway::*', generateId: (random) => randomLowercase(random, 6) },
  {
    type: 'AWS::ApiGateway::Account',
    references: { CloudWatchRoleArn: ANY_ARN },
    serviceRole: {
      paths: ['CloudWatchRoleArn'],
      service: 'apigateway',
      failure: () => LOG_ROLE_UNTRUSTED.create(),
    },
    failures: [LOG_ROLE_UNTRUSTED],
  },
  { type: 'AWS::ApiGateway::ApiKey', generateId: (random) => randomLowercase(random, 10) },
  { type: 'AWS::ApiGateway::Resource', requestRules: [validatePathPart] },
  { type: 'AWS::ApiGateway::RestApi', generateId: (random) => randomLowercase(random, 10) },
  { type: 'AWS::ApiGateway::Stage', references: { 'AccessLogSetting.DestinationArn': ANY_ARN } },
];
