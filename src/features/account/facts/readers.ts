import { assertDefined } from '../../../base/common/index.ts';
import { certificateReader } from './certificates.ts';
import { readCluster } from './clusters.ts';
import { databaseReader } from './databases.ts';
import { readDeployedStack } from './deployed-stacks.ts';
import { deployingRoleReader } from './deploying-role.ts';
import { exportReader } from './exports.ts';
import {
  balancerReader,
  listenerReader,
  listenerRuleReader,
  targetGroupReader,
} from './load-balancing.ts';
import { readImage, readLogGroup, readParameter, readSecret } from './named-resources.ts';
import { natGatewayReader, networkReader } from './network.ts';
import type { AnyReader, Reader } from './reader.ts';
import { readRole } from './roles.ts';

export const stackReader: Reader = {
  actions: [
    'cloudformation:DescribeStacks',
    'cloudformation:GetTemplate',
    'cloudformation:ListStackResources',
  ],
  isRequired: true,
  describe: (name) => `the deployed stack ${name}`,
  read: (facts, name) =>
    readDeployedStack(facts, assertDefined(facts.targets.get(name), 'the stack is a target')),
};

export const parameterValueReader: Reader = {
  actions: ['ssm:DescribeParameters', 'ssm:GetParameter'],
  isRequired: true,
  describe: (name) => `SSM parameter ${name}`,
  read: (facts, name) => readParameter(facts, facts.templates.all, name, 'value'),
};

const parameterNameReader: Reader = {
  actions: ['ssm:DescribeParameters'],
  isRequired: true,
  describe: (name) => `SSM parameter ${name}`,
  find: ({ templates }) => templates.references.parameterNames,
  read: (facts, name) => readParameter(facts, facts.templates.all, name, 'name'),
};

const secretReader: Reader = {
  actions: ['secretsmanager:DescribeSecret', 'secretsmanager:GetResourcePolicy'],
  isRequired: true,
  describe: (id) => `secret ${id}`,
  find: ({ templates }) => templates.references.secrets,
  read: (facts, id) => readSecret(facts, facts.templates.all, id),
};

const logGroupReader: Reader = {
  actions: ['logs:DescribeLogGroups'],
  isRequired: true,
  describe: (name) => `log group ${name}`,
  find: ({ templates }) => templates.references.logGroups,
  read: (facts, name) => readLogGroup(facts, facts.templates.all, name),
};

const imageReader: Reader = {
  actions: ['ecr:DescribeImages', 'ecr:DescribePullThroughCacheRules', 'ecr:GetRepositoryPolicy'],
  isRequired: true,
  describe: (image) => `image ${image}`,
  find: ({ templates }) => templates.references.images,
  read: (facts, image) => readImage(facts, facts.templates.all, image),
};

const roleReader: Reader = {
  actions: [
    'iam:GetPolicy',
    'iam:GetPolicyVersion',
    'iam:GetRole',
    'iam:GetRolePolicy',
    'iam:ListAttachedRolePolicies',
    'iam:ListRolePolicies',
  ],
  isRequired: true,
  describe: (role) => `role ${role}`,
  find: ({ templates }) => templates.references.roles,
  read: (facts, role) => readRole(facts, facts.templates, role),
};

const clusterReader: Reader = {
  actions: [
    'ecs:DescribeClusters',
    'ecs:DescribeContainerInstances',
    'ecs:DescribeTasks',
    'ecs:ListContainerInstances',
    'ecs:ListTasks',
  ],
  isRequired: true,
  describe: (name) => `cluster ${name}`,
  find: ({ templates }) => templates.references.clusters,
  read(facts, name) {
    const { all, references } = facts.templates;
    return readCluster(facts, all, name, references.instanceClusters.has(name));
  },
};

/** One entry for each kind of resource that `check` and `deploy` read. */
export const READERS: readonly AnyReader[] = [
  balancerReader,
  certificateReader,
  clusterReader,
  databaseReader,
  deployingRoleReader,
  exportReader,
  imageReader,
  listenerReader,
  listenerRuleReader,
  logGroupReader,
  natGatewayReader,
  networkReader,
  parameterNameReader,
  parameterValueReader,
  roleReader,
  secretReader,
  stackReader,
  targetGroupReader,
];
