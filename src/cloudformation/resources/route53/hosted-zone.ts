import { listResourcesOfType, toKnownString } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject, nextInt, toArray } from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition } from '../definition.ts';
import { randomUppercase } from '../generic/random-values.ts';
import { VPC_ID } from '../generic/references.ts';
import { readString } from '../generic/rules.ts';

const PRIVATE_ZONE_TYPES = [
  'AWS::Route53::HostedZone',
  'AWS::ServiceDiscovery::PrivateDnsNamespace',
];

const ZONE_NOT_EMPTY = defineFailure(
  'resource-in-use',
  'The specified hosted zone contains non-required resource record sets and so cannot be deleted.',
  {
    variants: /contains non-required resource record sets/,
    hint: "Delete the zone's other records first. Their names then no longer resolve.",
  },
);

/**
 * A VPC can have one private hosted zone per domain. A private Cloud Map namespace creates one too.
 * Source: Route 53 API, CreateHostedZone: ConflictingDomainExists; message from
 * https://github.com/docker-archive/ecs-plugin/issues/186
 */
export const checkPrivateZoneConflict: Precondition = (zone, store, ownId) => {
  const name = getZoneName(zone);
  const vpcs = listVpcs(zone);
  if (name === undefined || vpcs.length === 0) return undefined;
  for (const [id, other] of PRIVATE_ZONE_TYPES.flatMap((type) =>
    listResourcesOfType(store, type),
  )) {
    const shared = listVpcs(other).find(([vpc]) => vpcs.some(([item]) => item === vpc));
    if (id === ownId || shared === undefined || getZoneName(other) !== name) continue;
    const [vpc, region] = shared;
    const where = region === undefined ? vpc : `${vpc} in region ${region}`;
    const message = `The VPC ${where} has already been associated with the hosted zone ${toKnownString(other['HostedZoneId']) ?? id} with the same domain name.`;
    return { message };
  }
  return undefined;
};

function getZoneName({ Name }: JsonObject): string | undefined {
  return toKnownString(Name)?.toLowerCase().replace(/\.$/, '');
}

/** Returns an empty list for a public zone. */
function listVpcs({
  Vpc,
  VPCs,
}: JsonObject): (readonly [id: string, region?: string | undefined])[] {
  const value = toArray(VPCs).map(
    (item) => [readString(item, 'VPCId'), readString(item, 'VPCRegion')] as const,
  );
  return [...value, [toKnownString(Vpc), undefined] as const].flatMap(([vpc, region]) =>
    vpc === undefined ? [] : [[vpc, region] as const],
  );
}

export const route53HostedZone: ResourceDefinition = {
  type: 'AWS::Route53::HostedZone',
  generateId: (random) => `Z${randomUppercase(random, 20)}`,
  attributes: ({ random }) => ({
    NameServers: ['com', 'net', 'org', 'co.uk'].map(
      (domain) => `ns-${nextInt(random, 2048)}.awsdns-${nextInt(random, 64)}.${domain}`,
    ),
  }),
  references: { 'VPCs.VPCId': VPC_ID },
  preconditions: [checkPrivateZoneConflict],
  dependents: {
    by: {
      'AWS::Route53::RecordSet': ['HostedZoneId'],
      'AWS::Route53::RecordSetGroup': ['HostedZoneId'],
    },
    failure: () => ZONE_NOT_EMPTY.create(),
  },
  failures: [ZONE_NOT_EMPTY],
};
