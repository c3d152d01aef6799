import { isAwsManagedKey } from '../../../aws/kms/index.ts';
import { type JsonObject, parseObject } from '../../../base/common/index.ts';
import { type Aws, readAll } from '../../../base/sdk/index.ts';
import { addResource, type Facts, isOwned } from './facts.ts';
import { isLocal } from './named-resources.ts';
import { type Reader, readFact } from './reader.ts';

const KEY = 'AWS::KMS::Key';

/** Records a key only together with its policy and grants, because each of them can allow a role. */
export const keyReader: Reader<string, string> = {
  actions: ['kms:DescribeKey', 'kms:GetKeyPolicy', 'kms:ListGrants'],
  describe: (id) => `KMS key ${id}`,
  find: ({ templates }) => templates.references.keys,
  async read(facts, id) {
    const skip = (reason: string) =>
      void facts.unchecked.push({ subject: `KMS key ${id}`, reason });
    if (!isLocal(facts, id)) return skip('it is in another account or Region');
    const { reader } = facts;
    const { KeyMetadata } = await reader.read('kms', 'DescribeKey', { KeyId: id });
    const { KeyId = id, Arn, KeyManager, Enabled = true } = KeyMetadata ?? {};
    if (KeyManager !== 'CUSTOMER' || Arn === undefined) return undefined;
    if (isOwned(facts, KEY, KeyId) || isOwned(facts, 'AWS::KMS::ReplicaKey', KeyId))
      return skip('the deployment can change its policy');
    const [{ Policy = '' }, { Grants = [] }] = await Promise.all([
      reader.read('kms', 'GetKeyPolicy', { KeyId: Arn, PolicyName: 'default' }),
      readAll(reader, 'kms', 'ListGrants', { KeyId: Arn, Limit: 100 }),
    ]);
    const statements = parseObject(Policy)?.['Statement'];
    if (statements === undefined) return skip('its policy is not valid JSON');
    const Statement = [statements, toStatements(Grants)].flat();
    addResource(facts, KEY, KeyId, { Arn, Enabled, KeyPolicy: { Statement } });
    return Arn;
  },
};

/** Returns the ARN of a customer managed key that could be read. */
export async function readCustomerKey(
  facts: Facts,
  id: string | undefined,
): Promise<string | undefined> {
  if (!id || isAwsManagedKey(id)) return undefined;
  const outcome = await readFact(facts, keyReader, id);
  return outcome.state === 'present' ? outcome.value : undefined;
}

/** The constraints of a grant are assumed to be met. */
function toStatements(grants: readonly Aws.GrantListEntry[]): JsonObject[] {
  const grantees = grants
    .filter(({ Operations }) => Operations?.includes('Decrypt'))
    .map(({ GranteePrincipal = '' }) => GranteePrincipal)
    .filter((principal) => /^arn:[^:]+:iam:/.test(principal));
  if (grantees.length === 0) return [];
  const Principal = { AWS: [...new Set(grantees)].sort() };
  return [{ Sid: 'Grants', Effect: 'Allow', Principal, Action: 'kms:Decrypt', Resource: '*' }];
}
