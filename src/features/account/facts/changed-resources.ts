// Reads what others have deleted of the deployed stacks' resources, or have added to them.

import { extractName, filterObjects, toStrings } from '../../../base/common/index.ts';
import { readAll, unlessNotFound } from '../../../base/sdk/index.ts';
import { toBatches } from '../stack-services.ts';
import { describeParameter } from './describe-parameters.ts';
import { addResource, type DeployedResource, type Facts, isOwned } from './facts.ts';
import { findLogGroup } from './named-resources.ts';
import { toRules } from './network.ts';
import { findModel, listUsedByTasks, recordDeleted, recordResourceFacts } from './own-resources.ts';
import type { Reader } from './reader.ts';
import { listResources } from './references.ts';
import { decodePolicy, readManagedPolicy } from './roles.ts';

const MANAGED_POLICY = 'AWS::IAM::ManagedPolicy';
const MAX_FILTER_VALUES = 200;

/** @param read - Returns whether the resource exists */
function defineOwnReader(
  type: string,
  noun: string,
  actions: Reader['actions'],
  read: (facts: Facts, resource: DeployedResource) => Promise<boolean>,
): Reader<DeployedResource> {
  return {
    actions,
    describe: ({ physicalId, root }) => `${noun} ${physicalId} of stack ${root}`,
    find: (facts) => listUsedByTasks(facts, type),
    async read(facts, resource) {
      if (!(await read(facts, resource))) recordDeleted(facts, resource);
    },
  };
}

const groupReader: Reader<readonly DeployedResource[]> = {
  actions: ['ec2:DescribeSecurityGroups'],
  describe: (batch) => `the rules of ${batch.map(({ physicalId }) => physicalId).join(', ')}`,
  find: ({ deployed }) =>
    toBatches(
      deployed
        .filter((one) => one.type === 'AWS::EC2::SecurityGroup' && one.physicalId.startsWith('sg-'))
        .sort((a, b) => a.physicalId.localeCompare(b.physicalId)),
      MAX_FILTER_VALUES,
    ),
  async read(facts, batch) {
    const Filters = [{ Name: 'group-id', Values: batch.map(({ physicalId }) => physicalId) }];
    const all = await readAll(facts.reader, 'ec2', 'DescribeSecurityGroups', { Filters });
    for (const resource of batch) {
      const group = all.SecurityGroups?.find(({ GroupId }) => GroupId === resource.physicalId);
      if (group === undefined) recordDeleted(facts, resource);
      else
        recordResourceFacts(facts, resource, 'attached', {
          ingress: toRules(group.IpPermissions, 'Source'),
          egress: toRules(group.IpPermissionsEgress, 'Destination'),
        });
    }
  },
};

export const CHANGED_RESOURCE_READERS = [
  groupReader,
  defineOwnReader(
    'AWS::Logs::LogGroup',
    'log group',
    ['logs:DescribeLogGroups'],
    async ({ reader }, { physicalId }) => (await findLogGroup(reader, physicalId)) !== undefined,
  ),
  defineOwnReader(
    'AWS::SecretsManager::Secret',
    'secret',
    ['secretsmanager:DescribeSecret'],
    async ({ reader }, { physicalId: SecretId }) => {
      const read = reader.read('secretsmanager', 'DescribeSecret', { SecretId });
      const secret = await unlessNotFound(/^ResourceNotFound/, read);
      return secret !== undefined && secret.DeletedDate === undefined;
    },
  ),
  defineOwnReader(
    'AWS::SSM::Parameter',
    'SSM parameter',
    ['ssm:DescribeParameters'],
    async (facts, { physicalId }) => (await describeParameter(facts, [physicalId])) !== undefined,
  ),
  defineOwnReader(
    'AWS::ElasticLoadBalancingV2::TargetGroup',
    'target group',
    ['elasticloadbalancing:DescribeTargetGroups'],
    async ({ reader }, { physicalId }) => {
      if (!physicalId.startsWith('arn:')) return true; // Only an ARN can be looked up.
      const input = { TargetGroupArns: [physicalId] };
      const read = reader.read('elasticloadbalancing', 'DescribeTargetGroups', input);
      return (await unlessNotFound(/^TargetGroupNotFound/, read)) !== undefined;
    },
  ),
  defineOwnReader(
    'AWS::IAM::Role',
    'role',
    [
      'iam:GetPolicy',
      'iam:GetPolicyVersion',
      'iam:GetRolePolicy',
      'iam:ListAttachedRolePolicies',
      'iam:ListRolePolicies',
    ],
    readAddedPolicies,
  ),
  defineOwnReader('AWS::ECS::Cluster', 'cluster', ['ecs:DescribeClusters'], readCapacity),
];

/** Records each policy that no deployed template declares as a managed policy of the role. */
async function readAddedPolicies(facts: Facts, resource: DeployedResource): Promise<boolean> {
  const { reader, templates } = facts;
  const RoleName = resource.physicalId;
  const [inline, attached] = await Promise.all([
    unlessNotFound(/^NoSuchEntity/, readAll(reader, 'iam', 'ListRolePolicies', { RoleName })),
    unlessNotFound(
      /^NoSuchEntity/,
      readAll(reader, 'iam', 'ListAttachedRolePolicies', { RoleName }),
    ),
  ]);
  if (inline === undefined || attached === undefined) return false;
  const { Policies, ManagedPolicyArns } = findModel(templates.base, resource)?.properties ?? {};
  const separate = listResources(templates.base)
    .filter(({ type }) => /^AWS::IAM::(Role)?Policy$/.test(type))
    .map(({ properties }) => properties);
  const declared = [...filterObjects(Policies), ...separate].map(({ PolicyName }) => PolicyName);
  const add = (name: string, text: string | undefined) =>
    addResource(facts, MANAGED_POLICY, `${RoleName}/${name}`, {
      Roles: [RoleName],
      PolicyDocument: decodePolicy(text) ?? {},
    });
  await Promise.all([
    ...(inline.PolicyNames ?? [])
      .filter((name) => !declared.includes(name))
      .map(async (PolicyName) => {
        const found = await reader.read('iam', 'GetRolePolicy', { RoleName, PolicyName });
        add(PolicyName, found.PolicyDocument);
      }),
    ...(attached.AttachedPolicies ?? [])
      .flatMap(({ PolicyArn }) => PolicyArn ?? [])
      .filter(
        (arn) =>
          !isOwned(facts, MANAGED_POLICY, arn) && !toStrings(ManagedPolicyArns).includes(arn),
      )
      .map(async (arn) => add(arn, await readManagedPolicy(reader, arn))),
  ]);
  return true;
}

async function readCapacity(facts: Facts, resource: DeployedResource): Promise<boolean> {
  const clusters = [extractName(resource.physicalId)];
  const response = await facts.reader.read('ecs', 'DescribeClusters', { clusters });
  const [found] = response.clusters ?? [];
  if (found === undefined) return response.failures?.[0]?.reason !== 'MISSING';
  const { capacityProviders = [], defaultCapacityProviderStrategy: strategy = [] } = found;
  if (capacityProviders.length > 0)
    recordResourceFacts(facts, resource, 'attached', {
      capacity_providers: capacityProviders,
      default_providers: strategy.flatMap(({ capacityProvider }) => capacityProvider ?? []),
    });
  return found.status !== 'INACTIVE';
}
