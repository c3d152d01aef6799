import { asNonEmptyString, filterObjects, type JsonObject } from '../../base/common/index.ts';
import { formatActorAssumption } from '../actors/index.ts';
import { getRuleRevoker } from '../resources/index.ts';
import { chooseBestPath, type Reachability, toReachable, toUnreachable } from './reachability.ts';
import {
  formatRulePeer,
  formatTraffic,
  matchRulePeer,
  type NetworkPeer,
  ruleIncludesPort,
} from './rule-matching.ts';
import type { GroupRules } from './state.ts';
import {
  findEc2Resource,
  findVpcId,
  type NetworkLocation,
  type NetworkTopology,
} from './topology.ts';

export type TrafficDirection = 'in' | 'out';

/** Traffic is allowed if any of the security groups allows it. */
export function checkSecurityGroups(
  topology: NetworkTopology,
  location: NetworkLocation,
  direction: TrafficDirection,
  peer: NetworkPeer,
  port: number,
): Reachability {
  if (location.securityGroups === null) return toReachable('no security group');
  const results = resolveSecurityGroups(topology, location).map((id) =>
    checkGroup(topology, id, direction, peer, port),
  );
  const best = chooseBestPath(results);
  if (best !== undefined) return best;
  // An unmodified default group allows all outbound traffic.
  const assumed = direction === 'out' ? [] : [formatAssumption('default', direction)];
  return toReachable('the default security group', ...assumed);
}

/**
 * Checks ingress from an unknown source, which may have any address and any group that existed
 * before the deployment.
 *
 * @param mayHaveAnyGroup - whether the source may also have a group that a stack created
 */
export function checkExternalIngress(
  topology: NetworkTopology,
  location: NetworkLocation,
  port: number,
  mayHaveAnyGroup: boolean,
): Reachability {
  const sourceGroups = resolveSecurityGroups(topology, location)
    .flatMap((id) => listRules(topology, id, 'in') ?? [])
    .flatMap((rule) => asNonEmptyString(rule['SourceSecurityGroupId']) ?? []);
  const securityGroups = sourceGroups.filter((id) => mayHaveAnyGroup || !isNewGroup(topology, id));
  const peer: NetworkPeer = { name: 'external sources', addresses: 'unknown', securityGroups };
  return checkSecurityGroups(topology, location, 'in', peer, port);
}

/** Only a group that a stack created has generated attributes. */
function isNewGroup(topology: NetworkTopology, id: string): boolean {
  const isCreated = findEc2Resource(topology, 'SecurityGroup', id)?.['GroupId'] !== undefined;
  return isCreated && !topology.external.deployedGroups?.includes(id);
}

/** Falls back to the VPC's default group. Empty if that VPC is external. */
export function resolveSecurityGroups(
  topology: NetworkTopology,
  location: NetworkLocation,
): readonly string[] {
  const { securityGroups } = location;
  if (securityGroups === null || securityGroups.length > 0) return securityGroups ?? [];
  const vpc = findEc2Resource(topology, 'VPC', findVpcId(topology, location) ?? '');
  return [asNonEmptyString(vpc?.['DefaultSecurityGroup'])].flatMap((id) => id ?? []);
}

/** Whether a stack created the group, so that all its rules are known. */
export function isKnownGroup(topology: NetworkTopology, id: string): boolean {
  return listRules(topology, id, 'out') !== undefined;
}

function checkGroup(
  topology: NetworkTopology,
  id: string,
  direction: TrafficDirection,
  peer: NetworkPeer,
  port: number,
): Reachability {
  const rules = listRules(topology, id, direction);
  if (rules === undefined) return toReachable(id, formatAssumption(id, direction));
  const portRules = rules.filter((rule) => ruleIncludesPort(rule, port));
  if (portRules.some((rule) => matchRulePeer(rule, peer) === 'yes')) return toReachable(id);
  const maybe = portRules.find((rule) => matchRulePeer(rule, peer) === 'maybe');
  if (maybe !== undefined) {
    return toReachable(
      id,
      `The rule for ${formatRulePeer(maybe)} in security group ${id} covers ${peer.name}`,
    );
  }
  const admitted = portRules.flatMap(
    (rule) =>
      asNonEmptyString(rule['SourceSecurityGroupId'] ?? rule['DestinationSecurityGroupId']) ?? [],
  );
  for (const group of admitted) {
    const same = peer.securityGroups.find(
      (other) => topology.mayStandFor?.(group, other) || topology.mayStandFor?.(other, group),
    );
    if (same !== undefined)
      return toReachable(id, `Security groups ${group} and ${same} are the same (a placeholder)`);
  }
  const actor = topology.findActor?.({ kind: 'security-group', names: [id] });
  if (actor !== undefined)
    return toReachable(id, formatActorAssumption(formatAssumption(id, direction), actor));
  if (direction === 'out') {
    const text = `security group ${id} does not allow outbound ${formatTraffic(port)} to ${peer.name}`;
    const { blocker } = toUnreachable('SecurityGroup', id, 'SecurityGroupEgress', text);
    const [peerGroup] = peer.securityGroups;
    return { reaches: false, blocker: { ...blocker, ...(peerGroup && { peerGroup }) } };
  }
  const group = findEc2Resource(topology, 'SecurityGroup', id);
  const separate = topology.ingress.get(id) ?? [];
  const revoked = [...filterObjects(group?.['SecurityGroupIngress']), ...separate].find(
    (rule) => getRuleRevoker(rule) !== undefined && ruleIncludesPort(rule, port),
  );
  const revocationNote = revoked
    ? ` (deleting the identical rule ${getRuleRevoker(revoked)} revoked it; change the rule in an update to restore it)`
    : '';
  const text = `security group ${id} does not allow inbound ${formatTraffic(port)} from ${peer.name}${revocationNote}`;
  return toUnreachable('SecurityGroup', id, 'SecurityGroupIngress', text);
}

function formatAssumption(id: string, direction: TrafficDirection): string {
  return `Security group ${id} allows the required ${direction}bound traffic`;
}

const ALL_TRAFFIC: JsonObject = { IpProtocol: '-1', CidrIp: '0.0.0.0/0' };
const ALL_TRAFFIC_IPV6: JsonObject = { IpProtocol: '-1', CidrIpv6: '::/0' };

/** Returns a group's inline and standalone rules, or undefined for an external group. */
export function listRules(
  topology: NetworkTopology,
  id: string,
  direction: TrafficDirection,
): readonly JsonObject[] | undefined {
  const group = findEc2Resource(topology, 'SecurityGroup', id);
  const isDefault = topology.vpcsByDefaultGroup.has(id);
  if (group === undefined && !isDefault) return undefined;
  const foreign = topology.external.foreignRules?.[id]?.[direction] ?? [];
  const added = (direction === 'in' ? topology.ingress : topology.egress).get(id) ?? [];
  if (direction === 'in') {
    const selfRules = isDefault ? [{ IpProtocol: '-1', SourceSecurityGroupId: id }] : [];
    const byName = topology.ingress.get(asNonEmptyString(group?.['GroupName']) ?? '') ?? [];
    const declared = [...filterObjects(group?.['SecurityGroupIngress']), ...added, ...byName];
    return [...selfRules, ...declared.filter((rule) => !getRuleRevoker(rule)), ...foreign];
  }
  // The template's first egress rule replaces the default allow-all rule.
  const rules = [...filterObjects(group?.['SecurityGroupEgress']), ...added];
  return [...(rules.length === 0 ? [ALL_TRAFFIC, ALL_TRAFFIC_IPV6] : rules), ...foreign];
}

/** Keeps the real rules of a group that no stack declares, so that an update cannot remove them. */
export function addForeignRules(topology: NetworkTopology, id: string, real: GroupRules): void {
  const select = (direction: TrafficDirection) => {
    const declared = (listRules(topology, id, direction) ?? []).map(identifyRule);
    return real[direction].filter((rule) => !declared.includes(identifyRule(rule)));
  };
  const { external } = topology;
  external.foreignRules = {
    ...external.foreignRules,
    [id]: { in: select('in'), out: select('out') },
  };
}

function identifyRule(rule: JsonObject): string {
  const protocol = String(rule['IpProtocol']).toLowerCase().replace(/^6$/, 'tcp');
  const ports = protocol === '-1' ? [] : [rule['FromPort'], rule['ToPort']];
  const peers = Object.keys(rule).filter((key) =>
    /^Cidr|^(Source|Destination).*(Group|List)Id$/.test(key),
  );
  return [protocol, ...ports, ...peers.map((key) => rule[key])].join(' ');
}
