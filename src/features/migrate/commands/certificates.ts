import { type AccountReader, type Aws, readAll, unlessNotFound } from '../../../base/sdk/index.ts';
import { normalizeName } from '../index.ts';

/** By default, ListCertificates returns only the first two. */
const KEY_TYPES = [
  'RSA_1024',
  'RSA_2048',
  'RSA_3072',
  'RSA_4096',
  'EC_prime256v1',
  'EC_secp384r1',
  'EC_secp521r1',
] as const;

/**
 * Describes the certificates, in any status, that cover one of the hosts or share its validation
 * record.
 *
 * @throws ReadError
 */
export async function readCertificates(
  reader: AccountReader,
  hosts: readonly string[],
): Promise<readonly Aws.CertificateDetail[]> {
  if (hosts.length === 0) return [];
  const names = hosts.flatMap((host) => {
    const name = host.replace(/^\*\./, '');
    return [name, `*.${name}`, host.replace(/^[^.]+/, '*')];
  });
  const isRelevant = (domain = '', others: readonly string[] = []) =>
    [domain, ...others].some((name) => names.includes(normalizeName(name)));
  const { CertificateSummaryList = [] } = await readAll(reader, 'acm', 'ListCertificates', {
    Includes: { keyTypes: [...KEY_TYPES] },
  });
  const responses = await Promise.all(
    CertificateSummaryList.filter(
      ({
        DomainName,
        SubjectAlternativeNameSummaries: others,
        HasAdditionalSubjectAlternativeNames: hasMore,
      }) => others === undefined || hasMore || isRelevant(DomainName, others),
    ).map(({ CertificateArn }) => reader.read('acm', 'DescribeCertificate', { CertificateArn })),
  );
  return responses
    .flatMap(({ Certificate }) => Certificate ?? [])
    .filter((one) => isRelevant(one.DomainName, one.SubjectAlternativeNames));
}

/** Returns undefined if the certificate does not exist. */
export async function findCertificate(reader: AccountReader, CertificateArn: string) {
  const read = reader.read('acm', 'DescribeCertificate', { CertificateArn });
  return (await unlessNotFound(/NotFound/, read))?.Certificate;
}
