import { createHash } from 'node:crypto';
import {
  filterObjects,
  getMember,
  type JsonObject,
  SECOND_MS,
} from '../../../base/common/index.ts';
import type { LiveAccount } from '../live-account.ts';
import { ApiError, type ServiceHandlers } from '../protocol/index.ts';
import { requireBucket } from './buckets.ts';

const MAX_KEY_BYTES = 1024;
/** The members of an upload that a download returns. */
const KEPT_MEMBERS = ['CacheControl', 'ContentType', 'Metadata', 'ChecksumSHA256'];
/** The checksums that are verified, with their algorithms. */
const CHECKSUMS = { ContentMD5: 'md5', ChecksumSHA1: 'sha1', ChecksumSHA256: 'sha256' };

export function createObjectHandlers(live: LiveAccount): ServiceHandlers {
  const getStore = () => live.workspace.store.objects;
  const read = (input: JsonObject) => {
    const object = getStore().get(requireBucket(live, input).folder, String(input.Key));
    if (object !== undefined) return object;
    throw new ApiError('NoSuchKey', 'The specified key does not exist.');
  };
  return {
    PutObject: (input) => saveObject(live, input, readContent(input)),
    HeadObject: (input) => read(input).attributes,
    GetObject(input) {
      const { attributes, content } = read(input);
      const range = parseRange(String(input.Range), content.length);
      if (range === undefined) return { ...attributes, Body: content.toString('base64') };
      return {
        ...attributes,
        ChecksumSHA256: null,
        ContentLength: range.end - range.start,
        ContentRange: `bytes ${range.start}-${range.end - 1}/${content.length}`,
        Body: content.toString('base64', range.start, range.end),
      };
    },
    DeleteObject(input) {
      getStore().remove(requireBucket(live, input).folder, String(input.Key));
      return {};
    },
    DeleteObjects(input) {
      const { folder } = requireBucket(live, input);
      const deleted = filterObjects(getMember(input.Delete, 'Objects'));
      for (const { Key: key } of deleted) getStore().remove(folder, String(key));
      return { Deleted: getMember(input.Delete, 'Quiet') === true ? [] : [...deleted] };
    },
  };
}

/** @throws ApiError `BadDigest` */
export function readContent(input: JsonObject): Buffer {
  const content = Buffer.from(String(input.Body ?? ''), 'base64');
  for (const [member, algorithm] of Object.entries(CHECKSUMS)) {
    const expected = input[member];
    if (expected && expected !== createHash(algorithm).update(content).digest('base64')) {
      throw new ApiError(
        'BadDigest',
        `The ${member} you specified did not match what we received.`,
      );
    }
  }
  return content;
}

export function computeEtag(content: Buffer): string {
  return `"${createHash('md5').update(content).digest('hex')}"`;
}

/** Stores an object with the bucket, key and headers of `input`. */
export function saveObject(live: LiveAccount, input: JsonObject, content: Buffer): JsonObject {
  const { store, clock } = live.workspace;
  const { folder } = requireBucket(live, input);
  const key = String(input.Key);
  if (Buffer.byteLength(key) > MAX_KEY_BYTES) {
    throw new ApiError('KeyTooLongError', 'Your key is too long');
  }
  if (input.IfNoneMatch === '*' && store.objects.get(folder, key) !== undefined) {
    const message = 'At least one of the pre-conditions you specified did not hold';
    throw new ApiError('PreconditionFailed', message, 412);
  }
  const ETag = computeEtag(content);
  const attributes = {
    ...Object.fromEntries(KEPT_MEMBERS.map((name) => [name, input[name] ?? null])),
    ETag,
    ContentLength: content.length,
    LastModified: Math.floor(clock.now() / SECOND_MS),
  };
  store.objects.put(folder, { key, attributes, content });
  return { ETag };
}

/** The end is exclusive. As in HTTP, a malformed range selects the whole object. */
function parseRange(header: string, size: number) {
  const [, first, last] = /^bytes=(\d*)-(\d*)$/.exec(header) ?? [];
  if (!first && !last) return undefined;
  const start = first ? Number(first) : Math.max(0, size - Number(last));
  const end = first && last ? Math.min(size, Number(last) + 1) : size;
  if (start < end) return { start, end };
  throw new ApiError('InvalidRange', 'The requested range is not satisfiable', 416);
}
