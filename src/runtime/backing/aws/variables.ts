import { isIP } from 'node:net';
import type { ContainerDefinition, WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import type { EnvironmentKey } from '../../../base/common/index.ts';
import { type Environment, getUrlSuffix, parseEnvironmentKey } from '../../../base/common/index.ts';
import type { TaskAdditions } from '../../containers/index.ts';
import type { World } from '../../world/index.ts';
import { listUserPools } from '../sign-in/pools.ts';
import { isAppRunnerInstance } from '../workloads.ts';
import type { EmulatorAddress } from './client.ts';
import { toAccessKey } from './observer.ts';
import { type EmulatedResource, SERVICES } from './resources.ts';

type Destination = Omit<EmulatorAddress, 'local'>;

const LOOPBACK = '127.0.0.1';

/** Makes calls fail inside the container, with an error that shows why. */
export const NO_EMULATOR: Destination = {
  remote: 'http://aws-is-not-emulated.invalid:9',
  address: LOOPBACK,
};

/** Services whose real endpoints lead to the emulator or nowhere, for SDKs that ignore `AWS_ENDPOINT_URL`. */
const REDIRECTED_SERVICES = [
  ...new Set(Object.values(SERVICES).filter((service) => service !== 's3')),
  ...['ec2', 'ecs', 'email', 'events', 'firehose', 'kinesis', 'kms', 'lambda', 'logs'],
  ...['monitoring', 'states', 'sts', 'xray'],
];

/** Whether a container has credentials from a role or from its own variables. */
export function canCallAws(spec: WorkloadSpec, container: ContainerDefinition): boolean {
  return spec.hasCredentials || setsVariable(container, 'AWS_ACCESS_KEY_ID');
}

function setsVariable({ environment, secrets }: ContainerDefinition, variable: string): boolean {
  return [...environment, ...secrets].some(({ name }) => name === variable);
}

/** Returns the settings that direct the AWS calls of a task's containers to `destination`. */
export function buildAwsSettings(
  spec: WorkloadSpec,
  env: Environment,
  destination: Destination,
  resources: readonly EmulatedResource[],
): Required<Pick<TaskAdditions, 'environment' | 'replacements' | 'hosts'>> {
  const redirected = spec.containers.filter(
    (container) => canCallAws(spec, container) && !setsVariable(container, 'AWS_ENDPOINT_URL'),
  );
  const isObserved = (container: ContainerDefinition) =>
    destination.isObserved === true && redirected.includes(container);
  const toVariables = (container: ContainerDefinition) => ({
    AWS_EC2_METADATA_DISABLED: 'true',
    ...(!isAppRunnerInstance(spec) && {
      AWS_EXECUTION_ENV: spec.onFargate ? 'AWS_ECS_FARGATE' : 'AWS_ECS_EC2',
    }),
    // LocalStack takes the account from the key.
    ...(spec.hasCredentials && {
      AWS_ACCESS_KEY_ID: isObserved(container) ? toAccessKey(spec.task) : env.accountId,
      AWS_SECRET_ACCESS_KEY: 'not-a-real-key',
    }),
    ...(redirected.includes(container) && toEndpointVariables(destination)),
  });
  const regions = [env.region, ...resources.map(({ region }) => region)];
  const replacements = listQueueUrlReplacements(regions, env.accountId, destination.remote);
  return {
    environment: Object.fromEntries(spec.containers.map((one) => [one.name, toVariables(one)])),
    replacements: redirected.flatMap(({ name }) =>
      replacements.map((replacement) => ({ ...replacement, container: name })),
    ),
    hosts: redirected.length === 0 ? [] : listHosts(spec, env, destination, resources),
  };
}

/** With an IP address, SDKs put the bucket name in the path instead of the host name. */
export function toEndpointVariables({ remote, address = '' }: Destination): {
  readonly [name: string]: string;
} {
  const s3 = new URL(remote);
  s3.hostname = address;
  const isNeeded = isIP(address) === 4 && address !== LOOPBACK;
  return { AWS_ENDPOINT_URL: remote, ...(isNeeded && { AWS_ENDPOINT_URL_S3: s3.origin }) };
}

/** Some SDKs, such as the one for JavaScript, send a request to the host of the queue URL. */
export function listQueueUrlReplacements(
  regions: readonly string[],
  accountId: string,
  origin: string,
): readonly { readonly from: string; readonly to: string }[] {
  return [...new Set(regions)].map((region) => ({
    from: `https://sqs.${region}.${getUrlSuffix(region)}/${accountId}/`,
    to: `${origin}/${accountId}/`,
  }));
}

function listHosts(
  { networkMode }: WorkloadSpec,
  { region }: Environment,
  { remote, address, isAlias, authority }: Destination,
  resources: readonly EmulatedResource[],
): Required<TaskAdditions>['hosts'] {
  const { hostname } = new URL(remote);
  const buckets = resources.filter(({ kind }) => kind === 'bucket');
  const own = [
    ...(isAlias && networkMode !== 'host' ? [] : [hostname]),
    ...buckets.map(({ name }) => `${name}.${hostname}`),
  ];
  const services = [
    'sts',
    'queue',
    `${region}.queue`,
    ...REDIRECTED_SERVICES.map((service) => `${service}.${region}`),
  ];
  const redirected = [
    ...services.map((name) => `${name}.${getUrlSuffix(region)}`),
    ...buckets.flatMap(listBucketHosts),
  ];
  return [
    ...(address === undefined ? [] : own.map((name) => ({ hostname: name, address }))),
    ...redirected.map((name) => ({ hostname: name, address: (authority && address) || LOOPBACK })),
  ];
}

/** Lists patterns that cover the redirected host names of all Regions that have stacks, and the domains of user pools. */
export function listCertificateHosts(worlds: readonly World[]): readonly string[] {
  const hosts = worlds
    .flatMap(({ accounts }) => Object.keys(accounts) as EnvironmentKey[])
    .map(parseEnvironmentKey)
    .flatMap(({ region }) =>
      ['', 'queue.', 's3.', `${region}.`, `s3.${region}.`].map(
        (part) => `*.${part}${getUrlSuffix(region)}`,
      ),
    );
  return [...new Set([...hosts, ...listUserPools(worlds).flatMap((pool) => pool.hosts)])];
}

export function listBucketHosts({ name, region }: EmulatedResource): readonly string[] {
  return ['s3', `s3.${region}`].map((service) => `${name}.${service}.${getUrlSuffix(region)}`);
}
