import { listSecretNameCandidates } from '../../../aws/secretsmanager/index.ts';
import { memoizeWeakly } from '../../../base/common/index.ts';
import { unlessNotFound } from '../../../base/sdk/index.ts';
import { addMissing, addResource, type Facts, isDescribed } from './facts.ts';
import { readCustomerKey } from './keys.ts';
import { isLocal } from './named-resources.ts';
import { ABSENT, type Reader } from './reader.ts';
import { isCreatedBy, listReferences } from './references.ts';

const SECRET = 'AWS::SecretsManager::Secret';

export const secretReader: Reader = {
  actions: ['secretsmanager:DescribeSecret', 'secretsmanager:GetResourcePolicy'],
  isRequired: true,
  describe: (id) => `secret ${id}`,
  find: ({ templates }) =>
    [...templates.references.secrets].filter((id) => !listDeployedSecrets(templates.base).has(id)),
  read: readSecret,
};

/** A secret that a deployed stack already uses can be closed to the identity that reads. */
export const deployedSecretReader: Reader = {
  ...secretReader,
  isRequired: false,
  find: ({ templates }) =>
    [...templates.references.secrets].filter((id) => listDeployedSecrets(templates.base).has(id)),
};

const listDeployedSecrets = memoizeWeakly(
  (base: Facts['templates']['base']) => listReferences(base).secrets,
);

async function readSecret(facts: Facts, id: string) {
  const names = listSecretNameCandidates(id);
  const owned = [...(facts.owned.get(SECRET) ?? [])].flatMap(listSecretNameCandidates);
  const isKnown = (name: string) =>
    owned.includes(name) ||
    isDescribed(facts, 'secrets', name) ||
    isCreatedBy(facts.templates.all, SECRET, 'Name', name);
  if (!isLocal(facts, id) || names.some(isKnown)) return undefined;
  const read = facts.reader.read('secretsmanager', 'DescribeSecret', { SecretId: id });
  const secret = await unlessNotFound(/^ResourceNotFound/, read);
  if (secret === undefined || secret.DeletedDate !== undefined) {
    addMissing(facts, 'secrets', names[0] ?? id);
    return ABSENT;
  }
  const { ARN, Name = id, KmsKeyId, VersionIdsToStages = {} } = secret;
  facts.secrets.set(Name, true);
  const [key] = await Promise.all([readCustomerKey(facts, KmsKeyId), readSecretPolicy(facts, id)]);
  // AWS omits the versions of a secret that has none. A response without an ARN is incomplete.
  const stages = Object.values(VersionIdsToStages).flat().sort();
  if (ARN !== undefined) facts.secretMetadata.set(Name, { stages, ...(key && { key }) });
  return secret;
}

/** A resource policy can grant access that the role's own policies do not. */
async function readSecretPolicy(facts: Facts, SecretId: string): Promise<void> {
  const response = await facts.reader.read('secretsmanager', 'GetResourcePolicy', { SecretId });
  const { ResourcePolicy } = response;
  if (ResourcePolicy === undefined) return;
  addResource(facts, 'AWS::SecretsManager::ResourcePolicy', SecretId, { SecretId, ResourcePolicy });
}
