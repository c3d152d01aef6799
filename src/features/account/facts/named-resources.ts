import { listSecretNameCandidates } from '../../../aws/secretsmanager/index.ts';
import { formatArn } from '../../../base/common/index.ts';
import { type AccountReader, readAll, tryRead, unlessNotFound } from '../../../base/sdk/index.ts';
import { findImageBehavior } from '../../../input/scenario/index.ts';
import type { CompiledStack } from './compile-stacks.ts';
import { addMissing, addResource, type Facts, isDescribed, isOwned } from './facts.ts';
import { isCreatedBy, listResources } from './references.ts';

// `stacks` are the deployed and the new templates. What they create is not read.

/** Whether a name or ARN belongs to the account and Region that are read. */
export function isLocal({ accountId, reader }: Facts, reference: string): boolean {
  if (!reference.startsWith('arn:')) return true;
  const [, , , region, account] = reference.split(':');
  return account === accountId && (region === '' || region === reader.region);
}

/**
 * The type is read first, so that a SecureString is never fetched. Neither is the value of a
 * parameter that a container receives as a secret.
 */
export async function readParameter(
  facts: Facts,
  stacks: readonly CompiledStack[],
  reference: string,
  needs: 'value' | 'name',
): Promise<void> {
  const key = needs === 'name' ? reference.replace(/^arn:.*?:parameter/, '') : reference;
  const [, name] = /^([\w./-]+)(:\d+)?$/.exec(key) ?? [];
  // Public parameters are not listed, and their names identify ECS-optimized AMIs.
  if (name === undefined || /^\/?aws\//.test(name) || !isLocal(facts, reference)) return;
  const bare = name.replace(/^\//, '');
  const names = bare.includes('/') ? [`/${bare}`] : [bare, `/${bare}`];
  const type = 'AWS::SSM::Parameter';
  const isKnown = (other: string) =>
    isDescribed(facts, 'ssm', other) || isOwned(facts, type, other);
  if (
    facts.ssm.has(key) ||
    [key, ...names].some(isKnown) ||
    isCreatedBy(stacks, type, 'Name', name)
  )
    return;
  await tryRead(`SSM parameter ${key}`, facts.unread.resources, async () => {
    const { Parameters } = await readAll(facts.reader, 'ssm', 'DescribeParameters', {
      ParameterFilters: [{ Key: 'Name', Option: 'Equals', Values: names }],
      MaxResults: 50,
    });
    const found = Parameters?.find(({ Name = '' }) => names.includes(Name));
    if (found === undefined) {
      for (const missing of [key, name]) addMissing(facts, 'ssm', missing);
      return;
    }
    const type = found.Type ?? 'SecureString';
    if (needs === 'name' || (type !== 'String' && type !== 'StringList')) {
      facts.ssm.set(key, { type, value: '' });
      return;
    }
    const read = facts.reader.read('ssm', 'GetParameter', {
      Name: `${found.Name}${key.slice(name.length)}`,
    });
    const value = (await unlessNotFound(/^Parameter(Version)?NotFound/, read))?.Parameter?.Value;
    if (value === undefined) addMissing(facts, 'ssm', key);
    else facts.ssm.set(key, type === 'String' ? value : { type, value });
  });
}

export async function readSecret(
  facts: Facts,
  stacks: readonly CompiledStack[],
  id: string,
): Promise<void> {
  const type = 'AWS::SecretsManager::Secret';
  const names = listSecretNameCandidates(id);
  const owned = [...(facts.owned.get(type) ?? [])].flatMap(listSecretNameCandidates);
  const isKnown = (name: string) =>
    owned.includes(name) ||
    isDescribed(facts, 'secrets', name) ||
    isCreatedBy(stacks, type, 'Name', name);
  if (!isLocal(facts, id) || names.some(isKnown)) return;
  await tryRead(`secret ${id}`, facts.unread.resources, async () => {
    const read = facts.reader.read('secretsmanager', 'DescribeSecret', { SecretId: id });
    const secret = await unlessNotFound(/^ResourceNotFound/, read);
    if (secret === undefined || secret.DeletedDate !== undefined) {
      addMissing(facts, 'secrets', names[0] ?? id);
      return;
    }
    facts.secrets.set(secret.Name ?? id, true);
    await readSecretPolicy(facts, id);
  });
}

/** A resource policy can grant access that the role's own policies do not. */
async function readSecretPolicy(facts: Facts, SecretId: string): Promise<void> {
  const response = await facts.reader.read('secretsmanager', 'GetResourcePolicy', { SecretId });
  const { ResourcePolicy } = response;
  if (ResourcePolicy === undefined) return;
  addResource(facts, 'AWS::SecretsManager::ResourcePolicy', SecretId, { SecretId, ResourcePolicy });
}

export async function readLogGroup(
  facts: Facts,
  stacks: readonly CompiledStack[],
  name: string,
): Promise<void> {
  const type = 'AWS::Logs::LogGroup';
  const isKnown = isDescribed(facts, 'log_groups', name) || isOwned(facts, type, name);
  if (isKnown || !/^[\w./#-]+$/.test(name) || isCreatedBy(stacks, type, 'LogGroupName', name))
    return;
  await tryRead(`log group ${name}`, facts.unread.resources, async () => {
    if (await findLogGroup(facts.reader, name)) facts.logGroups.push(name);
    else addMissing(facts, 'log_groups', name);
  });
}

/** AWS sorts log groups by name, so the exact name precedes the longer ones with that prefix. */
export async function findLogGroup(reader: AccountReader, name: string) {
  const pages = reader.readPages('logs', 'DescribeLogGroups', { logGroupNamePrefix: name });
  for await (const { logGroups = [] } of pages)
    if (logGroups.length > 0) return logGroups.find(({ logGroupName }) => logGroupName === name);
  return undefined;
}

const ECR_IMAGE =
  /^(\d{12})\.dkr[.-]ecr(?:-fips)?\.([a-z0-9-]+)\.[a-z0-9.-]+\/([^:@]+)(?::([^@]+))?(?:@(.+))?$/;

/** Records only a missing image, because an entry for an image replaces what is inferred of it. */
export async function readImage(
  facts: Facts,
  stacks: readonly CompiledStack[],
  image: string,
): Promise<void> {
  const { reader } = facts;
  const [, account, region, repositoryName = '', imageTag = 'latest', imageDigest] =
    ECR_IMAGE.exec(image) ?? [];
  if (account !== facts.accountId || region !== reader.region) return;
  // The CDK publishes assets during the deployment, and so may a custom resource.
  const isAsset =
    /^cdk-\w+-container-assets-/.test(repositoryName) ||
    stacks.some(({ target }) => Object.hasOwn(target.builds ?? {}, imageTag));
  const type = 'AWS::ECR::Repository';
  if (isAsset || findImageBehavior(facts.own, image).named || isCreatedBy(stacks, type, '', image))
    return;
  if (
    !isOwned(facts, type, repositoryName) &&
    isCreatedBy(stacks, type, 'RepositoryName', repositoryName)
  )
    return;
  await tryRead(`image ${image}`, facts.unread.resources, async () => {
    const imageIds = [imageDigest === undefined ? { imageTag } : { imageDigest }];
    const read = reader.read('ecr', 'DescribeImages', { repositoryName, imageIds });
    if ((await unlessNotFound(/^(Image|Repository)NotFound/, read)) === undefined) {
      if (!(await isCached(facts, stacks, repositoryName))) facts.missingImages.push(image);
    } else if (!isOwned(facts, type, repositoryName)) {
      await readRepositoryPolicy(facts, repositoryName);
    }
  });
}

async function readRepositoryPolicy(facts: Facts, repositoryName: string): Promise<void> {
  const { reader, accountId } = facts;
  const read = reader.read('ecr', 'GetRepositoryPolicy', { repositoryName });
  const policy = (await unlessNotFound(/^RepositoryPolicyNotFound/, read))?.policyText;
  if (policy === undefined) return;
  addResource(facts, 'AWS::ECR::Repository', repositoryName, {
    Arn: formatArn('ecr', { accountId, region: reader.region }, `repository/${repositoryName}`),
    RepositoryPolicyText: policy,
  });
}

/** A pull through cache fetches an image when it is first pulled. */
async function isCached(
  { reader }: Facts,
  stacks: readonly CompiledStack[],
  repository: string,
): Promise<boolean> {
  if (!repository.includes('/')) return false;
  const matches = (prefix: unknown) => prefix === 'ROOT' || repository.startsWith(`${prefix}/`);
  const declared = listResources(stacks).filter(
    ({ type }) => type === 'AWS::ECR::PullThroughCacheRule',
  );
  if (declared.some(({ properties }) => matches(properties['EcrRepositoryPrefix']))) return true;
  const { pullThroughCacheRules: rules = [] } = await readAll(
    reader,
    'ecr',
    'DescribePullThroughCacheRules',
    {},
  );
  return rules.some(({ ecrRepositoryPrefix }) => matches(ecrRepositoryPrefix));
}
