import { toObject } from '../../../../base/common/index.ts';
import { addAuthorizerPermission, addStage } from './api.ts';
import { addDomain } from './api-domain.ts';
import { toInvocationUri } from './api-events.ts';
import { addPermission } from './events.ts';
import { addMainResource, addResource, append, getResource, type SamNode } from './expansion.ts';
import { isSet, pick, ref, toAlphanumeric, toArn } from './values.ts';

export function expandWebSocketApi(node: SamNode): void {
  const { id, properties } = node;
  const ApiId = ref(id);
  const stageName = properties['StageName'] ?? 'default';
  addMainResource(node, 'AWS::ApiGatewayV2::Api', {
    Name: id,
    ProtocolType: 'WEBSOCKET',
    ...pick(properties, 'Name Description RouteSelectionExpression ApiKeySelectionExpression'),
    ...pick(properties, 'DisableExecuteApiEndpoint DisableSchemaValidation IpAddressType Tags'),
  });
  const stage = addStage(node, {
    ApiId,
    AutoDeploy: true,
    StageName: stageName,
    ...pick(properties, 'StageVariables AccessLogSettings DefaultRouteSettings RouteSettings Tags'),
  });
  for (const [key, route] of Object.entries(toObject(properties['Routes']))) {
    const name = toAlphanumeric(key);
    const prefix = id + name.charAt(0).toUpperCase() + name.slice(1).toLowerCase();
    const { FunctionArn: arn = '' } = toObject(route);
    addResource(node, `${prefix}Integration`, 'AWS::ApiGatewayV2::Integration', {
      ApiId,
      IntegrationType: 'AWS_PROXY',
      IntegrationUri: toInvocationUri(arn),
      ...pick(route, 'TimeoutInMillis=IntegrationTimeout'),
    });
    addResource(node, `${prefix}Route`, 'AWS::ApiGatewayV2::Route', {
      ApiId,
      RouteKey: key,
      Target: { 'Fn::Join': ['/', ['integrations', ref(`${prefix}Integration`)]] },
      ...pick(route, 'ApiKeyRequired ModelSelectionExpression OperationName RequestModels'),
      ...pick(route, 'RequestParameters RouteResponseSelectionExpression'),
      ...(key === '$connect' && addAuthorizer(node)),
    });
    const SourceArn = toArn('execute-api', `\${${id}.ApiId}/\${stageName}/${key}`, { stageName });
    addPermission(node, arn, 'apigateway', { SourceArn }, `${prefix}Permission`);
    if (isSet(properties['RouteSettings']))
      append(getResource(node.expansion, stage), 'DependsOn', `${prefix}Route`);
  }
  addDomain(node, stage);
}

/** Returns the authorization properties of the `$connect` route. */
function addAuthorizer(node: SamNode) {
  const auth = toObject(node.properties['Auth']);
  if (auth['AuthType'] !== 'CUSTOM') return pick(auth, 'AuthorizationType=AuthType');
  const id = `${node.id}ConnectAuthorizer`;
  addResource(node, id, 'AWS::ApiGatewayV2::Authorizer', {
    ApiId: ref(node.id),
    AuthorizerType: 'REQUEST',
    AuthorizerUri: toInvocationUri(auth['AuthArn'] ?? ''),
    Name: id,
    ...pick(auth, 'Name IdentitySource AuthorizerCredentialsArn=InvokeRole'),
  });
  if (!auth['InvokeRole']) addAuthorizerPermission(node, '', auth['AuthArn']);
  return { AuthorizationType: 'CUSTOM', AuthorizerId: ref(id) };
}
