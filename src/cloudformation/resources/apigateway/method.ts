import { toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure, getMember, type JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { readString, rejectIf } from '../generic/rules.ts';

const URI_HINT =
  'For a Lambda function, use arn:aws:apigateway:<region>:lambda:path/2015-03-31/functions/<function ARN>/invocations.';

const INVALID_INTEGRATION_URI = defineFailure(
  'invalid-integration-uri',
  'AWS ARN for integration must contain path or action',
  { path: ['Integration'], hint: URI_HINT },
);

/**
 * Source: API Gateway API, PutIntegration: uri, integrationHttpMethod; messages observed on AWS.
 */
function validateMethod(method: JsonObject): readonly RuleViolation[] {
  const { Integration, AuthorizationType: authorization, AuthorizerId: authorizer } = method;
  const type = readString(Integration, 'Type') ?? 'MOCK';
  const uri = readString(Integration, 'Uri') ?? '';
  return [
    ...rejectIf(
      /^(CUSTOM|COGNITO_USER_POOLS)$/.test(toKnownString(authorization) ?? '') &&
        authorizer === undefined,
      'Invalid authorizer ID specified. Setting the authorization type to CUSTOM or COGNITO_USER_POOLS requires a valid authorizer',
      ['AuthorizerId'],
      'Set AuthorizerId to the Ref of an AWS::ApiGateway::Authorizer.',
    ),
    ...rejectIf(
      type.startsWith('AWS') && /^arn:(?![^:]*:apigateway:[^:]*:[^:]*:(path|action)\/)/.test(uri),
      INVALID_INTEGRATION_URI.create(),
      ['Integration', 'Uri'],
      URI_HINT,
    ),
    ...rejectIf(
      type !== 'MOCK' && getMember(Integration, 'IntegrationHttpMethod') === undefined,
      'Enumeration value for HttpMethod must be non-empty',
      ['Integration', 'IntegrationHttpMethod'],
      'Add IntegrationHttpMethod. Use POST for Lambda functions.',
    ),
  ];
}

export const apigatewayMethod: ResourceDefinition = {
  type: 'AWS::ApiGateway::Method',
  requestRules: [validateMethod],
  failures: [INVALID_INTEGRATION_URI],
};
