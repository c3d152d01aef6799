import { unlessNotFound } from '../../../base/sdk/index.ts';
import { addMissing, addResource, isDescribed, isOwned } from './facts.ts';
import { ABSENT, type Reader } from './reader.ts';

const TYPE = 'AWS::CertificateManager::Certificate';

/** AWS does not document whether a listener rejects these. */
const UNDECIDED = ['EXPIRED', 'INACTIVE', 'REVOKED'];

/** Reads the status of the certificates that listeners use. */
export const certificateReader: Reader = {
  actions: ['acm:DescribeCertificate'],
  describe: (arn) => `certificate ${arn}`,
  find: ({ templates }) => templates.references.certificates,
  async read(facts, arn) {
    const [, , service, region, account] = arn.split(':');
    const isKnown = isOwned(facts, TYPE, arn) || isDescribed(facts, 'certificates', arn, TYPE);
    if (isKnown || service !== 'acm' || account !== facts.accountId) return undefined;
    // A load balancer finds only the certificates of its own Region.
    const reply =
      region === facts.reader.region
        ? await unlessNotFound(
            /^ResourceNotFound/,
            facts.reader.read('acm', 'DescribeCertificate', { CertificateArn: arn }),
          )
        : undefined;
    if (reply === undefined) {
      addMissing(facts, 'certificates', arn);
      return ABSENT;
    }
    const Status = reply.Certificate?.Status;
    if (Status !== undefined) addResource(facts, TYPE, arn, { Status });
    if (Status !== undefined && UNDECIDED.includes(Status))
      facts.unchecked.push({
        subject: `whether the load balancer and its clients accept certificate ${arn}`,
        reason: `its status is ${Status}`,
      });
    return Status;
  },
};
