/** DNS and HTTPS servers on loopback, for the probes of a migration. */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import packet, { type Answer } from 'dns-packet';
import {
  issueCertificate,
  loadAuthority,
} from '../../src/runtime/containers/backing/certificates.ts';

export type { Answer };

type Records = readonly Answer[] | 'SERVFAIL' | 'silence';

const RESPONSE_CODES = { NOERROR: 0, SERVFAIL: 2, NXDOMAIN: 3 };

/**
 * Answers like a recursive resolver, which follows CNAME records.
 *
 * @param listRecords - Returns the records at a name. Those at other names are ignored.
 */
export async function startDnsServer(listRecords: (name: string) => Records | Promise<Records>) {
  const resolve = async (name: string, type: string): Promise<Records | 'NXDOMAIN'> => {
    const all = await listRecords(name);
    if (typeof all === 'string') return all;
    const records = all.filter((record) => record.name === name);
    const [first] = records;
    if (first === undefined) return 'NXDOMAIN';
    if (first.type !== 'CNAME' || type === 'CNAME')
      return records.filter((record) => record.type === type);
    const rest = await resolve(first.data.replace(/\.$/, ''), type);
    if (rest === 'NXDOMAIN') return [first];
    return typeof rest === 'string' ? rest : [first, ...rest];
  };
  const socket = createSocket('udp4', async (message, { address, port }) => {
    const { id, questions = [] } = packet.decode(message);
    const result = await resolve(questions[0]?.name.toLowerCase() ?? '', questions[0]?.type ?? '');
    if (result === 'silence') return;
    const [code, answers] =
      typeof result === 'string' ? [result, []] : ['NOERROR' as const, result];
    const flags = packet.RECURSION_DESIRED | packet.RECURSION_AVAILABLE | RESPONSE_CODES[code];
    const response = { type: 'response' as const, id, flags, questions, answers: [...answers] };
    socket.send(packet.encode(response), port, address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return { resolver: `127.0.0.1:${socket.address().port}`, close: () => void socket.close() };
}

/** Serves a certificate for the hosts, from the authority in `caBundle`. */
export async function startHttpsServer(
  hosts: readonly string[],
  respond: RequestListener = (_, response) => response.end(),
) {
  const directory = mkdtempSync(join(tmpdir(), 'overcast-cfn-probe-'));
  const { certificate: cert, key } = await issueCertificate(
    await loadAuthority({ stateDir: directory, isEphemeral: true }),
    hosts,
  );
  const server = createServer({ cert, key }, respond);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    httpsPort: String((server.address() as AddressInfo).port),
    caBundle: join(directory, 'tls', 'ca.pem'),
    close() {
      server.close().closeAllConnections();
      rmSync(directory, { recursive: true });
    },
  };
}
