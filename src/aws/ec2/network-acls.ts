import { asNonEmptyString, type JsonObject } from '../../base/common/index.ts';
import { formatActorAssumption } from '../actors/index.ts';
import { type Reachability, requireAllPaths, toReachable, toUnreachable } from './reachability.ts';
import {
  aclEntryIncludesPort,
  formatTraffic,
  matchCidr,
  type NetworkPeer,
} from './rule-matching.ts';
import type { TrafficDirection } from './security-groups.ts';
import { findEc2Resource, isTrue, type NetworkTopology } from './topology.ts';

/** A port in every common ephemeral range: 32768 to 60999 (Linux), 49152 and up (IANA). */
const EPHEMERAL_PORT = 50_000;

/** Checks both the request and the response, because network ACLs are stateless. */
export function checkNetworkAcl(
  topology: NetworkTopology,
  subnet: string,
  direction: TrafficDirection,
  peer: NetworkPeer,
  port: number,
): Reachability {
  const acl = findAcl(topology, subnet);
  if (acl === undefined) return toReachable('no known network ACL');
  const reverse = direction === 'out' ? 'in' : 'out';
  const result = requireAllPaths(
    evaluateAcl(acl, direction, peer, port),
    evaluateAcl(acl, reverse, peer, EPHEMERAL_PORT),
  );
  const actor = result.reaches
    ? undefined
    : topology.findActor?.({ kind: 'network-acl', names: [acl.id] });
  if (actor === undefined) return result;
  const claim = `Network ACL ${acl.id} allows the required traffic`;
  return toReachable(acl.id, formatActorAssumption(claim, actor));
}

interface Acl {
  readonly id: string;
  readonly entries: readonly JsonObject[]; // in evaluation order
}

/** Entries of the default ACL. Every ACL ends with an implicit deny. */
const DEFAULT_ENTRIES: readonly JsonObject[] = [true, false].flatMap((Egress) => [
  { Egress, RuleNumber: 100, Protocol: -1, RuleAction: 'allow', CidrBlock: '0.0.0.0/0' },
  { Egress, RuleNumber: 101, Protocol: -1, RuleAction: 'allow', Ipv6CidrBlock: '::/0' },
]);

/** Returns undefined for an external ACL, which is assumed to allow all traffic. */
function findAcl(topology: NetworkTopology, subnet: string): Acl | undefined {
  const associated = topology.aclAssociations.get(subnet)?.at(-1)?.['NetworkAclId'];
  const vpcId = findEc2Resource(topology, 'Subnet', subnet)?.['VpcId'];
  const defaultAcl = findEc2Resource(topology, 'VPC', String(vpcId))?.['DefaultNetworkAcl'];
  const id = asNonEmptyString(associated ?? defaultAcl);
  if (id === undefined) return undefined;
  const isDefault = id === defaultAcl;
  if (!isDefault && findEc2Resource(topology, 'NetworkAcl', id) === undefined) return undefined;
  const entries = [...(topology.aclEntries.get(id) ?? []), ...(isDefault ? DEFAULT_ENTRIES : [])];
  return { id, entries: entries.sort((a, b) => Number(a['RuleNumber']) - Number(b['RuleNumber'])) };
}

function evaluateAcl(
  acl: Acl,
  direction: TrafficDirection,
  peer: NetworkPeer,
  port: number,
): Reachability {
  const { id, entries } = acl;
  const isOut = direction === 'out';
  for (const entry of entries) {
    if (isTrue(entry['Egress']) !== isOut || !aclEntryIncludesPort(entry, port)) continue;
    const block = String(entry['CidrBlock'] ?? entry['Ipv6CidrBlock']);
    const covers = matchCidr(block, peer);
    if (entry['RuleAction'] === 'allow' && covers !== 'no') {
      return covers === 'yes'
        ? toReachable(id)
        : toReachable(id, `The entry for ${block} in network ACL ${id} covers ${peer.name}`);
    }
    if (covers === 'yes') break;
  }
  const traffic = `${formatTraffic(port)} ${isOut ? 'to' : 'from'} ${peer.name}`;
  return toUnreachable('NetworkAcl', id, null, `network ACL ${id} blocks ${traffic}`);
}
