import { formatArn, getAtPath } from '../../../base/common/index.ts';
import {
  authorizeCall,
  getIamSnapshot,
  listAllowedResources,
  matchPolicyPattern,
} from '../../iam/index.ts';
import { findResource, listResourcesOfType } from '../../resources/index.ts';
import { getSecretString } from '../../secretsmanager/index.ts';
import { getParameter } from '../../ssm/index.ts';
import type { EcsContext } from '../context.ts';
import type { ServiceState } from '../model.ts';
import { findAddresses } from './addresses.ts';
import type { Endpoint } from './endpoint.ts';
import type { EndpointIndex } from './endpoints.ts';
import { type EndpointReference, listOwnResources } from './references.ts';
import { type ConfiguredContainer, toContainerSetting } from './settings.ts';

/** Containers that can read secrets and parameters while they run. */
interface Reader {
  readonly containers: readonly ConfiguredContainer[];
  /** The name or ARN of the role whose credentials they have. */
  readonly role: string | undefined;
  readonly service?: ServiceState | undefined;
}

/** A secret or parameter of a stack. `text` must never be reported. */
interface StoredValue {
  readonly kind: 'secret' | 'parameter';
  readonly name: string;
  readonly arn: string;
  readonly text: string;
}

/**
 * Lists the endpoints in the secrets and parameters that a role can read, or that a variable names.
 * Only the application knows which of them it uses. Services are omitted, because every task can
 * use their names.
 *
 * @param configured - the references in the task definition, which take precedence
 */
export function listStoredReferences(
  context: EcsContext,
  index: EndpointIndex,
  { containers, role, service }: Reader,
  configured: readonly EndpointReference[],
): readonly EndpointReference[] {
  if (index.size === 0) return [];
  const own = listOwnResources(context, service);
  const all = listStoredValues(context).flatMap((value) => {
    const found = listEndpoints(context, index, value).filter(
      ({ endpoint }) => endpoint.kind !== 'service' && !own.includes(endpoint.resource.id),
    );
    if (found.length === 0) return [];
    const isReadable = role !== undefined && canRead(context, role, value);
    const readers = containers.filter(
      ({ environment }) => isReadable || environment.some((one) => isNameOf(one.value, value)),
    );
    const common = { variable: null, path: [], portPath: null, resolves: true };
    const storedIn = `${value.kind} ${value.name}`;
    return readers.flatMap(({ name: container }) =>
      found.map((address) => ({ ...common, ...address, container, storedIn })),
    );
  });
  const toKey = ({ container, endpoint }: EndpointReference) => `${container} ${endpoint.host}`;
  const seen = new Set(configured.map(toKey));
  return all.filter((one) => !seen.has(toKey(one)) && seen.add(toKey(one)));
}

function listStoredValues({ account: { other, ssm }, env }: EcsContext): readonly StoredValue[] {
  return [
    ...listResourcesOfType(other, 'AWS::SecretsManager::Secret').map(([arn]): StoredValue => {
      const name = arn.slice(arn.lastIndexOf(':') + 1).replace(/-\w{6}$/, '');
      return { kind: 'secret', name, arn, text: getSecretString(other, arn) ?? '' };
    }),
    ...listResourcesOfType(other, 'AWS::SSM::Parameter').map(([name]): StoredValue => {
      const arn = formatArn('ssm', env, `parameter/${name.replace(/^\//, '')}`);
      return { kind: 'parameter', name, arn, text: getParameter(ssm, other, name)?.value ?? '' };
    }),
  ];
}

/** A secret that RDS manages has no address, but is of no use without its database. */
function listEndpoints(
  { account }: EcsContext,
  index: EndpointIndex,
  { arn, name, text }: StoredValue,
): readonly { readonly endpoint: Endpoint; readonly port: number | undefined }[] {
  if (name.startsWith('rds!')) {
    const hasSecret = ({ resource: { type, id } }: Endpoint) =>
      getAtPath(findResource(account.other, type, id) ?? {}, ['MasterUserSecret', 'SecretArn']) ===
      arn;
    const endpoints = [...index.values()].flat().filter(hasSecret);
    return endpoints.map((endpoint) => ({ endpoint, port: undefined }));
  }
  // A JSON value can have more addresses than its `host`, such as that of a reader.
  const setting = {
    ...toContainerSetting(account, 'secret', null, [], text),
    isWholeSecret: false,
  };
  return findAddresses(setting, index).flatMap(({ host, port }) =>
    (index.get(host) ?? []).map((endpoint) => ({
      endpoint,
      port: port === undefined ? undefined : Number(port),
    })),
  );
}

/** The ARN of a secret may lack its suffix. */
function isNameOf(text: string, { kind, name, arn }: StoredValue): boolean {
  return text === name || text === arn || (kind === 'secret' && text === arn.slice(0, -7));
}

/** A policy with unknown content counts only if its name suggests that it allows the call. */
function canRead({ account, env }: EcsContext, role: string, value: StoredValue): boolean {
  const iam = getIamSnapshot(account, env);
  const patterns = listAllowedResources(iam, role, value.arn.split(':')[2] ?? '');
  return listReadCalls(value).some((call) => {
    const decision = authorizeCall(iam, role, call);
    const isListed = patterns.some((one) => matchPolicyPattern(one, call.resource) !== 'no');
    return decision.allowed && (decision.assumed === undefined || isListed);
  });
}

/** Permission for a path includes every level below it. */
function listReadCalls({ kind, arn }: StoredValue) {
  if (kind === 'secret') return [{ action: 'secretsmanager:GetSecretValue', resource: arn }];
  const paths = [...arn.matchAll(/\//g)].map(({ index }) => arn.slice(0, index));
  return [
    ...['GetParameter', 'GetParameters', 'GetParameterHistory'].map((name) => ({
      action: `ssm:${name}`,
      resource: arn,
    })),
    ...paths
      .flatMap((path) => [path, `${path}/`])
      .map((resource) => ({ action: 'ssm:GetParametersByPath', resource })),
  ];
}
