/** One CAA record, such as `0 issue "amazon.com"`. */
export interface CaaRecord {
  readonly flags: number;
  readonly tag: string;
  readonly value: string;
}

/** https://docs.aws.amazon.com/acm/latest/userguide/setup-caa.html */
const AMAZON_ISSUERS = ['amazon.com', 'amazontrust.com', 'awstrust.com', 'amazonaws.com'];
const KNOWN_TAGS = ['issue', 'issuewild', 'iodef'];
const CRITICAL_FLAG = 128;

/** Applies RFC 8659 to the closest CAA record set of a host. */
export function allowsAmazon(host: string, records: readonly CaaRecord[]): boolean {
  if (records.some(({ flags, tag }) => flags & CRITICAL_FLAG && !KNOWN_TAGS.includes(tag)))
    return false;
  const hasWildcardRule = host.startsWith('*.') && records.some(({ tag }) => tag === 'issuewild');
  const issuers = records
    .filter(({ tag }) => tag === (hasWildcardRule ? 'issuewild' : 'issue'))
    .map(({ value }) => value.replace(/;.*/s, '').trim().toLowerCase());
  return issuers.length === 0 || issuers.some((issuer) => AMAZON_ISSUERS.includes(issuer));
}
