import { filterObjects, formatArn, getMember, parseObject } from '../../../base/common/index.ts';
import { readAll, unlessNotFound } from '../../../base/sdk/index.ts';
import { findImageBehavior } from '../../../input/scenario/index.ts';
import { addMissing, addResource, type Facts, isOwned } from './facts.ts';
import { listOwnImages, REPOSITORY } from './own-images.ts';
import { ABSENT, type Reader, readFact, refer } from './reader.ts';
import { isCreatedBy, listResources } from './references.ts';

const ECR_IMAGE =
  /^(\d{12})\.dkr[.-]ecr(?:-fips)?\.([a-z0-9-]+)\.[a-z0-9.-]+\/([^:@]+)(?::([^@]+))?(?:@(.+))?$/;
const INDEX_TYPES = [
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.oci.image.index.v1+json',
];

export const imageReader: Reader<string, { readonly isIndex: boolean }> = {
  actions: ['ecr:DescribeImages', 'ecr:DescribePullThroughCacheRules', 'ecr:GetRepositoryPolicy'],
  isRequired: true,
  describe: (image) => `image ${image}`,
  find: (facts) => [...facts.templates.references.images, ...listOwnImages(facts)],
  read: readImage,
  follows: ({ isIndex }, image) => (isIndex ? [refer(platformReader, image)] : []),
};

/** Only an index lists platforms. Those of any other image are in a blob, which is not downloaded. */
export const platformReader: Reader = {
  actions: ['ecr:BatchGetImage'],
  describe: (image) => `the platforms of image ${image}`,
  async read(facts, image) {
    const { images } = await facts.reader.read('ecr', 'BatchGetImage', {
      ...parseImage(image).request,
      acceptedMediaTypes: INDEX_TYPES,
    });
    const listed = filterObjects(parseObject(images?.[0]?.imageManifest ?? '')?.['manifests'])
      .map(({ platform }) => ['os', 'architecture'].map((key) => getMember(platform, key) ?? ''))
      .map((parts) => parts.join('/'))
      .filter((platform) => platform !== 'unknown/unknown'); // an attestation
    // An entry without a platform can run on any.
    if (listed.length === 0 || !listed.every((one) => /^[a-z\d]+\/[a-z\d]+$/.test(one)))
      return undefined;
    facts.imagePlatforms.set(image, [...new Set(listed)].sort());
    return listed;
  },
};

function parseImage(image: string) {
  const [, account, region, repositoryName = '', imageTag = 'latest', imageDigest] =
    ECR_IMAGE.exec(image) ?? [];
  const imageIds = [imageDigest === undefined ? { imageTag } : { imageDigest }];
  return { account, region, imageTag, request: { repositoryName, imageIds } };
}

async function readImage(facts: Facts, image: string) {
  const { reader, templates } = facts;
  const { account, region, imageTag, request } = parseImage(image);
  const { repositoryName } = request;
  if (account === undefined) return undefined;
  if (account !== facts.accountId || region !== reader.region)
    return void facts.unchecked.push({
      subject: `image ${image}`,
      reason: 'it is in another account or Region',
    });
  // The CDK publishes assets during the deployment, and so may a custom resource.
  const isPublished =
    /^cdk-\w+-container-assets-/.test(repositoryName) ||
    templates.all.some(({ target }) => Object.hasOwn(target.builds ?? {}, imageTag)) ||
    isCreatedBy(templates.all, REPOSITORY, '', image);
  const isOwn = isOwned(facts, REPOSITORY, repositoryName);
  const isNew = !isOwn && isCreatedBy(templates.all, REPOSITORY, 'RepositoryName', repositoryName);
  if (isPublished || isNew || findImageBehavior(facts.own, image).named) return undefined;
  const read = reader.read('ecr', 'DescribeImages', request);
  const found = await unlessNotFound(/^(Image|Repository)NotFound/, read);
  if (found === undefined) {
    if (await isCached(facts, repositoryName)) return undefined;
    addMissing(facts, 'images', image);
    return ABSENT;
  }
  if (!isOwn) await readRepositoryPolicy(facts, repositoryName);
  return { isIndex: INDEX_TYPES.includes(found.imageDetails?.[0]?.imageManifestMediaType ?? '') };
}

async function readRepositoryPolicy(facts: Facts, repositoryName: string): Promise<void> {
  const { reader, accountId } = facts;
  const read = reader.read('ecr', 'GetRepositoryPolicy', { repositoryName });
  const policy = (await unlessNotFound(/^RepositoryPolicyNotFound/, read))?.policyText;
  if (policy === undefined) return;
  addResource(facts, REPOSITORY, repositoryName, {
    Arn: formatArn('ecr', { accountId, region: reader.region }, `repository/${repositoryName}`),
    RepositoryPolicyText: policy,
  });
}

/** A pull through cache fetches an image when it is first pulled. */
async function isCached(facts: Facts, repository: string): Promise<boolean> {
  const { reader, templates } = facts;
  if (!repository.includes('/')) return false;
  const matches = (prefix: unknown) => prefix === 'ROOT' || repository.startsWith(`${prefix}/`);
  const declared = listResources(templates.all).filter(
    ({ type }) => type === 'AWS::ECR::PullThroughCacheRule',
  );
  if (declared.some(({ properties }) => matches(properties['EcrRepositoryPrefix']))) return true;
  const { pullThroughCacheRules: rules = [] } = await readAll(
    reader,
    'ecr',
    'DescribePullThroughCacheRules',
    {},
  );
  const { ecrRepositoryPrefix: prefix } =
    rules.find((rule) => matches(rule.ecrRepositoryPrefix)) ?? {};
  if (prefix !== undefined) await readFact(facts, cacheReader, { repository, prefix });
  return prefix !== undefined;
}

/** Records a first pull only together with the policies that can allow it instead of the role. */
export const cacheReader: Reader<{ readonly repository: string; readonly prefix: string }> = {
  actions: ['ecr:GetRegistryPolicy', 'ecr:GetRepositoryPolicy'],
  describe: ({ repository }) => `the permission to import ${repository} through the cache`,
  async read(facts, { repository, prefix }) {
    const read = facts.reader.read('ecr', 'GetRegistryPolicy', {});
    if (await unlessNotFound(/^RegistryPolicyNotFound/, read))
      addResource(facts, 'AWS::ECR::RegistryPolicy', facts.accountId, {});
    const exists = await unlessNotFound(
      /^RepositoryNotFound/,
      readRepositoryPolicy(facts, repository).then(() => true),
    );
    addResource(facts, 'AWS::ECR::PullThroughCacheRule', repository, {
      EcrRepositoryPrefix: prefix,
      UncachedRepository: repository,
      RepositoryExists: exists === true,
    });
  },
};
