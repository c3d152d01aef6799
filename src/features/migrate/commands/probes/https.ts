/** Requests the migrated host from the load balancer, wherever the host's own record points. */
import { get } from 'node:https';
import { scaleTimeout, UserError } from '../../../../base/common/index.ts';
import { readText } from '../../../internal/index.ts';
import type { Blocker, Migration } from '../../index.ts';
import type { LiveAccess } from '../account.ts';
import { createResolver, MAX_PORT, PROBE_TIMEOUT_MS, queryAddresses, toProbeName } from './dns.ts';

type Target = Pick<Migration, 'host' | 'probe'>;

/** @throws UserError if `--resolver`, `--ca-bundle` or `--https-port` is invalid */
export function checkProbeOptions(access: LiveAccess): void {
  createResolver(access);
  readHttpsOptions(access);
}

function readHttpsOptions({ caBundle, httpsPort = '443' }: LiveAccess): {
  readonly port: number;
  readonly ca: string | undefined;
} {
  const port = Number(httpsPort);
  if (!/^\d+$/.test(httpsPort) || port < 1 || port > MAX_PORT)
    throw new UserError('InvalidOption', `--https-port must be a number from 1 to ${MAX_PORT}`, {
      hint: 'Omit the option to use port 443.',
    });
  const hint = 'Specify a PEM file with the certificate authorities to trust.';
  const ca = caBundle === undefined ? undefined : readText(caBundle, hint);
  if (ca?.includes('CERTIFICATE-----') === false)
    throw new UserError('InvalidOption', `${caBundle} contains no certificate`, { hint });
  return { port, ca };
}

/** Checks the certificate, and the status of the safe path, at each address of a load balancer. */
export async function probeLoadBalancer(
  access: LiveAccess,
  target: Target,
  dnsName: string,
): Promise<readonly Blocker[]> {
  const { records, blockers } = await queryAddresses(access, dnsName);
  if (blockers.length > 0) return blockers;
  if (records.length === 0) {
    const hint = 'Wait until the load balancer is active, and try again.';
    return [{ key: 'dns_failed', message: `${dnsName} has no IPv4 address.`, hint }];
  }
  const results = await Promise.all(records.map((address) => request(access, target, address)));
  return [...new Map(results.flat().map((blocker) => [blocker.key, blocker])).values()];
}

function request(access: LiveAccess, target: Target, address: string): Promise<Blocker[]> {
  const { port, ca } = readHttpsOptions(access);
  const host = toProbeName(target.host);
  const path = target.probe.path.replace(/[^!-~]+/g, encodeURIComponent);
  const signal = AbortSignal.timeout(access.probeTimeoutMs ?? scaleTimeout(PROBE_TIMEOUT_MS));
  const toStatusBlocker = (outcome: string) => ({
    key: 'probe_failed',
    message: `GET https://${host}${path} at ${address}:${port} ${outcome}, but it must return ${target.probe.status}.`,
    hint: "Check the service's logs and the listener's rules.",
  });
  return new Promise((resolve) => {
    let isSecure = false;
    // NODE_TLS_REJECT_UNAUTHORIZED must not turn the check off.
    const tls = { servername: host, ca, rejectUnauthorized: true };
    get({ ...tls, host: address, port, path, headers: { host }, agent: false, signal })
      .on('socket', (socket) =>
        socket.once('secureConnect', () => {
          isSecure = true;
        }),
      )
      .on('response', (response) => {
        const status = response.statusCode;
        resolve(status === target.probe.status ? [] : [toStatusBlocker(`returned ${status}`)]);
        response.destroy();
      })
      .on('error', (error) => {
        const outcome = signal.aborted ? 'timed out' : `failed (${error.message.trim()})`;
        const handshake = {
          key: 'tls_failed',
          message: `The TLS handshake for ${host} with ${address}:${port} ${outcome}.`,
          hint: "Check the listener's certificate, and that the load balancer's security group allows your address. Specify a private certificate authority with --ca-bundle.",
        };
        resolve([isSecure ? toStatusBlocker(outcome) : handshake]);
      });
  });
}
