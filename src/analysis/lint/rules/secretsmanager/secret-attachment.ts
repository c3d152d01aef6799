import {
  filterObjects,
  isObject,
  type JsonValue,
  type Path,
} from '../../../../base/common/index.ts';
import type { LintResource } from '../../check-resources.ts';
import { suggestDependsOn, toPropertyPath } from '../../problems.ts';
import { getRetrySeconds } from '../../races.ts';
import {
  collectDependencies,
  filterByType,
  findServiceTaskDefinition,
  getReferencedId,
} from '../../references.ts';
import type { LintRule } from '../../rule.ts';

/** Matches the keys that a secret gains only when its database is attached. */
const DATABASE_KEY = /^\$\{(\w+)\}:(host|port|dbname|engine|db(?:Cluster|Instance)Identifier)\b/;

interface SecretKeyUse {
  readonly secret: string;
  readonly key: string;
  readonly path: Path;
}

/** Tasks that read a database key fail until the attachment exists, and may trip a circuit breaker. */
export const secretAttachmentRule: LintRule = {
  id: 'secretsmanager/secret-attachment',
  code: 'CREATED-TOO-EARLY',
  severity: 'warning',
  resourceTypes: ['AWS::SecretsManager::SecretTargetAttachment'],
  expandsExpress: true,
  appliesOn: ['template', 'plan'],
  source: 'CloudFormation Template Reference, AWS::SecretsManager::SecretTargetAttachment',
  check: ({ targets, resources, model, isNew }) =>
    filterByType(resources, 'AWS::ECS::Service').flatMap(({ logicalId: service, properties }) => {
      const dependencies = collectDependencies(service, model);
      const definition = findServiceTaskDefinition({ properties }, resources);
      const uses = definition === undefined ? [] : findDatabaseKeys(definition);
      return targets.filter(isNew).flatMap((target) => {
        const attachment = target.logicalId;
        const secret = getReferencedId(target.properties['SecretId']);
        const use = uses.find((candidate) => candidate.secret === secret);
        if (use === undefined || dependencies.has(attachment)) return [];
        // An attachment takes a second, so one that starts with the service is ready before any task.
        if (target.dependsOn.every((id) => dependencies.has(id))) return [];
        return {
          path: use.path,
          key: attachment,
          title: `${service} may be created before ${attachment}`,
          hint: `${secret} has no ${use.key} key until then, so tasks fail and may trigger a circuit breaker. Add DependsOn: ${attachment} to ${service}.`,
          toleranceSeconds: getRetrySeconds({ properties }),
          remedies: [suggestDependsOn(service, attachment)],
        };
      });
    }),
};

function findDatabaseKeys({ logicalId, properties }: LintResource): readonly SecretKeyUse[] {
  return filterObjects(properties['ContainerDefinitions']).flatMap((container, containerIndex) =>
    filterObjects(container['Secrets']).flatMap(({ ValueFrom: from }, index) => {
      const [, secret, key] = DATABASE_KEY.exec(toSubSyntax(from)) ?? [];
      const steps = ['ContainerDefinitions', containerIndex, 'Secrets', index, 'ValueFrom'];
      const path = toPropertyPath(logicalId, ...steps);
      return secret === undefined || key === undefined ? [] : [{ secret, key, path }];
    }),
  );
}

/** Normalizes an expression to the form `${Secret}:host::`. */
function toSubSyntax(value: JsonValue | undefined): string {
  if (typeof value === 'string') return value;
  if (!isObject(value)) return '';
  const { 'Fn::Sub': sub, 'Fn::Join': join } = value;
  if (sub !== undefined) return String(Array.isArray(sub) ? sub[0] : sub);
  const [separator, parts] = Array.isArray(join) ? join : [];
  if (Array.isArray(parts)) return parts.map(toSubSyntax).join(String(separator));
  return `\${${getReferencedId(value)}}`;
}
