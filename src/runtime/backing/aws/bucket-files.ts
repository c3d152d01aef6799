// Uploads the files of a bucket that have changed. An object of the application is never removed.

import { createHash } from 'node:crypto';
import { computeDigest, isError } from '../../../base/common/index.ts';
import type { CreatedResource, EmulatorState } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import {
  createEmulatorClient,
  type EmulatorClient,
  EmulatorResponseError,
  readElements,
} from './client.ts';
import {
  describePrunedFiles,
  type FileSource,
  listFileSources,
  listSourceFiles,
  readContent,
  SourceError,
  type SourceFile,
} from './file-sources.ts';

/** With this key, the emulator saves the objects when it stops, and takes them for no task's. */
const UPLOADER = 'AKIAOVERCASTFILES';
const DIGEST_LENGTH = 16;
const PARALLEL_UPLOADS = 4;
const PAGE_FILE = /\.(html?|[cm]?js|json|css|webmanifest|txt)$/i;
/** The names that AWS gives to the resources of an account, and not those of its own APIs. */
const RESOURCE_HOST =
  /(?<![\w.-])[a-z\d][\w.-]{0,150}\.(?:cloudfront\.net|awsapprunner\.com|on\.aws|amazoncognito\.com|(?:elb|elb\.[\w-]{5,25}|(?:execute-api|appsync-api)\.[\w-]{5,25}|s3(?:[.-][\w.-]{5,35})?)\.amazonaws\.com)(?![\w-])/gi;
const HOSTS_MAX = 50;

/** Returns a function that brings each bucket up to date, once for each command and start of the emulator. */
export function createBucketFiller(
  context: BackingContext,
  state: EmulatorState,
  note: (text: string) => void,
): (origin: string, isComplete: boolean) => Promise<void> {
  const filled = new WeakMap<CreatedResource, string>();
  return async (origin, isComplete) => {
    // While the stacks change, a bucket that the configuration names can be yet to come.
    const all = listFileSources(context, isComplete ? note : () => undefined);
    for (const entry of Object.values(state.created).filter(({ kind }) => kind === 'bucket')) {
      const client = createEmulatorClient(
        origin,
        { accountId: UPLOADER, region: entry.region },
        context.host.closing,
      );
      const sources = all.filter(({ bucket }) => bucket === entry.name);
      const revision = JSON.stringify([origin, sources]);
      // A command without the configuration must not replace its files with those of the stack.
      const isKnown = !entry.hasConfiguredFiles || context.known?.containers !== undefined;
      try {
        if (isKnown && sources.length > 0 && filled.get(entry) !== revision) {
          filled.set(entry, revision);
          await uploadFiles(context, client, entry, sources, note);
        }
        if (isComplete && isFrontEnd(context, entry.name))
          entry.isEmpty = !(
            await client.callS3('GET', `/${entry.name}?list-type=2&max-keys=1`)
          ).includes('<Key>');
      } catch (error) {
        const isExpected = error instanceof SourceError || error instanceof EmulatorResponseError;
        if (!isError(error) || !(isExpected || 'syscall' in error)) throw error;
        note(`The files of bucket ${entry.name} are not up to date: ${error.message}`);
      }
    }
  };
}

function isFrontEnd({ world }: BackingContext, name: string): boolean {
  return Object.values(world.docker).some(({ sites = [] }) =>
    sites.some(({ frontEnd }) => frontEnd === name),
  );
}

async function uploadFiles(
  context: BackingContext,
  client: EmulatorClient,
  entry: CreatedResource,
  sources: readonly FileSource[],
  note: (text: string) => void,
): Promise<void> {
  const listed = sources.flatMap((source) => listSourceFiles(source, context.home.folder, note));
  for (const text of describePrunedFiles(sources, listed)) note(text);
  const files = new Map(listed.map((file) => [file.key, file]));
  const [stored, earlier] = [
    await listObjects(client, entry.name),
    new Map(Object.entries(entry.files ?? {})),
  ];
  const { default: mime } = await import('mime');
  const [digests, hosts] = [new Map<string, string>(), new Map<string, string>()];
  // Encoded slashes keep every key inside the bucket.
  const toPath = (key: string): string => `/${entry.name}/${encodeURIComponent(key)}`;
  const headers = sources.flatMap(({ deployment }) => Object.entries(deployment?.headers ?? {}));
  const headersDigest = headers.length > 0 ? computeDigest('sha256', JSON.stringify(headers)) : '';
  let uploads = 0;
  const upload = async (file: SourceFile): Promise<void> => {
    const { key } = file;
    const content = readContent(file);
    const digest = createHash('md5').update(content).digest('hex').slice(0, DIGEST_LENGTH);
    for (const [host] of PAGE_FILE.test(key)
      ? content.toString('latin1').matchAll(RESOURCE_HOST)
      : [])
      if (hosts.size < HOSTS_MAX) hosts.set(host.toLowerCase(), key);
    // What the application has written over a file stays until that file changes.
    const isOutdated =
      stored.get(key) === digest
        ? headersDigest !== (entry.headersDigest ?? '')
        : earlier.get(key) !== digest;
    if (!stored.has(key) || isOutdated) {
      await client.callS3('PUT', toPath(key), content, {
        'content-type': mime.getType(key) ?? 'binary/octet-stream',
        ...file.source.deployment?.headers,
      });
      uploads += 1;
    }
    digests.set(key, digest);
  };
  const queue = files.values();
  const work = async (): Promise<void> => {
    for (const file of queue) await upload(file);
  };
  const ends = await Promise.allSettled(Array.from({ length: PARALLEL_UPLOADS }, work));
  entry.files = Object.fromEntries([...earlier, ...digests]);
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
  const removed = [...earlier].filter(
    ([key, digest]) => !files.has(key) && stored.get(key) === digest,
  );
  for (const [key] of removed) await client.callS3('DELETE', toPath(key));
  entry.files = Object.fromEntries(digests);
  entry.headersDigest = headersDigest;
  entry.linkedHosts = Object.fromEntries(hosts);
  entry.hasConfiguredFiles = sources.some(({ deployment }) => deployment === undefined);
  context.save();
  if (uploads + removed.length > 0)
    context.progress.note?.(
      `Uploaded ${uploads} ${uploads === 1 ? 'file' : 'files'} to bucket ${entry.name}${removed.length > 0 ? `, and removed ${removed.length}` : ''}`,
    );
}

/** Returns the start of each object's ETag, by key. */
async function listObjects(
  client: EmulatorClient,
  bucket: string,
): Promise<ReadonlyMap<string, string>> {
  const objects = new Map<string, string>();
  for (let next = ''; ;) {
    const xml = await client.callS3(
      'GET',
      `/${bucket}?list-type=2&encoding-type=url&max-keys=100000${next}`,
    );
    for (const object of readElements(xml, 'Contents')) {
      const key = decodeURIComponent((readElements(object, 'Key')[0] ?? '').replaceAll('+', ' '));
      objects.set(
        key,
        /[\da-f]{32}/.exec(readElements(object, 'ETag').join())?.[0].slice(0, DIGEST_LENGTH) ?? '',
      );
    }
    const [token] = readElements(xml, 'NextContinuationToken');
    if (token === undefined) return objects;
    next = `&continuation-token=${encodeURIComponent(token)}`;
  }
}
