import { type JsonObject, toObject } from '../../../../base/common/index.ts';
import { addPermission, addStartRole, type EventExpander } from './events.ts';
import { combineConditions, getResource, reject, type SamNode } from './expansion.ts';
import { applyGlobals } from './globals.ts';
import { hashSuffix, isSet, ref, toAlphanumeric, toArn, toText } from './values.ts';

const DEFAULT_ROUTE = '$default';

/** Registers a route with the event's API. The API is expanded later. */
function addRoute(event: SamNode, integration: JsonObject) {
  const { expansion, properties, type } = event;
  const property = type === 'Api' ? 'RestApiId' : 'ApiId';
  const given = properties[property];
  const api = given == null ? getImplicitApi(event) : findApi(event, property);
  const { Path: path = DEFAULT_ROUTE, Method: method = 'any' } = properties;
  if (typeof path !== 'string' || typeof method !== 'string') {
    const name = typeof path === 'string' ? 'Method' : 'Path';
    reject(event, name, `Property '${name}' should be a string.`, `Specify ${name} as a literal.`);
  }
  const route = { event, path, method: method.toLowerCase(), integration };
  const routes = expansion.routes.get(api.id) ?? [];
  const isGenerated = !api.properties['DefinitionBody'] && !api.properties['DefinitionUri'];
  if (isGenerated && routes.some((other) => other.path === path && other.method === route.method)) {
    const message = `API method "${route.method}" defined multiple times for path "${path}".`;
    reject(event, 'Path', message, 'Give each event its own path or method.');
  }
  expansion.routes.set(api.id, [...routes, route]);
  if (given == null) {
    const conditions = [...routes, route].map((each) => each.event.declaration['Condition']);
    const condition = combineConditions(expansion, `${api.id}Condition`, conditions);
    if (condition === undefined) delete api.declaration['Condition'];
    else api.declaration['Condition'] = condition;
    for (const name of ['DeletionPolicy', 'UpdateReplacePolicy'])
      if (event.declaration[name] === 'Retain') api.declaration[name] = 'Retain';
  }
  return { api, route, routes };
}

function findApi(event: SamNode, property: string): SamNode {
  const { expansion, properties, type } = event;
  const id = toText(toObject(properties[property])['Ref'] ?? properties[property]);
  if (id === toImplicitId(type) && !expansion.nodes.has(id)) return getImplicitApi(event);
  const api = expansion.nodes.get(id);
  if (api !== undefined && (api.type === type || api.type === 'Api')) return api;
  // The transform also accepts an ordinary API, whose definition it leaves unchanged.
  const declaration = getResource(expansion, id);
  if (isSet(declaration)) {
    const stage = toObject(declaration['Properties']);
    return { ...event, id, declaration, properties: { ...stage, DefinitionUri: id } };
  }
  const message = `${property} must be a valid reference to an 'AWS::Serverless::${type}' resource in same template.`;
  return reject(
    event,
    property,
    message,
    `Refer to an AWS::Serverless::${type}, or remove ${property}.`,
  );
}

function toImplicitId(type: string): string {
  return type === 'Api' ? 'ServerlessRestApi' : 'ServerlessHttpApi';
}

/** The implicit API is located at the first event that uses it. */
function getImplicitApi({ expansion, type, at }: SamNode): SamNode {
  const id = toImplicitId(type);
  const known = expansion.nodes.get(id);
  if (known !== undefined) return known;
  const declaration = { Properties: type === 'Api' ? { StageName: 'Prod' } : {} };
  const properties = applyGlobals(expansion, type, declaration, at);
  const errorPrefix = `Resource with id [${id}] is invalid.`;
  const api = { expansion, id, type, at, properties, declaration, errorPrefix };
  expansion.nodes.set(id, api);
  return api;
}

export function toInvocationUri(arn: JsonObject[string]): JsonObject {
  const text = `arn:\${AWS::Partition}:apigateway:\${AWS::Region}:lambda:path/2015-03-31/functions/\${arn}/invocations`;
  return { 'Fn::Sub': [text, { arn }] };
}

export const addFunctionRoute: EventExpander = (event, { id, arn }) => {
  const integration = { type: 'aws_proxy', httpMethod: 'POST', uri: toInvocationUri(arn) };
  const { api, route, routes } = addRoute(event, integration);
  const path = route.path.replace(/(.)\/$/, '$1').replace(/\{[^/]*\}/g, '*');
  const method = route.method === 'any' ? '*' : route.method.toUpperCase();
  const resource =
    path === DEFAULT_ROUTE ? method : path === `/${DEFAULT_ROUTE}` ? DEFAULT_ROUTE : method + path;
  // The permission of a default route covers the function's other routes.
  const isCovered = routes.some(
    (other) => other.path === DEFAULT_ROUTE && other.event.declaration === event.declaration,
  );
  if (isCovered) return;
  const { StageName: stage } = api.properties;
  const name = typeof stage === 'string' ? stage : 'Stage';
  const suffix =
    event.type === 'HttpApi' ? '' : name === toAlphanumeric(name) ? name : hashSuffix(name);
  const apiId = event.properties['RestApiId'] ?? event.properties['ApiId'] ?? ref(api.id);
  const SourceArn = toArn('execute-api', `\${apiId}/*/${resource}`, { apiId });
  addPermission(event, ref(id), 'apigateway', { SourceArn }, `${event.id}Permission${suffix}`);
};

export const addStateMachineRoute: EventExpander = (event, target) => {
  const credentials = addStartRole(event, target, 'apigateway');
  addRoute(event, {
    type: 'aws',
    credentials,
    requestTemplates: { 'application/json': target.arn },
  });
};
