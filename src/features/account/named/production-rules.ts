/** The rule that decides which target group of a blue/green service gets the requests. */
import { listActions, readObjects, readStringField } from '../../../analysis/evidence/index.ts';
import { type JsonObject, toObject } from '../../../base/common/index.ts';
import { listenerReader, listenerRuleReader } from '../facts/load-balancing.ts';
import { listFailedRules } from './listener-rules.ts';
import { type Incident, isDeleted, type NamedKind } from './read-named.ts';

/** A deployment that does not complete, or a person, can leave the weights wrong. */
function findRules({ responses }: Incident, resource: string): readonly string[] {
  return responses.services
    .filter(({ status }) => status === 'ACTIVE')
    .flatMap((service) => readObjects(service, 'loadBalancers'))
    .map((item) => readStringField(item['advancedConfiguration'], 'productionListenerRule'))
    .filter((arn) => arn.includes(resource));
}

/** A command that changes one action has to repeat the others. */
function keep(found: JsonObject): JsonObject {
  const Actions = listActions(found).map(({ AuthenticateOidcConfig: oidc, ...action }) => {
    const { ClientSecret: _secret, ...AuthenticateOidcConfig } = toObject(oidc);
    return { ...action, ...(oidc !== undefined && { AuthenticateOidcConfig }) };
  });
  return { Actions, IsDefault: found['IsDefault'] === true };
}

/** Also reads a test rule that a failure is about. */
export const PRODUCTION_RULE: NamedKind<string, JsonObject> = {
  kind: 'production-rule',
  reader: listenerRuleReader,
  find: (incident) => [
    ...incident.failures
      .flatMap(listFailedRules)
      .filter((arn) => !isDeleted(incident.responses, arn)),
    ...findRules(incident, ':listener-rule/'),
  ],
  keep,
};

/** A Network Load Balancer has no rules. */
export const PRODUCTION_LISTENER: NamedKind<string, JsonObject> = {
  kind: 'production-listener',
  reader: listenerReader,
  find: (incident) => findRules(incident, ':listener/'),
  keep,
};
