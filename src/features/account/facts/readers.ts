// `check` and `deploy` read an account through the `Reader`s of `features/account/facts`, one for
// each kind of resource. A reader declares the only actions that it can send, and the documented
// policy is generated from them. Give a new action an optional reader, so that a role without it
// keeps its verdict.
//
// `explain` first reads the stack or service, and then what its failures name. Each `NamedKind` in
// `features/account/named/kinds.ts` finds IDs in AWS's messages and responses, reads them with a
// `Reader`, and keeps only members that cannot hold a secret. A resource's own messages can name
// further ones. Each ID is read once, and at most three of a kind. The results are saved with the
// evidence, and reach `features/explain` as `responses.named`, where `named-causes.ts` restates the
// finding. A failed read becomes an assumption. Add the actions of a new kind to the guide's
// `Explain` policy, which a test checks. `readOperationFacts` then adds most readers of `check`.

import { assertDefined } from '../../../base/common/index.ts';
import { certificateReader } from './certificates.ts';
import { CHANGED_RESOURCE_READERS } from './changed-resources.ts';
import { clusterReader } from './clusters.ts';
import { databaseReader } from './databases.ts';
import { readDeployedStack } from './deployed-stacks.ts';
import { deployingRoleReader } from './deploying-role.ts';
import { exportReader, outputReader } from './exports.ts';
import { cacheReader, imageReader, platformReader } from './images.ts';
import { importerReader } from './importers.ts';
import { keyReader } from './keys.ts';
import {
  balancerReader,
  listenerReader,
  listenerRuleReader,
  targetGroupReader,
} from './load-balancing.ts';
import { readLogGroup } from './named-resources.ts';
import { natGatewayReader, networkReader } from './network.ts';
import { parameterNameReader, parameterValueReader } from './parameters.ts';
import type { AnyReader, Reader } from './reader.ts';
import { type FoundRole, policyReader, readRole } from './roles.ts';
import {
  ownServiceReader,
  runningDefinitionReader,
  runningDigestReader,
} from './running-services.ts';
import { runningTrafficReader } from './running-traffic.ts';
import { deployedSecretReader, secretReader } from './secrets.ts';
import { associationReader } from './shared-network.ts';
import { NAME_READERS } from './taken-names.ts';
import { vpcDnsReader } from './vpc-dns.ts';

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

const logGroupReader: Reader = {
  actions: ['logs:DescribeLogGroups'],
  isRequired: true,
  describe: (name) => `log group ${name}`,
  find: ({ templates }) => templates.references.logGroups,
  read: (facts, name) => readLogGroup(facts, facts.templates.all, name),
};

export const roleReader: Reader<string, FoundRole> = {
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

/** One entry for each kind of resource that `check` and `deploy` read. */
export const READERS: readonly AnyReader[] = [
  ...CHANGED_RESOURCE_READERS,
  importerReader,
  ownServiceReader,
  runningDefinitionReader,
  runningDigestReader,
  runningTrafficReader,
  balancerReader,
  certificateReader,
  clusterReader,
  databaseReader,
  deployingRoleReader,
  exportReader,
  imageReader,
  keyReader,
  listenerReader,
  listenerRuleReader,
  logGroupReader,
  natGatewayReader,
  ...NAME_READERS,
  networkReader,
  parameterNameReader,
  parameterValueReader,
  platformReader,
  policyReader,
  roleReader,
  secretReader,
  deployedSecretReader,
  associationReader,
  cacheReader,
  outputReader,
  stackReader,
  targetGroupReader,
  vpcDnsReader,
];
