import { isObject, type JsonObject, toObject, wrapInArray } from '../../../../base/common/index.ts';
import { addDomain } from './api-domain.ts';
import { toS3Location } from './artifacts.ts';
import { lookUp } from './data.ts';
import { addPermission } from './events.ts';
import {
  addMainResource,
  addReference,
  addResource,
  append,
  combineConditions,
  ensureMap,
  getResource,
  markUnchecked,
  reject,
  resolveParameters,
  type SamNode,
} from './expansion.ts';
import { validateApiSettings } from './setting-rules.ts';
import {
  compact,
  hashSuffix,
  isSet,
  type Members,
  type Optional,
  onlyIf,
  pick,
  ref,
  toAlphanumeric,
  toArn,
  toTagList,
  toText,
} from './values.ts';

const DEFAULT_STAGE_IDS = {
  'HttpApi $default': 'ApiGatewayDefault',
  'WebSocketApi default': 'Default',
};

/**
 * Returns Body or BodyS3Location. Instead of the transform's OpenAPI document, the body holds the
 * routes and settings as written, which give the API the same references and dependencies.
 */
function buildDefinition(node: SamNode, settings: string): JsonObject {
  const { DefinitionBody: body, DefinitionUri: uri, MergeDefinitions: merges } = node.properties;
  markUnchecked(node, 'OpenAPI definitions, authorizers, CORS and models');
  if (isSet(uri) && isSet(body)) {
    const message = "Specify either 'DefinitionUri' or 'DefinitionBody' property and not both.";
    reject(node, 'DefinitionUri', message, 'Remove one of them.');
  }
  validateApiSettings(node);
  if (isSet(uri)) return { BodyS3Location: toS3Location(node, 'DefinitionUri') };
  const hasRoutes = !isSet(body) || merges || node.type === 'HttpApi';
  const routes = (hasRoutes ? (node.expansion.routes.get(node.id) ?? []) : []).map(
    ({ event, path, method, integration }) =>
      onlyIf(event.declaration['Condition'], {
        path,
        method,
        integration,
        ...pick(event.properties, 'Auth'),
      }),
  );
  const { UsagePlan: _, ...auth } = toObject(node.properties['Auth']);
  return { Body: compact({ definition: body, routes, auth, ...pick(node.properties, settings) }) };
}

export function addAuthorizerPermission(node: SamNode, name: string, arn: Optional): void {
  const SourceArn = toArn('execute-api', `\${apiId}/authorizers/*`, { apiId: ref(node.id) });
  addPermission(node, arn, 'apigateway', { SourceArn }, `${node.id}${name}AuthorizerPermission`);
}

function addAuthorizerPermissions(node: SamNode, isWanted: (authorizer: JsonObject) => unknown) {
  const authorizers = toObject(toObject(node.properties['Auth'])['Authorizers']);
  for (const [name, authorizer] of Object.entries(authorizers)) {
    if (isObject(authorizer) && authorizer['FunctionArn'] && isWanted(authorizer))
      addAuthorizerPermission(node, name, authorizer['FunctionArn']);
  }
}

export function addStage(node: SamNode, members: Members): string {
  const { StageName: given } = members;
  const name =
    lookUp(DEFAULT_STAGE_IDS, `${node.type} ${toText(given)}`) ??
    (typeof given === 'string' ? given : '');
  const id =
    node.id + (name === toAlphanumeric(name) ? `${name}Stage` : `Stage${hashSuffix(name)}`);
  addResource(node, id, `AWS::ApiGateway${node.type === 'Api' ? '' : 'V2'}::Stage`, members);
  addReference(node, 'Stage', id);
  return id;
}

export function expandApi(node: SamNode): void {
  const { id, properties } = node;
  const { EndpointConfiguration: endpoint, Tags: tags } = properties;
  const type = toObject(endpoint)['Type'] ?? endpoint;
  const definition = buildDefinition(
    node,
    'Cors GatewayResponses Models DisableExecuteApiEndpoint',
  );
  addMainResource(node, 'AWS::ApiGateway::RestApi', {
    ...definition,
    ...pick(properties, 'Name Description Mode BinaryMediaTypes MinimumCompressionSize Policy'),
    ...pick(properties, 'FailOnWarnings ApiKeySourceType SecurityPolicy EndpointAccessMode'),
    ...(isSet(type) && {
      Parameters: { endpointConfigurationTypes: type },
      EndpointConfiguration: {
        Types: [type],
        ...pick(endpoint, 'VpcEndpointIds=VPCEndpointIds'),
        ...pick(endpoint, 'VpcEndpointIds IpAddressType'),
      },
    }),
  });
  // The logical ID changes with the definition, so that an update deploys the API again.
  const deployment = `${id}Deployment${hashSuffix(definition)}`;
  const StageName = properties['OpenApiVersion'] ? undefined : 'Stage';
  addResource(node, deployment, 'AWS::ApiGateway::Deployment', { RestApiId: ref(id), StageName });
  addReference(node, 'Deployment', deployment);
  const stage = addStage(node, {
    RestApiId: ref(id),
    DeploymentId: ref(deployment),
    ...pick(properties, 'StageName CacheClusterEnabled CacheClusterSize Variables MethodSettings'),
    ...pick(properties, 'AccessLogSetting CanarySetting TracingEnabled'),
    Tags: tags && toTagList(tags),
  });
  addAuthorizerPermissions(node, (authorizer) => !authorizer['DisableFunctionDefaultPermissions']);
  addUsagePlan(node, stage);
  addDomain(node, stage);
}

export function expandHttpApi(node: SamNode): void {
  const { id, properties } = node;
  addMainResource(node, 'AWS::ApiGatewayV2::Api', {
    ...buildDefinition(node, 'CorsConfiguration Name Description Tags DisableExecuteApiEndpoint'),
    ...pick(properties, 'FailOnWarnings'),
  });
  const stage = addStage(node, {
    ApiId: ref(id),
    AutoDeploy: true,
    StageName: '$default',
    ...pick(properties, 'StageName StageVariables AccessLogSettings Tags'),
    ...pick(properties, 'DefaultRouteSettings RouteSettings'),
  });
  addAuthorizerPermissions(node, (authorizer) => authorizer['EnableFunctionDefaultPermissions']);
  addDomain(node, stage);
}

/** A shared plan is rebuilt for each API that joins it. */
function addUsagePlan(node: SamNode, stage: string): void {
  const { expansion, id } = node;
  const settings = toObject(toObject(node.properties['Auth'])['UsagePlan']);
  const scope = resolveParameters(node, settings['CreateUsagePlan']);
  if (!isSet(settings) || scope === 'NONE') return;
  if (scope !== 'SHARED' && scope !== 'PER_API') {
    const message = "'CreateUsagePlan' accepts one of ['SHARED', 'PER_API', 'NONE'].";
    reject(node, 'Auth', message, 'Set CreateUsagePlan under UsagePlan.');
  }
  const prefix = scope === 'SHARED' ? 'Serverless' : id;
  const [plan, key] = [`${prefix}UsagePlan`, `${prefix}ApiKey`];
  const earlier = getResource(expansion, plan);
  const apis = [...wrapInArray(earlier['DependsOn']), id];
  const conditions = apis.map((api) => getResource(expansion, toText(api))['Condition']);
  const Condition = combineConditions(expansion, 'SharedUsagePlanCondition', conditions);
  const planProperties = {
    ...pick(earlier['Properties'], 'ApiStages'),
    ...pick(settings, 'UsagePlanName Description Quota Tags Throttle'),
  };
  append(planProperties, 'ApiStages', { ApiId: ref(id), Stage: ref(stage) });
  const keyProperties = { ...ensureMap(getResource(expansion, key), 'Properties'), Enabled: true };
  append(keyProperties, 'StageKeys', { RestApiId: ref(id), StageName: ref(stage) });
  const link = { KeyId: ref(key), KeyType: 'API_KEY', UsagePlanId: ref(plan) };
  for (const [name, properties, DependsOn] of [
    ['UsagePlan', planProperties, apis],
    ['ApiKey', keyProperties, plan],
    ['UsagePlanKey', link, key],
  ] as const) {
    addResource(node, prefix + name, `AWS::ApiGateway::${name}`, properties, {
      Condition,
      DependsOn,
    });
    addReference(node, name, prefix + name);
  }
}
