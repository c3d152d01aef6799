import { extractName, UserError } from '../../base/common/index.ts';
import {
  type AccountReader,
  type Aws,
  ReadError,
  readAll,
  tryRead,
  unlessNotFound,
} from '../../base/sdk/index.ts';

export interface ServiceName {
  readonly cluster: string;
  readonly name: string;
  /** Known from an ARN. */
  readonly region?: string;
  readonly account?: string;
}

const ARN = String.raw`arn:[\w-]+:ecs:([\w-]+):(\d{12}):`;
const REFERENCE = new RegExp(
  String.raw`^(?:(?:${ARN}cluster/)?([\w-]+)/)?(?:${ARN}service/(?:([\w-]+)/)?)?([\w-]+)$`,
);
const CHOICES_SHOWN = 20;

/** @throws UserError if the text does not identify one service */
export function parseServiceName(text: string, region: string | undefined): ServiceName {
  const [, clusterRegion, clusterAccount, given, ownRegion, ownAccount, own, name] =
    REFERENCE.exec(text) ?? [];
  const reject = (message: string, hint: string) =>
    new UserError('InvalidOption', message, { hint });
  if (name === undefined || (given ?? ownRegion) === undefined) {
    throw reject(
      `Invalid service "${text}"`,
      'Specify <cluster>/<name>, such as shop/web, or the ARN of the service.',
    );
  }
  if (given !== undefined && own !== undefined && given !== own)
    throw reject(`The ARN is in cluster ${own}, not ${given}`, 'Specify only the ARN.');
  const [home, account] = [ownRegion ?? clusterRegion, ownAccount ?? clusterAccount];
  if (home !== undefined && region !== undefined && home !== region)
    throw reject(`The ARN is in ${home}, not ${region}`, 'Omit --region.');
  return {
    cluster: given ?? own ?? 'default',
    name,
    ...(home && { region: home }),
    ...(account && { account }),
  };
}

/**
 * Returns undefined if the service or its cluster does not exist.
 *
 * @throws ReadError
 */
export async function describeService(
  reader: AccountReader,
  { cluster, name }: ServiceName,
): Promise<Aws.Service | undefined> {
  const read = reader.read('ecs', 'DescribeServices', { cluster, services: [name] });
  const { services = [] } = (await unlessNotFound(/^ClusterNotFound/, read)) ?? {};
  return services.find(({ status }) => status === 'ACTIVE') ?? services[0];
}

/** @throws UserError unless the service is active. The hint lists the valid choices. */
export async function requireService(
  reader: AccountReader,
  target: ServiceName,
): Promise<Aws.Service> {
  const { cluster, name, account } = target;
  const service = await describeService(reader, target).catch((error: unknown) => {
    throw error instanceof ReadError ? error.toUserError(`service ${name}`) : error;
  });
  const owner = service?.serviceArn?.split(':')[4];
  if (account !== undefined && owner !== undefined && owner !== account) {
    throw new UserError(
      'UnknownService',
      `The ARN is in account ${account}, but the credentials are for ${owner}`,
      { hint: 'Select the account with --profile.' },
    );
  }
  if (service?.status === 'ACTIVE') return service;
  const state = service === undefined ? 'does not exist' : `was deleted (${service.status})`;
  throw new UserError('UnknownService', `Service ${cluster}/${name} ${state} in ${reader.region}`, {
    hint: `${await describeChoices(reader, cluster)}. Check --service, --region and --profile.`,
  });
}

async function describeChoices(reader: AccountReader, cluster: string): Promise<string> {
  const errors: string[] = [];
  const text = await tryRead('the valid choices', errors, async () => {
    const read = readAll(reader, 'ecs', 'ListServices', { cluster, maxResults: 100 });
    const { serviceArns = [] } = (await unlessNotFound(/^ClusterNotFound/, read)) ?? {};
    if (serviceArns.length > 0) return `The services of ${cluster} are: ${listNames(serviceArns)}`;
    const { clusterArns = [] } = await readAll(reader, 'ecs', 'ListClusters', {});
    if (clusterArns.length === 0) return 'The Region has no clusters';
    const exists = clusterArns.some((arn) => extractName(arn) === cluster);
    return `Cluster ${cluster} ${exists ? 'has no services' : 'does not exist'}. The clusters are: ${listNames(clusterArns)}`;
  });
  return text ?? errors.join('. ');
}

function listNames(arns: readonly string[]): string {
  const names = arns.map((arn) => extractName(arn)).sort();
  const omitted = names.length - CHOICES_SHOWN;
  return `${names.slice(0, CHOICES_SHOWN).join(', ')}${omitted > 0 ? ` and ${omitted} more` : ''}`;
}
