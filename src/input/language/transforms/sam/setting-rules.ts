import { getOwnMember, type Hint, toObject } from '../../../../base/common/index.ts';
import { didYouMean } from '../../errors.ts';
import { reject, type SamNode } from './expansion.ts';
import { isSet, type Optional, toText } from './values.ts';

/** Settings that the transform rejects together with TenancyConfig. */
const TENANCY_CONFLICTS = {
  ProvisionedConcurrencyConfig: 'Provisioned concurrency',
  FunctionUrlConfig: 'Function URL',
  SnapStart: 'SnapStart',
};

export function validateTenancy(node: SamNode): void {
  const { properties } = node;
  if (!isSet(properties['TenancyConfig'])) return;
  const reason = 'is not supported for functions enabled with tenancy configuration.';
  for (const [name, label] of Object.entries(TENANCY_CONFLICTS))
    if (isSet(properties[name]))
      reject(node, name, `${label} ${reason}`, `Remove ${name} or TenancyConfig.`);
  for (const event of Object.values(toObject(properties['Events']))) {
    const type = toText(toObject(event)['Type']);
    if (type === 'Api' || type === 'HttpApi') continue;
    const message = `Event source '${type}' ${reason} Only Api and HttpApi event sources are supported.`;
    reject(node, 'Events', message, 'Remove the event or TenancyConfig.');
  }
}

/** Returns a hint if a literal authorizer name is not among the API's authorizers. */
function findUndefinedAuthorizer(api: SamNode, name: Optional): Hint | undefined {
  const authorizers = toObject(toObject(api.properties['Auth'])['Authorizers']);
  if (typeof name !== 'string' || /^(NONE|AWS_IAM|)$/.test(name) || getOwnMember(authorizers, name))
    return undefined;
  return didYouMean(
    name,
    Object.keys(authorizers),
    `Define ${name} under Auth.Authorizers of ${api.id}.`,
  );
}

/** Checks the settings that the transform writes into an API's OpenAPI definition. */
export function validateApiSettings(api: SamNode): void {
  const { properties, expansion, type } = api;
  for (const name of type === 'Api' && isSet(properties['DefinitionUri'])
    ? ['Cors', 'Auth', 'GatewayResponses', 'Models']
    : []) {
    if (!isSet(properties[name])) continue;
    const message = `${name} works only with inline Swagger specified in 'DefinitionBody' property.`;
    reject(api, name, message, 'Replace DefinitionUri with DefinitionBody and AWS::Include.');
  }
  const { DefaultAuthorizer: name, Authorizers: authorizers } = toObject(properties['Auth']);
  const hint = isSet(authorizers) ? findUndefinedAuthorizer(api, name) : undefined;
  if (hint !== undefined)
    reject(
      api,
      'Auth',
      `Unable to set DefaultAuthorizer because '${name}' was not defined in 'Authorizers'.`,
      hint,
    );
  if (isSet(properties['DefinitionBody']) || isSet(properties['DefinitionUri'])) return;
  for (const { event, method, path } of expansion.routes.get(api.id) ?? []) {
    const { Authorizer: chosen } = toObject(event.properties['Auth']);
    const eventHint = findUndefinedAuthorizer(api, chosen);
    if (eventHint === undefined) continue;
    const reason = isSet(authorizers)
      ? "it wasn't defined in the API's Authorizers"
      : 'the related API does not define any Authorizers';
    reject(
      event,
      'Auth',
      `Unable to set Authorizer [${chosen}] on API method [${method}] for path [${path}] because ${reason}.`,
      eventHint,
    );
  }
}
