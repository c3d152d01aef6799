// Lists the files that buckets get: the directories of the configuration, and the CDK's BucketDeployments.

import { dirname } from 'node:path';
import { listKnownStrings } from '../../../aws/resources/index.ts';
import {
  isDotenvFile,
  isNamedResource,
  type LocalBucket,
  listStackNames,
  matchesGlob,
  toArray,
  toKeyPrefix,
  toObject,
} from '../../../base/common/index.ts';
import {
  existsSync,
  join,
  leadsOutside,
  readdirSync,
  readFileSync,
  realpathSync,
  relative,
  resolve,
  statSync,
  toRealPath,
} from '../../../base/host/index.ts';
import { isUndeleted, listAllStacks, type World } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { encodeMarkers, listObjectHeaders } from './deployment-content.ts';

export interface FileSource {
  readonly bucket: string;
  readonly directory: string;
  /** No link may lead out of this directory. */
  readonly root: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
  /** Set for a BucketDeployment. */
  readonly deployment?: {
    readonly logicalId: string;
    readonly prunes: boolean;
    readonly excluded: readonly string[];
    readonly included: readonly string[];
    /** Texts in the files that stand for values of the stack. */
    readonly markers: Readonly<Record<string, string>>;
    readonly headers: Readonly<Record<string, string>>;
  };
}

export interface SourceFile {
  readonly key: string;
  readonly path: string;
  readonly source: FileSource;
}

export class SourceError extends Error {}

const FILES_MAX = 20_000;
const BYTES_MAX = 1_000_000_000;
const PRIVATE_PATH = /(^|\/)\.(git|overcast-cfn)(\/|$)|\.env$/i;

/** The configuration outranks the BucketDeployments of a bucket. */
export function listFileSources(
  context: BackingContext,
  note: (text: string) => void,
): readonly FileSource[] {
  const configured = (context.known?.local?.buckets ?? []).flatMap((entry) => {
    const [bucket, other] = findBuckets(context, entry);
    if (bucket !== undefined && other === undefined) return { ...entry, bucket };
    note(
      `${entry.line}: ${other ? 'More than one' : 'No'} deployed bucket is named ${entry.resource}, so its files are not uploaded`,
    );
    return [];
  });
  const deployed = listDeployments([context.world, ...context.worlds], note).filter((one) =>
    configured.every(({ bucket }) => bucket !== one.bucket),
  );
  return [...deployed, ...configured];
}

function findBuckets(
  { world, worlds, known }: BackingContext,
  { resource: name }: LocalBucket,
): readonly string[] {
  const stacks = listAllStacks([world, ...worlds]).filter(isUndeleted);
  const names = stacks.flatMap((stack) => {
    const root = stacks.find(({ stackId }) => stackId === stack.rootId) ?? stack;
    return Object.values(stack.resources).flatMap((resource) => {
      const { type, logicalId, physicalId } = resource;
      const model = stack.model.resources[logicalId];
      if (type !== 'AWS::S3::Bucket' || !physicalId || !model || !isUndeleted(resource)) return [];
      const stackNames = listStackNames(root.stackName, model.source.file, known?.local?.templates);
      return isNamedResource(name, { stackNames, logicalId, constructPath: model.constructPath })
        ? physicalId
        : [];
    });
  });
  return [...new Set(names)];
}

export function listDeployments(
  worlds: readonly World[],
  note: (text: string) => void,
): readonly FileSource[] {
  return [...new Set(listAllStacks(worlds))].filter(isUndeleted).flatMap((stack) =>
    Object.values(stack.resources)
      .filter((one) => one.type === 'Custom::CDKBucketDeployment' && isUndeleted(one))
      .flatMap(({ logicalId, properties }) => {
        const {
          DestinationBucketName,
          DestinationBucketKeyPrefix = '',
          SourceMarkers,
          SourceMarkersConfig,
          Extract,
        } = properties;
        const headers = Object.entries(listObjectHeaders(properties));
        for (const [name] of headers.filter((one) => !isSendable(one)))
          note(
            `${logicalId} uploads its files here without the header ${JSON.stringify(name)}, which is not plain ASCII`,
          );
        if (JSON.stringify([SourceMarkers, headers]).includes('{{resolve:'))
          note(`${logicalId} uploads a reference here in place of a secret or NoEcho value`);

        return toArray(properties['SourceObjectKeys']).flatMap((key, index): FileSource | [] => {
          const hash = /([\da-f]{64})\.zip$/.exec(String(key))?.[1];
          const directory = findAsset(stack.model.resources[logicalId]?.source.file, String(hash));
          if (directory === undefined || String(Extract) === 'false') {
            note(
              `${logicalId} uploads no files here: ${directory ? 'it does not extract its source' : 'only a directory of the assembly can be its source'}`,
            );
            return [];
          }
          return {
            bucket: String(DestinationBucketName),
            directory,
            root: directory,
            prefix: toKeyPrefix(String(DestinationBucketKeyPrefix)),
            deployment: {
              logicalId,
              prunes: String(properties['Prune']) !== 'false',
              excluded: listKnownStrings(properties['Exclude']),
              included: listKnownStrings(properties['Include']),
              markers: encodeMarkers(
                toObject(toArray(SourceMarkers)[index]),
                toObject(toArray(SourceMarkersConfig)[index]),
              ),
              headers: Object.fromEntries(headers.filter(isSendable)),
            },
          };
        });
      }),
  );
}

/**
 * Leaves out `.env` files, `.git`, the state, and the links that lead to them or outside the root.
 *
 * @throws SourceError if the directory is missing or too large
 */
export function listSourceFiles(
  source: FileSource,
  stateDir: string,
  note: (text: string) => void,
): readonly SourceFile[] {
  const { directory, prefix } = source;
  const shown = relative('.', directory) || '.';
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory())
    throw new SourceError(`${shown} does not exist. Build it first`);
  const [root, state] = [toRealPath(source.root), toRealPath(resolve(stateDir))];
  const files: SourceFile[] = [];
  let bytes = 0;
  const visit = (given: string, key: string, parents: readonly string[]): void => {
    const stats = existsSync(given) && statSync(given);
    const path = stats && realpathSync(given, { native: true });
    if (!stats || !path || parents.includes(path)) return;
    const inner = relative(root, path);
    if (leadsOutside(inner))
      return note(
        `${join(shown, key)} is not uploaded, because it leads outside ${source.deployment ? 'its asset' : 'the repository'}`,
      );
    if (
      [key, inner].some((one) => PRIVATE_PATH.test(one) || isDotenvFile(one)) ||
      !leadsOutside(relative(state, path))
    )
      return;
    if (stats.isDirectory()) {
      for (const name of readdirSync(path))
        visit(join(path, name), key ? `${key}/${name}` : name, [...parents, path]);
      return;
    }
    if (!stats.isFile() || isExcluded(source, key)) return;
    bytes += stats.size;
    if (files.push({ key: prefix + key, path, source }) > FILES_MAX || bytes > BYTES_MAX)
      throw new SourceError(
        `${shown} has more than ${FILES_MAX} files or 1 GB. Name the output of the build`,
      );
  };
  visit(directory, '', []);
  return files;
}

function isSendable([name, value]: readonly [string, string]): boolean {
  return /^[\w.-]+$/.test(name) && !/[^\t -~]/.test(value);
}

/** On AWS, the order of the updates decides whether such a file exists. */
export function describePrunedFiles(
  sources: readonly FileSource[],
  files: readonly SourceFile[],
): readonly string[] {
  return sources.flatMap((source) => {
    const { deployment, prefix } = source;
    if (!deployment?.prunes) return [];
    const own = new Set(
      files
        .filter((one) => one.source.deployment?.logicalId === deployment.logicalId)
        .map(({ key }) => key),
    );
    const lost = files.find(
      ({ key }) =>
        key.startsWith(prefix) && !own.has(key) && !isExcluded(source, key.slice(prefix.length)),
    );
    return lost
      ? `On AWS, each run of ${deployment.logicalId} deletes files of another BucketDeployment, such as ${lost.key}. They stay here. To keep them there, set its "exclude", or "prune: false"`
      : [];
  });
}

export function findAsset(templateFile: string | undefined, name: string): string | undefined {
  const folder = dirname(resolve(templateFile ?? '.'));
  // The assembly of a stage is inside the one with the assets.
  return [folder, dirname(folder)].map((one) => join(one, `asset.${name}`)).find(existsSync);
}

export function isExcluded({ deployment }: FileSource, path: string): boolean {
  const matches = (patterns: readonly string[] = []): boolean =>
    patterns.some((one) => matchesGlob(one, path));
  return matches(deployment?.excluded) && !matches(deployment?.included);
}

export function readContent({ path, source: { deployment } }: SourceFile): Buffer {
  const content = readFileSync(path);
  const markers = Object.entries(deployment?.markers ?? {}).filter(([marker]) =>
    content.includes(marker),
  );
  if (markers.length === 0) return content;
  // Latin-1 keeps every byte of a file in another encoding.
  return Buffer.from(
    markers.reduce(
      (text, [marker, value]) =>
        text.replaceAll(marker, () => Buffer.from(value).toString('latin1')),
      content.toString('latin1'),
    ),
    'latin1',
  );
}
