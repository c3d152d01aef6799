import { findGroupInOtherVpc } from '../../../aws/ec2/index.ts';
import {
  DIGITS,
  defineFailure,
  getUrlSuffix,
  type JsonObject,
  nextString,
  nextUuid,
} from '../../../base/common/index.ts';
import type { AttributeContext } from '../context.ts';
import type { Precondition, ResourceDefinition } from '../definition.ts';
import { VPC_MISMATCH_HINT } from '../ec2/networking.ts';
import { randomUppercase } from '../generic/random-values.ts';
import { SECURITY_GROUP_ID, SUBNET_ID } from '../generic/references.ts';

const VPC_MISMATCH = defineFailure(
  'vpc-mismatch',
  'Security group "{group}" does not belong to VPC "{vpc}"',
  { variants: /"sg-\w+" does not belong to VPC/, hint: VPC_MISMATCH_HINT },
);

/** Message from https://github.com/hashicorp/terraform/issues/30261 */
const checkSecurityGroups: Precondition = (loadBalancer, store) => {
  const found = findGroupInOtherVpc(store, loadBalancer['SecurityGroups'], loadBalancer['Subnets']);
  return found && VPC_MISMATCH.create(found);
};

function generateAttributes({ desired, name, env, random }: AttributeContext): JsonObject {
  const { accountId, region } = env;
  const host = `${desired['Scheme'] === 'internal' ? 'internal-' : ''}${name}`;
  const dnsName = `${host}-${nextString(random, 10, DIGITS)}.${region}.elb.${getUrlSuffix(region)}`;
  return {
    DNSName: dnsName,
    CanonicalHostedZoneName: dnsName,
    CanonicalHostedZoneNameID: `Z${randomUppercase(random, 13)}`,
    SourceSecurityGroup: { GroupName: `default_elb_${nextUuid(random)}`, OwnerAlias: accountId },
  };
}

export const elbLoadBalancer: ResourceDefinition = {
  type: 'AWS::ElasticLoadBalancing::LoadBalancer',
  maxNameLength: 32,
  attributes: generateAttributes,
  references: { Subnets: SUBNET_ID, SecurityGroups: SECURITY_GROUP_ID },
  preconditions: [checkSecurityGroups],
  affectsRouting: true,
  failures: [VPC_MISMATCH],
};
