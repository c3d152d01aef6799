import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { ApiError } from './api.ts';
import { MIB } from './protocol.ts';

/**
 * Rejects the requests that a web page can cause. A page that reaches the server through its own
 * domain name sends that name as `Host`. Any other page is identified by `Origin`, or for
 * navigation and embedded resources by `Sec-Fetch-Site`.
 *
 * @throws ApiError
 */
export function checkSender(headers: IncomingHttpHeaders, port: number): void {
  const { host = '', origin, 'sec-fetch-site': site = 'none' } = headers;
  if (!/^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/i.test(host)) {
    const message = `The Host header must be 127.0.0.1 or localhost. Use the endpoint http://127.0.0.1:${port}, which also selects path-style S3 requests.`;
    throw new ApiError('AccessDenied', message, 403);
  }
  if ((origin !== undefined && origin !== `http://127.0.0.1:${port}`) || site !== 'none') {
    throw new ApiError('AccessDenied', 'Requests from web pages are not allowed.', 403);
  }
}

/** Prevents a browser from running a stored object as a page of this origin. */
export const RESPONSE_GUARDS = {
  'content-security-policy': "sandbox; default-src 'none'",
  'x-content-type-options': 'nosniff',
} as const;

/**
 * Calls `onAccept` once the declared size is within the limit. Resolves to undefined if the client
 * disconnects.
 *
 * @throws ApiError if the body is too large
 */
export function readBody(
  message: IncomingMessage,
  maxBytes: number,
  onAccept: () => void,
): Promise<Buffer | undefined> {
  return new Promise((resolve, reject) => {
    const rejectSize = () =>
      reject(
        new ApiError(
          'RequestEntityTooLarge',
          `The request body exceeds ${maxBytes / MIB} MiB.`,
          413,
        ),
      );
    if (Number(message.headers['content-length']) > maxBytes) return rejectSize();
    onAccept();
    let chunks: Buffer[] = [];
    let size = 0;
    // The rest of a large body is discarded, so that the client can finish and read the error.
    message.on('data', (chunk: Buffer) => {
      const wasWithinLimit = size <= maxBytes;
      size += chunk.length;
      if (size <= maxBytes) chunks.push(chunk);
      else if (wasWithinLimit) {
        chunks = [];
        rejectSize();
      }
    });
    message.on('end', () => resolve(Buffer.concat(chunks)));
    message.on('close', () => resolve(undefined));
  });
}
