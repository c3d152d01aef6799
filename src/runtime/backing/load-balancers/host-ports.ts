import { createHash } from 'node:crypto';
import { createServer } from 'node:net';

/** Below the ports that Linux, macOS and Docker assign dynamically. */
const FIRST_PORT = 20_000;
const PORT_COUNT = 10_000;

/**
 * Returns the port that `seed` maps to, or the next free one, and adds it to `taken`. A stack that
 * is deleted and created again therefore keeps its URLs.
 */
export async function chooseHostPort(
  seed: string,
  address: string,
  taken: Set<number>,
): Promise<number> {
  const start = createHash('sha256').update(seed).digest().readUInt32BE();
  const getPort = (offset: number) => FIRST_PORT + ((start + offset) % PORT_COUNT);
  for (let offset = 0; offset < PORT_COUNT; offset += 1) {
    const port = getPort(offset);
    if (taken.has(port)) continue;
    taken.add(port);
    if (!(await isInUse(address, port))) return port;
  }
  return getPort(0); // The daemon reports the conflict.
}

/** The daemon reports other errors, such as an address that this machine does not have. */
function isInUse(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'EADDRINUSE'));
    server.listen({ host, port }, () => server.close(() => resolve(false)));
  });
}
