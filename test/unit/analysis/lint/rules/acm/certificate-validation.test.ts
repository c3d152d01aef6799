import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../../../src/base/common/index.ts';
import { compiled } from '../../../../input/language/compiled.ts';
import { lintWith } from '../../lint-with.ts';

const Zone = { Type: 'AWS::Route53::HostedZone', Properties: { Name: 'shop.example' } };
const inside = { ...Zone, Properties: { ...Zone.Properties, VPCs: [{ VPCId: 'vpc-1' }] } };
const Servers = {
  Type: 'AWS::Route53::RecordSet',
  Properties: { Type: 'NS', ResourceRecords: { 'Fn::GetAtt': ['Zone', 'NameServers'] } },
};
const byDns = (HostedZoneId?: JsonObject | string) => ({
  ValidationMethod: 'DNS',
  DomainValidationOptions: [{ DomainName: 'shop.example', ...(HostedZoneId && { HostedZoneId }) }],
});

const rows: readonly {
  readonly what: string;
  readonly certificate: JsonObject;
  readonly others?: JsonObject;
  readonly until?: string;
}[] = [
  { what: 'with email validation', certificate: {}, until: 'its validation email is approved' },
  {
    what: 'with DNS validation and no hosted zone',
    certificate: byDns(),
    until: 'you create its DNS validation record',
  },
  { what: 'validated in an existing zone', certificate: byDns('Z0123') },
  {
    what: 'validated in a new zone',
    certificate: byDns({ Ref: 'Zone' }),
    until: 'its domain is delegated to Zone',
  },
  {
    what: 'validated in a new zone that its parent delegates to',
    certificate: byDns({ Ref: 'Zone' }),
    others: { Servers },
  },
  {
    what: 'validated in a private zone',
    certificate: byDns({ Ref: 'Zone' }),
    others: { Zone: inside },
    until: 'its DNS record is in a public zone',
  },
  { what: 'from a private CA', certificate: { CertificateAuthorityArn: 'arn' } },
];

for (const { what, certificate, others, until } of rows) {
  test(`a certificate ${what} ${until === undefined ? 'does not block the stack' : `blocks the stack until ${until}`}`, () => {
    const Properties = { DomainName: 'shop.example', ...certificate };
    const Certificate = { Type: 'AWS::CertificateManager::Certificate', Properties };
    const stack = compiled({ Resources: { Zone, ...others, Certificate } });
    const found = lintWith('acm/certificate-validation', stack);
    const title = `On AWS, Certificate blocks the stack until ${until}`;
    assert.deepEqual(
      found.map((one) => one.title),
      until === undefined ? [] : [title],
    );
  });
}

test('a new certificate in a zone that the stack already has is not reported', () => {
  const Properties = { DomainName: 'shop.example', ...byDns({ Ref: 'Zone' }) };
  const Certificate = { Type: 'AWS::CertificateManager::Certificate', Properties };
  const stack = compiled({ Resources: { Zone, Certificate } });
  const isNew = ({ logicalId }: { readonly logicalId: string }) => logicalId === 'Certificate';
  assert.deepEqual(lintWith('acm/certificate-validation', { ...stack, isNew }), []);
});
