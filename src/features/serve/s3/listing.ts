import type { JsonObject } from '../../../base/common/index.ts';
import type { LiveAccount } from '../live-account.ts';
import { ApiError, type ServiceHandlers } from '../protocol/index.ts';
import { requireBucket } from './buckets.ts';

const MAX_KEYS = 1000;
const TOKEN_PREFIX = 'after:';

export function createListHandlers(live: LiveAccount): ServiceHandlers {
  return {
    ListObjectsV2(input) {
      const { folder, name } = requireBucket(live, input);
      const [prefix, delimiter] = [String(input.Prefix ?? ''), String(input.Delimiter ?? '')];
      const size = Math.max(0, Math.min(Number(input.MaxKeys ?? MAX_KEYS), MAX_KEYS));
      const after = readStart(input);
      // A common prefix has no attributes.
      const entries = new Map<string, JsonObject | undefined>();
      for (const { key, attributes } of live.workspace.store.objects.list(folder)) {
        if (!key.startsWith(prefix)) continue;
        const end = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
        if (end < 0) entries.set(key, attributes);
        else entries.set(key.slice(0, end + delimiter.length), undefined);
      }
      const keys = [...entries.keys()].filter((key) => compareKeys(key, after) > 0);
      const page = keys.sort(compareKeys).slice(0, size);
      const isTruncated = size > 0 && keys.length > size;
      const encode = input.EncodingType === 'url' ? encodeURIComponent : String;
      return {
        ...input,
        Name: name,
        Prefix: encode(prefix),
        Delimiter: encode(delimiter) || null,
        StartAfter: encode(String(input.StartAfter ?? '')) || null,
        MaxKeys: size,
        KeyCount: page.length,
        IsTruncated: isTruncated,
        NextContinuationToken: isTruncated
          ? Buffer.from(TOKEN_PREFIX + page.at(-1)).toString('base64url')
          : null,
        Contents: page.flatMap((key) => {
          const attributes = entries.get(key);
          if (attributes === undefined) return [];
          const Size = attributes.ContentLength ?? 0;
          return { ...attributes, Key: encode(key), Size, StorageClass: 'STANDARD' };
        }),
        CommonPrefixes: page.flatMap((key) => (entries.get(key) ? [] : { Prefix: encode(key) })),
      };
    },
  };
}

/** A token holds the last key, because clients delete objects while they list them. */
function readStart({ ContinuationToken: token, StartAfter: start = '' }: JsonObject): string {
  if (token === undefined) return String(start);
  const text = Buffer.from(String(token), 'base64url').toString();
  if (text.startsWith(TOKEN_PREFIX)) return text.slice(TOKEN_PREFIX.length);
  throw new ApiError('InvalidArgument', 'The continuation token provided is incorrect');
}

/** S3 sorts keys by their UTF-8 bytes. */
function compareKeys(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}
