import {
  BUNDLE_HINT,
  type ContainerTask,
  MIGRATION_HINT,
  PUBLIC_TRUST_PATH,
  type TaskAdditions,
  TRUST_PATH,
  type UnavailableDependency,
} from '../../containers/index.ts';
import type { DataServer } from './data-server.ts';
import { ENGINES } from './engines/index.ts';
import type { DataReference } from './references.ts';

interface LocalServer {
  /** The logical ID of the resource that holds the data. */
  readonly name: string;
  readonly image: string;
  /** The image before `--image` was applied. */
  readonly official: string;
  readonly address: string;
  /** The volume with the local certificate authority, if the server has TLS. */
  readonly trust: string | undefined;
  /** Whether the public authority has signed its certificate. */
  readonly isPublic?: boolean;
  readonly whyTransient?: string | undefined;
  /** The parameters that it has not accepted. */
  readonly rejected?: readonly string[];
}

const OTHER_RUNTIME_HINT = 'Deploy with --runtime simulation, which does not run the container.';

/** Both add to the authorities that an image trusts. OpenSSL, Go and .NET read the second. */
function toTrustVariables(directory: string): { readonly [name: string]: string } {
  return {
    NODE_EXTRA_CA_CERTS: `${directory}/ca.pem`,
    SSL_CERT_DIR: `/etc/ssl/certs:/etc/pki/tls/certs:${directory}`,
  };
}

/** A proxy is served by its database, so its clients must trust the root. */
export function isProxy({ endpoint }: DataReference): boolean {
  return endpoint.resource.type.includes('DBProxy');
}

const READER_HOST = /^replica\.|-ro[.-]/;

const VERIFIES_CERTIFICATE =
  /verify[-_](full|ca|identity)|ssl_?root_?cert|ssl[-_]?ca\b|NODE_EXTRA_CA_CERTS|(global|rds)[\w-]*\.pem/i;

export function describeUnavailable(
  { container, endpoint }: DataReference,
  reason: string,
  details: Pick<UnavailableDependency, 'hint' | 'isUnstarted' | 'failedImage' | 'awaitsLogin'> = {
    hint: OTHER_RUNTIME_HINT,
  },
): TaskAdditions {
  return {
    unavailable: [{ container, name: endpoint.host, reason, isRemote: true, ...details }],
    assumed: [`${endpoint.host} does not answer locally: ${reason}`],
  };
}

export function describeOmittedParameters(
  name: string,
  { omittedParameters = [] }: DataServer,
  rejected: readonly string[],
): readonly string[] {
  const all = [
    ...omittedParameters,
    ...rejected.map((one) => `${one} (the server rejects its value)`),
  ];
  return all.length > 0 ? [`${name} runs locally without ${all.join(', ')}`] : [];
}

/**
 * Describes how a container reaches a running server, and where that differs from AWS.
 *
 * @param setup - What custom resources do to its data on AWS
 */
export function describeAccess(
  task: ContainerTask,
  reference: DataReference,
  server: DataServer,
  { name, image, official, address, trust, isPublic, whyTransient, rejected = [] }: LocalServer,
  setup: readonly string[] = [],
): TaskAdditions {
  const { container, endpoint, port = endpoint.ports[0] ?? server.port } = reference;
  if (port !== server.port && endpoint.ports.includes(port)) {
    const reason = `the local server for ${name} listens only on port ${server.port}, not on ${port}`;
    return describeUnavailable(reference, reason);
  }
  // Caches and proxies have publicly trusted certificates on AWS. Databases do not.
  const isTrusted = endpoint.kind === 'cache' || isProxy(reference);
  const hasAlias = server.hosts.includes(endpoint.host) && task.spec.networkMode !== 'host';
  const isMember =
    endpoint.resource.type.endsWith('DBInstance') && !server.hosts.includes(endpoint.host);
  const mayBeReader = isMember || READER_HOST.test(endpoint.host);
  const definition = task.spec.containers.find((one) => one.name === container);
  const settings = JSON.stringify([definition?.environment, definition?.command]);
  const usesIam = server.hasIamAuthentication && definition?.secrets.length === 0;
  const { key, preStart, rdsBundle } = task.local?.[container] ?? {};
  const missingData = preStart ? [] : setup;
  const lacks = [...server.lacks, ...setup, ...(usesIam ? ['IAM authentication'] : [])].map(
    (what) => ({
      container,
      name: `${what} of ${name}`,
      reason: `the local ${image} server does not provide it`,
      hint: key && missingData.includes(what) ? MIGRATION_HINT : OTHER_RUNTIME_HINT,
    }),
  );
  const authority = {
    container,
    name: `a certificate from Amazon for ${name}`,
    reason: 'the local server has a certificate from a local authority',
    hint: BUNDLE_HINT,
  };
  // A client of a replica set goes on to the member that the server names.
  const members = server.engine === 'mongo' ? server.hosts.slice(0, 1) : [];
  const { difference } = ENGINES[server.engine];
  const applied = Object.keys(server.parameters ?? {}).filter((one) => !rejected.includes(one));
  const needsAmazon =
    !isTrusted &&
    !rdsBundle &&
    VERIFIES_CERTIFICATE.test(settings) &&
    !settings.includes(TRUST_PATH);
  return {
    provided: [endpoint.host],
    unavailable: [...lacks, ...(needsAmazon ? [authority] : [])],
    // An alias follows a replaced container, but cannot be added to a running one.
    hosts: (hasAlias ? [] : [endpoint.host, ...members]).map((hostname) => ({ hostname, address })),
    ...(trust !== undefined && { mounts: { [TRUST_PATH]: trust } }),
    ...(trust !== undefined &&
      isTrusted && {
        environment: { [container]: toTrustVariables(isPublic ? PUBLIC_TRUST_PATH : TRUST_PATH) },
      }),
    assumed: [
      `${name} runs locally as one ${image} server with default parameters${applied.length > 0 ? `, and ${applied.join(', ')} as on RDS` : ''}`,
      ...describeOmittedParameters(name, server, rejected),
      ...(difference ? [`The queries to ${name} also work on AWS (${difference})`] : []),
      ...(whyTransient
        ? [`The data of ${name} lasts only as long as its pod: ${whyTransient}`]
        : []),
      ...(mayBeReader ? [`${endpoint.host} accepts writes locally, even if it is a reader`] : []),
      ...(official === server.image
        ? []
        : [`The data of ${name} is not upgraded from ${official} to ${server.image}`]),
      ...lacks.map((one) => `The local server lacks ${one.name}`),
    ],
  };
}
