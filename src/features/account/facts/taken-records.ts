// Finds the DNS record that keeps CloudFormation from creating one.

import { getMember, type JsonObject, type JsonValue } from '../../../base/common/index.ts';
import type { Aws } from '../../../base/sdk/index.ts';
import { hasLateReference } from '../../../input/language/index.ts';
import { addMissing, type Facts } from './facts.ts';
import type { Claim, Holder } from './name-claim.ts';
import { listResources } from './references.ts';

/**
 * CloudFormation adopts an identical record, and was seen to overwrite a CNAME record.
 * Source: https://github.com/aws-cloudformation/cloudformation-coverage-roadmap/issues/560 and 330
 */
export async function findBlockingRecord(
  facts: Facts,
  { name, key, properties }: Claim,
): Promise<readonly Holder[]> {
  const { reader, unchecked } = facts;
  const HostedZoneId = key['HostedZoneId'] ?? (await findZoneId(facts, key['HostedZoneName']));
  const skip = (reason: string) => {
    unchecked.push({ subject: `whether the DNS record ${name} is taken`, reason });
    return [];
  };
  if (HostedZoneId === undefined) return skip('no single hosted zone has the name');
  const { Type: type, SetIdentifier: setId } = properties;
  if (typeof type !== 'string' || hasLateReference(setId ?? '')) return skip('it is not known yet');
  // A name has at most 100 weighted records of a type, and a page has 300.
  const { ResourceRecordSets = [] } = await reader.read('route53', 'ListResourceRecordSets', {
    HostedZoneId,
    StartRecordName: normalizeName(name).replace('*', '\\052'),
  });
  const records = ResourceRecordSets.filter(
    ({ Name }) => normalizeName(Name) === normalizeName(name),
  );
  const toHolder = ({ Type, SetIdentifier }: Aws.ResourceRecordSet) => [
    {
      physicalId: name,
      differences: { Type: String(Type), ...(SetIdentifier && { SetIdentifier }) },
    },
  ];
  const beside = records.find(({ Type }) => Type !== type && [Type, type].includes('CNAME'));
  if (beside !== undefined) return toHolder(beside);
  const same = records.find((one) => one.Type === type && one.SetIdentifier === setId?.toString());
  if (same === undefined) return [];
  if (type !== 'CNAME' && isDifferent(same, properties)) return toHolder(same);
  return skip('it exists, and CloudFormation may adopt or overwrite it');
}

/** Also records that no zone has the name, unless a template may create one. */
async function findZoneId(facts: Facts, DNSName = ''): Promise<string | undefined> {
  const { HostedZones = [] } = await facts.reader.read('route53', 'ListHostedZonesByName', {
    DNSName,
  });
  const zones = HostedZones.filter(({ Name }) => normalizeName(Name) === normalizeName(DNSName));
  const mayCreate = listResources(facts.templates.head).some(
    ({ type, properties }) =>
      (type === 'AWS::Route53::HostedZone' ||
        type.endsWith('DnsNamespace') ||
        'ServiceToken' in properties) &&
      JSON.stringify(properties).toLowerCase().includes(normalizeName(DNSName)),
  );
  if (zones.length === 0 && DNSName !== '' && !mayCreate)
    addMissing(facts, 'hosted_zones', DNSName);
  return zones.length === 1 ? zones[0]?.Id?.split('/').at(-1) : undefined;
}

/** A reference that is still unresolved is to a new resource, at which no record can point. */
function isDifferent(record: Aws.ResourceRecordSet, properties: JsonObject): boolean {
  const { AliasTarget: alias, ResourceRecords: values } = properties;
  if ((alias === undefined) !== (record.AliasTarget === undefined)) return true;
  const wanted = [getMember(alias, 'DNSName') ?? values ?? []].flat();
  if (wanted.some(hasLateReference)) return true;
  if (JSON.stringify(wanted).includes('{{')) return false;
  const actual = record.ResourceRecords?.map(({ Value }) => Value) ?? [];
  const toText = (all: readonly (JsonValue | undefined)[]) =>
    all
      .map((value) => normalizeName(String(value)).replace(/^dualstack\./, ''))
      .sort()
      .join();
  return toText(wanted) !== toText(record.AliasTarget ? [record.AliasTarget.DNSName] : actual);
}

/** Route 53 returns names in lowercase, with a trailing dot and an escaped asterisk. */
export function normalizeName(name = ''): string {
  return name.toLowerCase().replace(/\.$/, '').replaceAll('\\052', '*');
}
