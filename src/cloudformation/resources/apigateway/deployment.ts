import { findResource, toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure } from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition } from '../definition.ts';
import { findByProperty } from '../generic/rules.ts';

export const DEPLOYMENT_HINT = "Add the API's methods or routes to the deployment's DependsOn.";

const NO_METHODS = defineFailure(
  'dependency-not-ready',
  "The REST API doesn't contain any methods",
  { hint: DEPLOYMENT_HINT },
);

/**
 * A deployment needs at least one method. External APIs and APIs with a definition are assumed to
 * have one.
 * Source: API Gateway API, CreateDeployment; template reference, AWS::ApiGateway::Deployment.
 */
const checkApiHasMethods: Precondition = (deployment, store) => {
  const id = toKnownString(deployment['RestApiId']) ?? '';
  const api = findResource(store, 'AWS::ApiGateway::RestApi', id);
  const isDefined = ['Body', 'BodyS3Location', 'CloneFrom'].some((name) => api?.[name]);
  const method = findByProperty(store, 'AWS::ApiGateway::Method', 'RestApiId', id);
  if (api === undefined || isDefined || method !== undefined) return;
  return { ...NO_METHODS.create(), retry: true };
};

export const apigatewayDeployment: ResourceDefinition = {
  type: 'AWS::ApiGateway::Deployment',
  preconditions: [checkApiHasMethods],
  failures: [NO_METHODS],
};
