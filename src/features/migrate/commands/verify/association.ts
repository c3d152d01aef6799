/** Whether App Runner has the custom domain, and how to restore it. */
import { quoteShellWord } from '../../../../base/common/index.ts';
import { type Aws, readAll, unlessNotFound } from '../../../../base/sdk/index.ts';
import { type Blocker, CUTOVER_TTL_SECONDS, findSimpleCname, normalizeName } from '../../index.ts';
import { readRecords } from '../zones.ts';
import type { LiveMigration } from './live.ts';

/** Returns undefined if the service is deleted. */
export async function readCustomDomains({
  reader,
  migration: { appRunner },
}: LiveMigration): Promise<readonly Aws.CustomDomain[] | undefined> {
  const read = readAll(reader, 'apprunner', 'DescribeCustomDomains', { ServiceArn: appRunner.arn });
  const response = await unlessNotFound(/^ResourceNotFound/, read);
  return response && (response.CustomDomains ?? []);
}

/** App Runner does not show its certificate. An association is active once that is validated and bound. */
export async function checkAssociation(live: LiveMigration): Promise<Blocker[]> {
  const { domain, host, region, appRunner, adoptedRoot } = live.migration;
  if (!domain) return [];
  const domains = await readCustomDomains(live);
  // The service is deleted, which its status shows.
  if (!domains) return [];
  const found = domains.find((it) => normalizeName(it.DomainName ?? '') === host);
  // AWS returns lowercase values, although its API model has uppercase ones.
  const status = found?.Status?.toUpperCase();
  if (status === 'ACTIVE') return [];
  const options = `--region ${quoteShellWord(region)} --service-arn ${quoteShellWord(appRunner.arn)} --domain-name ${quoteShellWord(host)}`;
  const problem = `App Runner service ${appRunner.name} cannot serve ${host}`;
  if (!found) {
    const message = `${problem}, because the custom domain is not associated with it.`;
    const hint = `Unless the hand-over is done and you want no rollback, associate the domain, and run "migrate status" for its validation records. Add --no-enable-www-subdomain if enable_www_subdomain is false in ${adoptedRoot}: aws apprunner associate-custom-domain ${options}`;
    return [{ key: 'domain_not_associated', message, hint }];
  }
  const message = `${problem}, because the custom domain is ${status}, not ACTIVE.`;
  const hint = status?.endsWith('_FAILED')
    ? `Remove the association, and run "migrate status" to create it again: aws apprunner disassociate-custom-domain ${options}`
    : await describeValidation(live, status === 'DELETING' ? {} : found);
  return [{ key: 'domain_not_active', message, hint }];
}

async function describeValidation(
  { reader, migration: { zone, domain } }: LiveMigration,
  { CertificateValidationRecords = [] }: Aws.CustomDomain,
): Promise<string> {
  const Changes: object[] = [];
  for (const { Name = '', Value = '' } of CertificateValidationRecords) {
    const name = normalizeName(Name);
    if (findSimpleCname(await readRecords(reader, zone, name), Value)) continue;
    // Another TTL would be drift in the adopted root.
    const TTL =
      domain?.validationRecords.find((it) => it.name === name)?.ttl ?? CUTOVER_TTL_SECONDS;
    const ResourceRecordSet = { Name, Type: 'CNAME', TTL, ResourceRecords: [{ Value }] };
    Changes.push({ Action: 'UPSERT', ResourceRecordSet });
  }
  return Changes.length === 0
    ? 'Wait for App Runner, and run "migrate status" again.'
    : `Create the validation records of its certificate, and wait until the domain is active: aws route53 change-resource-record-sets --hosted-zone-id ${quoteShellWord(zone?.id ?? '')} --change-batch ${quoteShellWord(JSON.stringify({ Changes }))}`;
}
