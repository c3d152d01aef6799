import { toPortRange } from '../../../aws/ec2/index.ts';
import {
  containsUnresolved,
  findResource,
  listResourcesOfType,
  putResource,
  REVOKED_BY,
  type ResourceStore,
  toKnownString,
} from '../../../aws/resources/index.ts';
import { defineFailure, filterObjects, type JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { afterDelete } from '../generic/handlers.ts';
import { SECURITY_GROUP_ID } from '../generic/references.ts';
import { validatePermission } from './security-group.ts';

const PEERS = [
  'CidrIp',
  'CidrIpv6',
  'SourceSecurityGroupId',
  'SourceSecurityGroupName',
  'SourcePrefixListId',
];

const DUPLICATE_RULE = defineFailure(
  'duplicate-resource',
  'the specified rule "peer: {peer}, {protocol}, from port: {from}, to port: {to}, ALLOW" already exists',
  {
    variants: /^the specified rule .+ already exists$/,
    hint: 'The security group already has this rule, in its SecurityGroupIngress or from another resource. Remove the duplicate.',
  },
);

const TYPE = 'AWS::EC2::SecurityGroupIngress';

function revokeSharedRule(store: ResourceStore, deleted: JsonObject, logicalId: string): void {
  revokeInlineRule(store, deleted, logicalId);
  const group = toKnownString(deleted['GroupId']);
  // Rules with unknown values cannot be compared.
  if (group === undefined || containsUnresolved(deleted)) return;
  for (const [id, rule] of listResourcesOfType(store, TYPE)) {
    if (rule['GroupId'] !== group || containsUnresolved(rule) || !isSameRule(rule, deleted))
      continue;
    putResource(store, TYPE, id, { ...rule, [REVOKED_BY]: logicalId });
  }
}

function revokeInlineRule(store: ResourceStore, deleted: JsonObject, logicalId: string): void {
  const type = 'AWS::EC2::SecurityGroup';
  const id = toKnownString(deleted['GroupId']) ?? '';
  const group = findResource(store, type, id);
  const rules = filterObjects(group?.['SecurityGroupIngress']);
  if (group === undefined || !rules.some((rule) => isSameRule(rule, deleted))) return;
  const updated = rules.map((rule) =>
    isSameRule(rule, deleted) ? { ...rule, [REVOKED_BY]: logicalId } : rule,
  );
  putResource(store, type, id, { ...group, SecurityGroupIngress: updated });
}

function isSameRule(rule: JsonObject, other: JsonObject): boolean {
  const toIdentity = (model: JsonObject): string =>
    [
      ...Object.values(toPortRange(model)),
      ...PEERS.map((name) => toKnownString(model[name])),
    ].join();
  return toIdentity(rule) === toIdentity(other);
}

export const ec2SecurityGroupIngress: ResourceDefinition = {
  type: TYPE,
  idPrefix: 'sgr',
  requestRules: [(properties) => validatePermission(properties, [])],
  references: { SourceSecurityGroupId: SECURITY_GROUP_ID },
  // A duplicate of an inline or separate rule is accepted: published templates have both and deploy.
  affectsRouting: true,
  // Identical rules exist only once in a group, so deleting this one also revokes its copies.
  // Source: https://github.com/aws-cloudformation/cloudformation-coverage-roadmap/issues/612 and
  // https://github.com/aws-cloudformation/cloudformation-coverage-roadmap/issues/1534
  provider: afterDelete(revokeSharedRule),
  failures: [DUPLICATE_RULE],
};
