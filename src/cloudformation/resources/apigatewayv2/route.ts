import { toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition, RuleViolation } from '../definition.ts';
import { findReferenced, rejectIf, uniqueBy } from '../generic/rules.ts';

const INVALID_ROUTE_KEY = defineFailure(
  'invalid-route-key',
  'The provided route key is not formatted properly for HTTP protocol. Format should be "[HTTP METHOD] /[RESOURCE PATH]" or "$default"',
  {
    variants: /^The provided route key is not formatted properly for HTTP/,
    path: ['RouteKey'],
    hint: 'Put the method before the path, as in GET /orders. Use ANY for all methods.',
  },
);

/** Source: the message is quoted in ministryofjustice/laa-maat-court-data-api, commit 9e3abd2. */
const DUPLICATE_ROUTE_KEY = defineFailure(
  'duplicate-resource',
  'Route with key {key} already exists for this API',
  {
    variants: /^Route with key (?<key>.+) already exists for this API/,
    path: ['RouteKey'],
    hint: 'An API has one route per key. If you changed the logical ID of the route, change it back: CloudFormation creates the new route before it deletes the old one.',
  },
);

/**
 * The route key of an HTTP API is a method and a path. WebSocket route keys are free-form.
 * Source: API Gateway developer guide, "Create routes for HTTP APIs"; message observed on AWS.
 */
const checkRouteKey: Precondition = ({ ApiId: id, RouteKey }, store) => {
  const api = findReferenced(store, 'AWS::ApiGatewayV2::Api', id);
  const key = toKnownString(RouteKey) ?? '$default';
  const isRoute = /^(\$default|(GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS|ANY) \/.*)$/.test(key);
  if (api?.['ProtocolType'] !== 'HTTP' || isRoute) return undefined;
  return INVALID_ROUTE_KEY.create();
};

/** Source: API Gateway V2 API, CreateRoute: target; message observed on AWS. */
function validateRouteTarget({ Target }: JsonObject): readonly RuleViolation[] {
  const target = toKnownString(Target);
  return rejectIf(
    target !== undefined && !target.startsWith('integrations/'),
    'Unexpected or malformed target in route. Correct format should be integrations/<integration_id>.',
    ['Target'],
    "Use !Sub to prefix the integration's Ref with integrations/.",
  );
}

export const apigatewayv2Route: ResourceDefinition = {
  type: 'AWS::ApiGatewayV2::Route',
  requestRules: [validateRouteTarget],
  preconditions: [checkRouteKey],
  unique: {
    ...uniqueBy('region', 'ApiId', 'RouteKey'),
    failure: ({ RouteKey }) => DUPLICATE_ROUTE_KEY.create({ key: String(RouteKey) }),
  },
  failures: [INVALID_ROUTE_KEY, DUPLICATE_ROUTE_KEY],
};
