import { findResource, type ResourceStore, toKnownString } from '../../../aws/resources/index.ts';
import { getMember, type JsonObject } from '../../../base/common/index.ts';

/**
 * The first version of each engine that requires TLS by default.
 * Sources: RDS user guide, "Using SSL with a PostgreSQL DB instance" and "Requiring SSL/TLS for all
 * connections" to MariaDB and MySQL; Aurora user guide, "Comparing Aurora MySQL version 3 and Aurora
 * MySQL version 8.4". For Aurora PostgreSQL: babelfish-for-postgresql/babelfish_extensions#3950 and
 * instantdb/instant#2847.
 */
const REQUIRED_FROM: ReadonlyMap<string, readonly [major: number, minor: number]> = new Map([
  ['postgres', [15, 0]],
  ['aurora-postgresql', [17, 0]],
  ['mariadb', [11, 8]],
  ['mysql', [9, 7]],
  ['aurora-mysql', [8, 4]],
]);

/** The values of an external parameter group are unknown, so it requires nothing. */
export function requiresTls(store: ResourceStore, model: JsonObject): boolean {
  const kind = model['DBClusterParameterGroupName'] === undefined ? 'DB' : 'DBCluster';
  const name = String(model[`${kind}ParameterGroupName`] || 'default.').toLowerCase();
  const group = findResource(store, `AWS::RDS::${kind}ParameterGroup`, name);
  if (group === undefined && !name.startsWith('default.')) return false;
  const engine = String(model['Engine']).toLowerCase();
  const parameter = engine.includes('postgres') ? 'rds.force_ssl' : 'require_secure_transport';
  const value = getMember(group?.['Parameters'], parameter);
  if (value !== undefined) return /^(1|on|true)$/i.test(String(value));
  // The family of a group, such as `mariadb11.8`, has the version too.
  const versions = [model['EngineVersion'], group?.['Family'], name.startsWith('default.') && name];
  const [found] = versions.flatMap((text) => {
    const match = /^[a-z.-]*(\d+)(?:\.(\d+))?/.exec(toKnownString(text) ?? '');
    return match === null ? [] : [match];
  });
  // Without a version, AWS selects a recent one. Only PostgreSQL has required TLS for that long.
  if (found === undefined) return engine === 'postgres';
  const [major, minor] = REQUIRED_FROM.get(engine) ?? [Number.POSITIVE_INFINITY, 0];
  return (Number(found[1]) - major || Number(found[2] ?? 0) - minor) >= 0;
}
