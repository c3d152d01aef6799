import { randomUUID } from 'node:crypto';
import { filterObjects, getMember, type JsonObject } from '../../../base/common/index.ts';
import type { LiveAccount } from '../live-account.ts';
import { ApiError, type ServiceHandlers } from '../protocol/index.ts';
import { requireBucket } from './buckets.ts';
import { computeEtag, readContent, saveObject } from './objects.ts';

/** An object is assembled, and later sent, in memory. */
const MAX_OBJECT_BYTES = 256 * 1024 * 1024;
const MAX_PART_NUMBER = 10_000;
/** The entry of an upload's folder that holds its first request. The others are its parts. */
const REQUEST_KEY = 'request';

export function createMultipartHandlers(live: LiveAccount): ServiceHandlers {
  const getStore = () => live.workspace.store.objects;
  const getFolder = (input: JsonObject, id = input.UploadId) =>
    `upload ${JSON.stringify([requireBucket(live, input).folder, input.Key, id])}`;
  const requireUpload = (input: JsonObject) => {
    const folder = getFolder(input);
    const request = getStore().get(folder, REQUEST_KEY)?.attributes;
    if (request !== undefined) return { folder, request };
    throw new ApiError('NoSuchUpload', 'The specified upload does not exist.');
  };
  return {
    CreateMultipartUpload(input) {
      const id = randomUUID();
      const { Bucket = null, Key = null, ContentType = null, Metadata = null } = input;
      const attributes = { Bucket, Key, ContentType, Metadata };
      getStore().put(getFolder(input, id), {
        key: REQUEST_KEY,
        attributes,
        content: Buffer.alloc(0),
      });
      return { Bucket, Key, UploadId: id };
    },
    UploadPart(input) {
      const { folder } = requireUpload(input);
      const number = Number(input.PartNumber);
      if (!Number.isInteger(number) || number < 1 || number > MAX_PART_NUMBER) {
        const message = `Part number must be an integer between 1 and ${MAX_PART_NUMBER}, inclusive`;
        throw new ApiError('InvalidArgument', message);
      }
      const content = readContent(input);
      const attributes = { ETag: computeEtag(content) };
      getStore().put(folder, { key: String(number), attributes, content });
      // Clients repeat the checksums of this response when they complete the upload.
      const checksums = Object.entries(input).filter(([name]) => name.startsWith('Checksum'));
      return { ...Object.fromEntries(checksums), ...attributes };
    },
    CompleteMultipartUpload(input, { origin }) {
      const { folder, request } = requireUpload(input);
      const parts = filterObjects(getMember(input.MultipartUpload, 'Parts'));
      const content = joinParts(parts, (number) => getStore().get(folder, number)?.content);
      const saved = saveObject(
        live,
        { ...request, IfNoneMatch: input.IfNoneMatch ?? null },
        content,
      );
      getStore().removeFolder(folder);
      const Location = `${origin}/${input.Bucket}/${encodeURIComponent(String(input.Key))}`;
      return { ...request, ...saved, Location };
    },
    AbortMultipartUpload(input) {
      getStore().removeFolder(requireUpload(input).folder);
      return {};
    },
  };
}

function joinParts(parts: readonly JsonObject[], read: (number: string) => Buffer | undefined) {
  if (parts.length === 0)
    throw new ApiError('InvalidRequest', 'You must specify at least one part');
  let size = 0;
  const contents = parts.map(({ PartNumber: number, ETag: etag }, index) => {
    const content = read(String(number));
    if (content === undefined || computeEtag(content) !== `"${String(etag).replaceAll('"', '')}"`) {
      throw new ApiError(
        'InvalidPart',
        `Part ${number} was not uploaded, or has another entity tag.`,
      );
    }
    if (Number(number) <= Number(parts[index - 1]?.PartNumber)) {
      throw new ApiError('InvalidPartOrder', 'The list of parts was not in ascending order.');
    }
    size += content.length;
    if (size <= MAX_OBJECT_BYTES) return content;
    throw new ApiError(
      'EntityTooLarge',
      `overcast-cfn stores objects of up to ${MAX_OBJECT_BYTES} bytes.`,
    );
  });
  return Buffer.concat(contents);
}
