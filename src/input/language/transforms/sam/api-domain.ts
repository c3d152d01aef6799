import {
  type JsonObject,
  type JsonValue,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';
import {
  addReference,
  addResource,
  append,
  getResource,
  reject,
  resolveParameters,
  type SamNode,
} from './expansion.ts';
import { getAtt, hashSuffix, isSet, pick, ref, toAlphanumeric } from './values.ts';

const CLOUDFRONT_HOSTED_ZONE = 'Z2FDTNDATAQYW2';

/** Adds an API's custom domain name, its mappings and its DNS records. */
export function addDomain(node: SamNode, stage: string): void {
  const domain = toObject(node.properties['Domain']);
  if (!isSet(domain)) return;
  const resolved = toObject(resolveParameters(node, domain));
  for (const name of ['DomainName', 'CertificateArn']) {
    if (domain[name] == null)
      reject(node, 'Domain', `Property 'Domain.${name}' is required.`, `Add ${name} under Domain.`);
  }
  const isRest = node.type === 'Api';
  const endpoint = resolved['EndpointConfiguration'] ?? 'REGIONAL';
  const version = isRest && endpoint !== 'PRIVATE' ? '' : 'V2';
  const id = `ApiGatewayDomainName${version}${hashSuffix(resolved['DomainName'])}`;
  const shared = pick(domain, 'DomainName MutualTlsAuthentication');
  const security = pick(domain, 'SecurityPolicy OwnershipVerificationCertificateArn');
  const addressType = pick(domain, 'IpAddressType');
  if (isRest) {
    addResource(node, id, `AWS::ApiGateway::DomainName${version}`, {
      ...shared,
      ...security,
      ...pick(domain, 'Policy EndpointAccessMode'),
      [endpoint === 'REGIONAL' ? 'RegionalCertificateArn' : 'CertificateArn']:
        domain['CertificateArn'],
      EndpointConfiguration: { Types: [endpoint], ...addressType },
    });
  } else {
    const configuration = {
      ...security,
      ...addressType,
      ...pick(domain, 'CertificateArn'),
      EndpointType: endpoint,
    };
    addResource(node, id, 'AWS::ApiGatewayV2::DomainName', {
      ...shared,
      DomainNameConfigurations: [configuration],
    });
  }
  addReference(node, isRest ? `DomainName${version}` : 'DomainName', id);
  const paths = wrapInArray(resolved['BasePath']).flatMap((path) =>
    path && typeof path === 'string' ? path : [],
  );
  for (const path of paths.length > 0 ? paths : [undefined]) {
    const name = toAlphanumeric(path ?? '');
    if (isRest) {
      addResource(
        node,
        `${node.id}${name}BasePathMapping`,
        `AWS::ApiGateway::BasePathMapping${version}`,
        {
          [version ? 'DomainNameArn' : 'DomainName']: ref(id),
          RestApiId: ref(node.id),
          Stage: ref(stage),
          BasePath: path === undefined || domain['NormalizeBasePath'] === false ? path : name,
        },
      );
    } else {
      addResource(node, `${node.id}${name}ApiMapping`, 'AWS::ApiGatewayV2::ApiMapping', {
        DomainName: ref(id),
        ApiId: ref(node.id),
        Stage: ref(stage),
        ApiMappingKey: path?.replace(/^\/|\/$/g, ''),
      });
    }
  }
  const { VpcEndpointId: source } = toObject(resolved['AccessAssociation']);
  if (source) {
    const type = 'DomainNameAccessAssociation';
    addResource(node, type + hashSuffix([source, id]), `AWS::ApiGateway::${type}`, {
      DomainNameArn: ref(id),
      AccessAssociationSourceType: 'VPCE',
      AccessAssociationSource: source,
    });
  }
  if (isSet(domain['Route53'])) addRecords(node, resolved, buildAliasTarget(domain, id, endpoint));
}

function buildAliasTarget(
  { Route53: dns }: JsonObject,
  id: string,
  endpoint: JsonValue,
): JsonObject {
  if (endpoint === 'PRIVATE')
    return pick(dns, 'HostedZoneId=VpcEndpointHostedZoneId DNSName=VpcEndpointDomainName');
  if (endpoint !== 'EDGE')
    return {
      HostedZoneId: getAtt(id, 'RegionalHostedZoneId'),
      DNSName: getAtt(id, 'RegionalDomainName'),
    };
  const DNSName = toObject(dns)['DistributionDomainName'] ?? getAtt(id, 'DistributionDomainName');
  return { HostedZoneId: CLOUDFRONT_HOSTED_ZONE, DNSName };
}

/** APIs in the same hosted zone share a record set group. */
function addRecords(node: SamNode, resolved: JsonObject, target: JsonObject): void {
  const { Route53: given, DomainName: Name = '' } = toObject(node.properties['Domain']);
  const dns = toObject(resolved['Route53']);
  const zone = dns['HostedZoneId'] ?? dns['HostedZoneName'];
  if (zone == null) {
    const message =
      'HostedZoneId or HostedZoneName is required to enable Route53 support on Custom Domains.';
    reject(node, 'Domain', message, 'Add HostedZoneId under Route53.');
  }
  if (dns['SeparateRecordSetGroup'] && dns['SeparateRecordSetGroup'] !== true)
    reject(
      node,
      'Domain',
      "Property 'Domain.Route53.SeparateRecordSetGroup' should be a boolean.",
      'Specify true or false, without quotes.',
    );
  const key = dns['SeparateRecordSetGroup'] ? [zone, resolved['DomainName'] ?? null] : zone;
  const id = `RecordSetGroup${hashSuffix(key)}`;
  const earlier = toObject(getResource(node.expansion, id)['Properties']);
  const group = isSet(earlier)
    ? earlier
    : addResource(
        node,
        id,
        'AWS::Route53::RecordSetGroup',
        pick(given, 'HostedZoneId HostedZoneName'),
      );
  const AliasTarget = { ...target, ...pick(given, 'EvaluateTargetHealth') };
  for (const Type of dns['IpV6'] === true ? ['A', 'AAAA'] : ['A'])
    append(group, 'RecordSets', {
      Name,
      Type,
      AliasTarget,
      ...pick(given, 'Region SetIdentifier'),
    });
}
