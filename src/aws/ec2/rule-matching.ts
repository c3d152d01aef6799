import {
  asNonEmptyString,
  type CidrBlock,
  containsBlock,
  isObject,
  type JsonObject,
  type JsonValue,
  parseCidrBlock,
} from '../../base/common/index.ts';
import { isDeferredValue } from '../resources/index.ts';

/** The remote end of a connection. */
export interface NetworkPeer {
  /** Used in messages, such as `the internet`. */
  readonly name: string;
  readonly addresses: 'public' | 'public-ipv6' | 'unknown' | readonly CidrBlock[];
  readonly securityGroups: readonly string[];
}

export const INTERNET: NetworkPeer = {
  name: 'the internet',
  addresses: 'public',
  securityGroups: [],
};
export const INTERNET_IPV6: NetworkPeer = { ...INTERNET, addresses: 'public-ipv6' };

/** `maybe` means that the addresses might or might not include the peer's. */
export type AddressMatch = 'yes' | 'maybe' | 'no';

/** Ranges that are not routable on the internet (RFC 1918, 6598, 3927, 1122, 4193). */
const PRIVATE_RANGES = [
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  '169.254.0.0/16',
  '127.0.0.0/8',
  '240.0.0.0/4',
  'fc00::/7',
  'fe80::/10',
  '::1/128',
].flatMap((text) => parseCidrBlock(text) ?? []);

export function matchCidr(text: string, { addresses }: NetworkPeer): AddressMatch {
  const block = parseCidrBlock(text);
  if (block === undefined) return 'maybe';
  const isPrivate = PRIVATE_RANGES.some((range) => containsBlock(range, block));
  if (addresses === 'public' || addresses === 'public-ipv6') {
    if (block.width !== (addresses === 'public' ? 32 : 128) || isPrivate) return 'no';
    return block.prefix === 0 ? 'yes' : 'maybe';
  }
  if (addresses === 'unknown') {
    if (block.width !== 32 || text === NO_ADDRESS) return 'no';
    return block.prefix === 0 ? 'yes' : 'maybe';
  }
  if (addresses.some((peerBlock) => containsBlock(block, peerBlock))) return 'yes';
  return addresses.some((peerBlock) => containsBlock(peerBlock, block)) ? 'maybe' : 'no';
}

/** Used in rules that are meant to match no traffic. */
const NO_ADDRESS = '255.255.255.255/32';

/** EC2 never adds a rule without a group, prefix list or CIDR block, so it does not match. */
export function matchRulePeer(rule: JsonObject, peer: NetworkPeer): AddressMatch {
  const group = rule['SourceSecurityGroupId'] ?? rule['DestinationSecurityGroupId'];
  const reference = group ?? rule['SourceSecurityGroupName'];
  if ([reference, rule['CidrIp'], getPrefixList(rule)].some(isDeferredValue)) return 'maybe';
  if (asNonEmptyString(reference) !== undefined)
    return peer.securityGroups.includes(String(reference)) ? 'yes' : 'no';
  if (asNonEmptyString(getPrefixList(rule)) !== undefined) return 'maybe';
  const block = asNonEmptyString(rule['CidrIp']) ?? asNonEmptyString(rule['CidrIpv6']);
  return block === undefined ? 'no' : matchCidr(block, peer);
}

export function formatRulePeer(rule: JsonObject): string {
  return (
    asNonEmptyString(getPrefixList(rule) ?? rule['CidrIp'] ?? rule['CidrIpv6']) ?? 'an unknown peer'
  );
}

function getPrefixList(rule: JsonObject): JsonValue | undefined {
  return rule['SourcePrefixListId'] ?? rule['DestinationPrefixListId'];
}

/** Returns a rule's protocol and ports as EC2 stores them. Only TCP, UDP and ICMP have ports. */
export function toPortRange({
  IpProtocol,
  FromPort = null,
  ToPort = null,
}: JsonObject): JsonObject {
  const protocol = String(IpProtocol).toLowerCase();
  const hasPorts = /^(tcp|udp|icmp|icmpv6|1|6|17|58)$/.test(protocol);
  return {
    IpProtocol: protocol === 'all' ? '-1' : protocol,
    ...(hasPorts && { FromPort, ToPort }),
  };
}

/** Names the traffic to a port, which an unresolved reference leaves unknown. */
export function formatTraffic(port: number): string {
  return port > 0 ? `TCP ${port}` : 'TCP traffic';
}

/** A port from an unresolved reference is 0 or NaN, and can be any that the rule opens. */
export function ruleIncludesPort(rule: JsonObject, port: number): boolean {
  const from = port > 0 ? rule['FromPort'] : undefined;
  return includesTcpPort(rule['IpProtocol'], from, rule['ToPort'], port);
}

export function aclEntryIncludesPort(entry: JsonObject, port: number): boolean {
  const ports = isObject(entry['PortRange']) ? entry['PortRange'] : {};
  const mayAllow = !(port > 0) && String(entry['RuleAction']).toLowerCase() === 'allow';
  return includesTcpPort(
    entry['Protocol'],
    mayAllow ? undefined : ports['From'],
    ports['To'],
    port,
  );
}

function includesTcpPort(
  protocol: JsonValue | undefined,
  from: JsonValue | undefined,
  to: JsonValue | undefined,
  port: number,
): boolean {
  const name = String(protocol ?? '-1').toLowerCase();
  if (name === '-1' || name === 'all') return true;
  if (name !== 'tcp' && name !== '6') return false;
  if (from === undefined || Number(from) === -1 || [from, to].some(isDeferredValue)) return true;
  return Number(from) <= port && port <= Number(to ?? from);
}
