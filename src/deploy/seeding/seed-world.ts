import type { Account } from '../../aws/account/index.ts';
import type { Ec2State, SubnetKind } from '../../aws/ec2/index.ts';
import {
  listKnownStrings,
  listResourcesOfType,
  markMissing,
  putResource,
} from '../../aws/resources/index.ts';
import type { SsmParameter } from '../../aws/ssm/index.ts';
import {
  type EnvironmentKey,
  filterObjects,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../base/common/index.ts';
import type { ContextSubnets } from '../../input/assembly/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { World } from '../../runtime/world/index.ts';
import { ensureEnvironment } from '../workspace/environments.ts';

/** Copies the scenario's account state and the CDK app's subnet lookups into the world. */
export function seedWorld(
  world: World,
  key: EnvironmentKey,
  scenario: Scenario | undefined,
  lookedUp?: ContextSubnets,
): void {
  const account = ensureEnvironment(world, key);
  // Keep other apps' lookups, because their services may still exist.
  if (lookedUp !== undefined) account.ec2.lookedUp = { ...account.ec2.lookedUp, ...lookedUp };
  for (const [id, { zone }] of Object.entries(lookedUp ?? {}))
    if (zone !== undefined) account.other.zones = { ...account.other.zones, [id]: zone };
  // Each key that is present is an exhaustive list, unless the scenario lists what is missing.
  const isPartial = scenario?.world['missing'] !== undefined;
  const {
    ssm,
    secrets,
    log_groups: logGroups,
    buckets,
    artifacts,
    service_linked_roles: roles,
  } = scenario?.world ?? {};
  if (isObject(ssm)) {
    account.ssm.assumesOthers = isPartial;
    for (const [name, entry] of Object.entries(ssm)) {
      account.ssm.parameters[name] = toSsmParameter(entry);
    }
  }
  const taken = scenario?.world['taken'];
  if (isObject(taken)) account.taken = taken;
  else if (scenario !== undefined) delete account.taken;
  const splitRules = scenario?.world['split_rules'];
  if (isObject(splitRules)) account.splitRules = splitRules;
  else if (scenario !== undefined) delete account.splitRules;
  seedNetwork(account.ec2, scenario?.world ?? {});
  // Keep a role that an earlier operation created.
  if (Array.isArray(roles)) account.ecs.hasLinkedRole ??= roles.some(isEcsPrincipal);
  if (Array.isArray(logGroups)) {
    account.logs.assumesOthers = isPartial;
    for (const name of logGroups) account.logs.groups[String(name)] = true;
  }
  if (Array.isArray(buckets)) {
    account.s3.assumesOthers = false;
    const used = isObject(artifacts) ? Object.keys(artifacts) : []; // s3://bucket/key
    for (const name of [...buckets, ...used.map((url) => url.split('/')[2])]) {
      account.s3.buckets[String(name)] = true;
    }
  }
  if (isObject(secrets)) {
    account.secrets.assumesOthers = isPartial;
    for (const [name, keys] of Object.entries(secrets)) {
      const content = Array.isArray(keys) ? keys.map(String) : null;
      account.secrets.secrets[name] = keys === true ? 'unknown' : content;
    }
  }
  // The base has been deployed, and the change has not begun.
  if (scenario?.world['stacks'] !== undefined)
    account.ec2.deployedGroups ??= listResourcesOfType(
      account.other,
      MISSING_TYPES.security_groups,
    ).map(([id]) => id);
  seedSubnets(account, scenario?.world ?? {});
  seedMetadata(account, scenario?.world ?? {});
  seedResources(account, scenario?.world ?? {});
}

function seedSubnets(
  { other }: Account,
  { subnet_metadata: metadata, vpc_dns: vpcs }: Scenario['world'],
): void {
  for (const [id, entry] of Object.entries(toObject(vpcs))) {
    const { support: EnableDnsSupport = true, hostnames: EnableDnsHostnames = true } =
      toObject(entry);
    other.vpcDns = { ...other.vpcDns, [id]: { EnableDnsSupport, EnableDnsHostnames } };
  }
  for (const [id, entry] of Object.entries(toObject(metadata))) {
    const { zone, free_addresses: free } = toObject(entry);
    if (typeof zone === 'string') other.zones = { ...other.zones, [id]: zone };
    if (typeof free === 'number') other.freeAddresses = { ...other.freeAddresses, [id]: free };
  }
}

function seedMetadata({ secrets, ecs }: Account, world: Scenario['world']): void {
  const { secret_metadata: metadata, clusters } = world;
  // The scenario schema allows no other members.
  if (isObject(metadata)) secrets.metadata = metadata as NonNullable<typeof secrets.metadata>;
  if (!isObject(clusters)) return;
  const entries = Object.entries(clusters).map(([name, cluster]) => {
    const providers = getMember(cluster, 'capacity_providers');
    const defaultStrategy = filterObjects(getMember(cluster, 'default_strategy')).map(
      ({ provider, weight = 0, base = 0 }) => ({
        capacityProvider: String(provider),
        weight: Number(weight),
        base: Number(base),
      }),
    );
    const listed = providers !== undefined && { capacityProviders: listKnownStrings(providers) };
    return [name, { defaultStrategy, ...listed }] as const;
  });
  ecs.existingClusters = Object.fromEntries(entries);
}

const MISSING_TYPES = {
  certificates: 'AWS::CertificateManager::Certificate',
  hosted_zones: 'AWS::Route53::HostedZone',
  listener_rules: 'AWS::ElasticLoadBalancingV2::ListenerRule',
  listeners: 'AWS::ElasticLoadBalancingV2::Listener',
  load_balancers: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
  log_groups: 'AWS::Logs::LogGroup',
  policies: 'AWS::IAM::ManagedPolicy',
  roles: 'AWS::IAM::Role',
  secrets: 'AWS::SecretsManager::Secret',
  security_groups: 'AWS::EC2::SecurityGroup',
  ssm: 'AWS::SSM::Parameter',
  subnets: 'AWS::EC2::Subnet',
  target_groups: 'AWS::ElasticLoadBalancingV2::TargetGroup',
};

/** The properties that are unknown, not empty, if a scenario omits them. */
const UNKNOWN: { readonly [type: string]: JsonObject } = {
  [MISSING_TYPES.target_groups]: { LoadBalancerArns: null },
};

function seedResources(account: Account, { exports, resources, missing }: Scenario['world']): void {
  if (isObject(exports)) account.exports = { ...account.exports, ...exports };
  for (const [type, models] of Object.entries(isObject(resources) ? resources : {})) {
    for (const [id, model] of Object.entries(isObject(models) ? models : {})) {
      if (isObject(model)) putResource(account.other, type, id, { ...UNKNOWN[type], ...model });
    }
  }
  if (missing === undefined) return;
  const listMissing = (kind: string) => listKnownStrings(getMember(missing, kind));
  for (const [kind, type] of Object.entries(MISSING_TYPES)) {
    for (const id of listMissing(kind)) markMissing(account.other, type, id);
  }
  for (const name of listMissing('ssm')) delete account.ssm.parameters[name];
  account.ecs.missingClusters = listMissing('clusters');
}

function seedNetwork(ec2: Ec2State, { subnets, vpc_cidr: vpcCidr }: Scenario['world']): void {
  // The scenario schema allows no other kinds.
  if (isObject(subnets)) Object.assign(ec2.subnets, subnets as { [id: string]: SubnetKind });
  if (typeof vpcCidr === 'string') ec2.vpcCidr = vpcCidr;
}

/** Accepts `ecs` and `ecs.amazonaws.com`. */
function isEcsPrincipal(service: JsonValue): boolean {
  return String(service).split('.')[0] === 'ecs';
}

function toSsmParameter(entry: JsonValue): SsmParameter {
  if (!isObject(entry)) return { type: 'String', versions: [String(entry)] };
  const type = entry['type'];
  const earlier = listEarlierVersions(entry['versions']);
  const [first = String(entry['value']), ...rest] = [...earlier, String(entry['value'])];
  return {
    type: type === 'StringList' || type === 'SecureString' ? type : 'String',
    versions: [first, ...rest],
    ...(typeof entry['key'] === 'string' && { key: entry['key'] }),
  };
}

/** Accepts a list, oldest first, or a map from version to value. */
function listEarlierVersions(versions: JsonValue | undefined): readonly string[] {
  if (Array.isArray(versions)) return versions.map(String);
  if (!isObject(versions)) return [];
  const numbers = Object.keys(versions).map(Number);
  return numbers.sort((a, b) => a - b).map((version) => String(versions[version]));
}
