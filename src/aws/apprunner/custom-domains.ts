import { getMember, type JsonObject, nextHex32 } from '../../base/common/index.ts';
import { listKnownStrings, listResourcesOfType, type ResourceStore } from '../resources/index.ts';
import type { AppRunnerContext } from './context.ts';
import { AppRunnerException, invalidRequest } from './exception.ts';
import { type AppRunnerService, type CustomDomain, TYPES } from './model.ts';
import { toPage } from './pages.ts';
import { requireService, requireStatus } from './services.ts';

const DOMAIN_NAME = /^[A-Za-z0-9*.-]{1,255}$/;

export function associateCustomDomain(context: AppRunnerContext, request: JsonObject): JsonObject {
  const { random, state } = context;
  const service = requireService(context, request);
  requireStatus(service, 'RUNNING', 'PAUSED');
  const { DomainName: name, EnableWWWSubdomain } = request;
  if (typeof name !== 'string' || !DOMAIN_NAME.test(name))
    throw invalidRequest('DomainName is not valid.');
  const owner = Object.values(state.services).find(({ customDomains }) =>
    customDomains.some((domain) => domain.name === name),
  );
  if (owner !== undefined) throw invalidRequest(`${name} is already associated with ${owner.name}`);
  const hasWww = EnableWWWSubdomain !== false;
  const base = name.replace(/^\*\./, '');
  const hosts = [base, `${nextHex32(random)}.${base}`, ...(hasWww ? [`www.${base}`] : [])];
  const records = hosts.map((host) => ({
    name: `_${nextHex32(random)}.${host}.`,
    value: `_${nextHex32(random)}.acm-validations.aws.`,
  }));
  service.customDomains.push({ name, hasWww, records });
  // The validation records appear only in later responses.
  const CustomDomain = { DomainName: name, EnableWWWSubdomain: hasWww, Status: 'creating' };
  return { ...describeTargets(context, service), CustomDomain };
}

export function describeCustomDomains(context: AppRunnerContext, request: JsonObject): JsonObject {
  const service = requireService(context, request);
  const domains = service.customDomains.map((domain) => describeDomain(context, domain));
  return { ...describeTargets(context, service), ...toPage(request, 'CustomDomains', domains) };
}

export function disassociateCustomDomain(
  context: AppRunnerContext,
  request: JsonObject,
): JsonObject {
  const service = requireService(context, request);
  const domain = service.customDomains.find(({ name }) => name === request['DomainName']);
  if (domain === undefined) {
    const message = `No custom domain ${request['DomainName']} found for the provided service`;
    throw new AppRunnerException('ResourceNotFoundException', message);
  }
  service.customDomains = service.customDomains.filter((other) => other !== domain);
  const CustomDomain = { ...describeDomain(context, domain), Status: 'deleting' };
  return { ...describeTargets(context, service), CustomDomain };
}

function describeTargets(
  { account }: AppRunnerContext,
  { arn, url }: AppRunnerService,
): JsonObject {
  const VpcDNSTargets = listResourcesOfType(account.other, TYPES.ingress)
    .filter(([, model]) => model['ServiceArn'] === arn)
    .map(([id, { DomainName = '', IngressVpcConfiguration }]) => ({
      VpcIngressConnectionArn: id,
      VpcId: getMember(IngressVpcConfiguration, 'VpcId') ?? '',
      DomainName,
    }));
  return { DNSTarget: url, ServiceArn: arn, VpcDNSTargets };
}

/** A domain is active while Route 53 has all of its validation records. */
function describeDomain({ account }: AppRunnerContext, domain: CustomDomain): JsonObject {
  const records = domain.records.map(({ name, value }) => ({
    Name: name,
    Type: 'CNAME',
    Value: value,
    Status: hasCname(account.other, name, value) ? 'SUCCESS' : 'PENDING_VALIDATION',
  }));
  const isValidated = records.every(({ Status }) => Status === 'SUCCESS');
  return {
    DomainName: domain.name,
    EnableWWWSubdomain: domain.hasWww,
    CertificateValidationRecords: records,
    Status: isValidated ? 'active' : 'pending_certificate_dns_validation',
  };
}

function hasCname(store: ResourceStore, name: string, value: string): boolean {
  const normalize = (host: unknown) => String(host).toLowerCase().replace(/\.$/, '');
  return listResourcesOfType(store, 'AWS::Route53::RecordSet').some(
    ([, { Name, Type, ResourceRecords }]) =>
      Type === 'CNAME' &&
      normalize(Name) === normalize(name) &&
      listKnownStrings(ResourceRecords).map(normalize).includes(normalize(value)),
  );
}
