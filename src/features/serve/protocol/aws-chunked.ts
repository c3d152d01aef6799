import { ApiError } from './api.ts';

export interface DecodedBody {
  readonly content: Buffer;
  /** The headers that follow the content, such as its checksum. */
  readonly trailers: { readonly [name: string]: string };
}

/** Decodes the `aws-chunked` content encoding. Chunk signatures are ignored. */
export function decodeAwsChunked(body: Buffer): DecodedBody {
  const content = Buffer.allocUnsafe(body.length);
  let length = 0;
  let offset = 0;
  for (;;) {
    const lineEnd = body.indexOf('\r\n', offset);
    const digits = /^[\da-f]{1,8}(?=;|$)/i.exec(body.toString('latin1', offset, lineEnd));
    const size = Number.parseInt(digits?.[0] ?? '', 16);
    const end = lineEnd + 2 + size;
    if (size === 0) {
      return { content: content.subarray(0, length), trailers: readTrailers(body.subarray(end)) };
    }
    if (digits === null || body.toString('latin1', end, end + 2) !== '\r\n') {
      throw new ApiError('IncompleteBody', 'The aws-chunked request body is incomplete.');
    }
    length += body.copy(content, length, lineEnd + 2, end);
    offset = end + 2;
  }
}

function readTrailers(bytes: Buffer): DecodedBody['trailers'] {
  const lines = bytes.toString('latin1', 0, 4096).matchAll(/^(x-amz-checksum-\w+): ?(\S+)/gim);
  return Object.fromEntries(
    [...lines].map(([, name = '', value = '']) => [name.toLowerCase(), value]),
  );
}
