import { readObjects, readStringField } from '../../../../analysis/evidence/index.ts';
import { getAtPath, type JsonObject, parseObject } from '../../../../base/common/index.ts';
import {
  type AccountReader,
  openAccountReader,
  type ReadInput,
  unlessNotFound,
} from '../../../../base/sdk/index.ts';
import type { RebuildFacts } from '../../index.ts';
import type { InventoryContext } from './reading.ts';

const IMAGE = /^(([^/]+)\/([^:@]+))(?::([^@]+))?(?:@(.+))?$/;
const REGISTRY = /^(\d{12})\.dkr[.-]ecr(?:-fips)?\.([a-z\d-]+)\./;
const MEDIA_TYPES = [
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
];

/**
 * Pins a digest to its `linux/amd64` image, or finds the digest that a tag has now.
 *
 * @throws ReadError
 */
export async function readImage(
  {
    access: { profile, endpointUrl, mfaCodeProvider, openReader = openAccountReader },
    gaps,
  }: Pick<InventoryContext, 'access' | 'gaps'>,
  identifier: string,
): Promise<Pick<RebuildFacts, 'image' | 'taggedImage'>> {
  const [, uri, host = '', path = '', imageTag = 'latest', digest] = IMAGE.exec(identifier) ?? [];
  const [, registryId, region = 'us-east-1'] = REGISTRY.exec(host) ?? [];
  // ECR Public has no operation that returns a manifest.
  if (uri === undefined || (digest && !registryId)) return digest ? { image: identifier } : {};
  const repository = registryId
    ? { registryId, repositoryName: path }
    : { repositoryName: path.slice(path.indexOf('/') + 1) };
  const reader = await openReader({ profile, endpointUrl, mfaCodeProvider, region });
  try {
    if (digest === undefined) {
      const current = await readDigest(reader, { ...repository, imageIds: [{ imageTag }] });
      return current ? { taggedImage: `${uri}@${current}` } : {};
    }
    const { images } = await reader.read('ecr', 'BatchGetImage', {
      ...repository,
      imageIds: [{ imageDigest: digest }],
      acceptedMediaTypes: MEDIA_TYPES,
    });
    const manifest = parseObject(images?.[0]?.imageManifest ?? '');
    const pinned = manifest && selectAmd64(manifest, digest);
    if (pinned) return { image: `${uri}@${pinned}` };
    gaps.push(`Cannot find one linux/amd64 image for ${identifier}.`);
    return {};
  } finally {
    reader.close();
  }
}

/** Returns undefined if the account has no such tag. The tag blocks the rebuild either way. */
async function readDigest(reader: AccountReader, input: ReadInput<'ecr', 'DescribeImages'>) {
  const read: Promise<{ imageDetails?: { imageDigest?: string }[] }> = input.registryId
    ? reader.read('ecr', 'DescribeImages', input)
    : reader.read('ecr-public', 'DescribeImages', input);
  return (await unlessNotFound(/NotFoundException$/, read))?.imageDetails?.[0]?.imageDigest;
}

function selectAmd64(manifest: JsonObject, digest: string): string | undefined {
  if (!('manifests' in manifest)) return digest;
  const [only, ...others] = readObjects(manifest, 'manifests').filter(
    (one) =>
      getAtPath(one, ['platform', 'os']) === 'linux' &&
      getAtPath(one, ['platform', 'architecture']) === 'amd64',
  );
  return others.length === 0 ? readStringField(only, 'digest') : undefined;
}
