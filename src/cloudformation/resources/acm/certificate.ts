import { defineFailure, formatArn, nextUuid } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { IN_USE_HINT } from '../generic/rules.ts';

const CERTIFICATE_IN_USE = defineFailure(
  'certificate-in-use',
  'Certificate {arn} in account {account} is in use.',
  { variants: /^Certificate .+ is in use/, hint: IN_USE_HINT },
);

export const acmCertificate: ResourceDefinition = {
  type: 'AWS::CertificateManager::Certificate',
  attributes: ({ env, random }) => {
    const arn = formatArn('acm', env, `certificate/${nextUuid(random)}`);
    return { Id: arn, CertificateArn: arn };
  },
  dependents: {
    by: {
      'AWS::ApiGateway::DomainName': ['CertificateArn', 'RegionalCertificateArn'],
      'AWS::ApiGatewayV2::DomainName': ['DomainNameConfigurations.CertificateArn'],
      'AWS::CloudFront::Distribution': ['DistributionConfig.ViewerCertificate.AcmCertificateArn'],
      'AWS::ElasticLoadBalancingV2::Listener': ['Certificates.CertificateArn'],
      'AWS::ElasticLoadBalancingV2::ListenerCertificate': ['Certificates.CertificateArn'],
    },
    failure: (arn) => CERTIFICATE_IN_USE.create({ arn, account: String(arn.split(':')[4]) }),
  },
  failures: [CERTIFICATE_IN_USE],
};
