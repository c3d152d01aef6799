import {
  APP_RUNNER_OPERATIONS as API,
  type AppRunnerContext,
  AppRunnerException,
  createAppRunnerContext,
} from '../../aws/apprunner/index.ts';
import {
  filterObjects,
  getMember,
  type JsonValue,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { HandlerEffect } from '../../base/events/index.ts';
import { recordAssumptionOnce } from '../../runtime/loop/assumptions.ts';
import { createEcsContext, getAccount, listResourceStores } from '../../runtime/world/index.ts';
import {
  type CnameRecord,
  deleteCname,
  findHostedZone,
  type HostedZone,
  upsertCname,
} from './cname-records.ts';
import type { HandlerCall, HandlerStep, ModeledHandler } from './modeled-handler.ts';

/** One poll of the waiter for Route 53 changes. */
const SYNC_SECONDS = 30;

/**
 * Associates a domain with an App Runner service and maintains its DNS records. Copilot's handlers
 * for environment and network load balancer aliases have the same type name, but no `ServiceARN`.
 * Source: aws/copilot-cli, cf-custom-resources/lib/custom-domain-app-runner.js
 */
export const customDomain: ModeledHandler = {
  name: 'copilot-custom-domain',
  timeoutReason: 'Lambda took longer than 14.5 minutes to update custom domain',
  matches: ({ ResourceType: type, ResourceProperties: properties }) =>
    type === 'Custom::CustomDomainFunction' &&
    ['ServiceARN', 'CustomDomain', 'AppDNSName'].every(
      (key) => typeof properties[key] === 'string',
    ),
  getPhysicalId: ({ ResourceProperties: { CustomDomain } }) =>
    `/associate-domain-app-runner/${CustomDomain}`,
  getHint: ({ RequestType: type, ResourceProperties: { CustomDomain, AppDNSName } }) =>
    type === 'Delete'
      ? `Check the service and the CNAME record of ${CustomDomain}, then delete the stack again. To keep the domain, set DeletionPolicy to Retain before you delete.`
      : `Use a subdomain of ${AppDNSName} that no other App Runner service has.`,
  step: changeDomain,
};

interface DomainChange {
  readonly appRunner: AppRunnerContext;
  readonly zone: HostedZone;
  readonly domain: string;
  readonly serviceArn: string;
  /** Collects the changes, which remain if a later one fails. */
  readonly effects: HandlerEffect[];
}

function changeDomain({ world, stack, request, state, record }: HandlerCall): HandlerStep {
  if (state['isChanged'] === true) return { type: 'succeeded', data: {} };
  const { ServiceARN, CustomDomain, AppDNSName } = request.ResourceProperties;
  const [serviceArn, domain] = [String(ServiceARN), String(CustomDomain)];
  const key = toEnvironmentKey(stack.place);
  const account = getAccount(world, key);
  if (!Object.hasOwn(account.apprunner?.services ?? {}, serviceArn)) {
    return { type: 'unknown', because: `service ${serviceArn} is not running` };
  }
  // AppDNSRole gives access to the zone, which can be in another account.
  const stores = [account.other, ...listResourceStores(world, stack.place, 'everywhere')];
  const zone = findHostedZone(account.other, stores, String(AppDNSName));
  if (zone.id === undefined) {
    recordAssumptionOnce(world, `Hosted zone ${zone.name} exists (no local stack creates it)`);
  }
  const appRunner = createAppRunnerContext(account, createEcsContext(world, key));
  const change: DomainChange = { appRunner, zone, domain, serviceArn, effects: [] };
  const reason = catchException(() =>
    request.RequestType === 'Delete' ? removeDomain(change) : addDomain(change),
  );
  record(change.effects);
  if (reason !== undefined) return { type: 'failed', reason };
  return { type: 'waiting', seconds: SYNC_SECONDS, state: { isChanged: true } };
}

/** Returns the message if App Runner rejects a request. */
function catchException(call: () => string | undefined): string | undefined {
  try {
    return call();
  } catch (error) {
    if (!(error instanceof AppRunnerException)) throw error;
    return error.message;
  }
}

/** Returns the reason for a failure. */
function addDomain(change: DomainChange): string | undefined {
  const { appRunner, zone, domain, serviceArn, effects } = change;
  const rejection = catchException(() => {
    API.associateCustomDomain(appRunner, { ServiceArn: serviceArn, DomainName: domain });
    effects.push({ kind: 'domain-associated', domain, serviceArn });
    return undefined;
  });
  if (rejection?.includes(`${domain} is already associated with`) === false) return rejection;
  const { target, description } = describeDomain(change);
  for (const record of listRecords(domain, target, description)) {
    const error = upsertCname(zone, record);
    if (error !== undefined) return `update record ${record.name}: ${error}`;
    effects.push({ kind: 'record-written', zone: zone.name, ...record });
  }
  return description === undefined // Another service has the domain.
    ? `update validation records for domain ${domain}: domain ${domain} is not associated`
    : undefined;
}

/** Returns the reason for a failure. The records are deleted in parallel, so all are tried. */
function removeDomain(change: DomainChange): string | undefined {
  const { appRunner, zone, domain, serviceArn, effects } = change;
  const { target, description } = describeDomain(change);
  if (description === undefined) return undefined;
  API.disassociateCustomDomain(appRunner, { ServiceArn: serviceArn, DomainName: domain });
  effects.push({ kind: 'domain-disassociated', domain, serviceArn });
  let reason: string | undefined;
  for (const record of listRecords(domain, target, description)) {
    const outcome = deleteCname(zone, record);
    if (outcome === 'deleted') effects.push({ kind: 'record-deleted', zone: zone.name, ...record });
    if (outcome !== 'changed') continue;
    reason ??= `update record ${record.name}: Tried to delete resource record set [name='${record.name}.', type='CNAME'] but the values provided do not match the current values`;
  }
  return reason;
}

function describeDomain({ appRunner, serviceArn, domain }: DomainChange) {
  let token: JsonValue | undefined;
  for (;;) {
    const request = { ServiceArn: serviceArn, ...(token && { NextToken: token }) };
    const { DNSTarget, CustomDomains, NextToken } = API.describeCustomDomains(appRunner, request);
    const description = filterObjects(CustomDomains).find((one) => one['DomainName'] === domain);
    if (description !== undefined || !NextToken) return { target: String(DNSTarget), description };
    token = NextToken;
  }
}

function listRecords(
  domain: string,
  target: string,
  description: JsonValue | undefined,
): readonly (CnameRecord & { readonly purpose: 'domain' | 'validation' })[] {
  const validation = filterObjects(getMember(description, 'CertificateValidationRecords'));
  return [
    { purpose: 'domain', name: domain, value: target },
    ...validation.map(({ Name, Value }) => ({
      purpose: 'validation' as const,
      name: String(Name).replace(/\.$/, ''),
      value: String(Value),
    })),
  ];
}
