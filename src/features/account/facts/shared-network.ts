// Reads and records what is particular to a network that several accounts or VPCs share.

import { BALANCER_ADDRESSES } from '../../../aws/ec2/index.ts';
import { pickMembers } from '../../../base/common/index.ts';
import { type Aws, readAll } from '../../../base/sdk/index.ts';
import { addResource, type Facts } from './facts.ts';
import type { Reader } from './reader.ts';
import { listResources } from './references.ts';

/** The number of free addresses changes all the time, so it is saved only if it is too small. */
export function addSubnetMetadata({ accountId, subnetMetadata }: Facts, subnet: Aws.Subnet): void {
  const {
    SubnetId = '',
    OwnerId = accountId,
    AvailabilityZone: zone,
    AvailableIpAddressCount: free = Infinity,
  } = subnet;
  const metadata = {
    ...(OwnerId !== accountId && zone && { zone }),
    ...(free < BALANCER_ADDRESSES && !subnet.Ipv6Native && { free_addresses: free }),
  };
  if (Object.keys(metadata).length > 0) subnetMetadata.set(SubnetId, metadata);
}

/** In a shared VPC, a rule can name the group of another account, which EC2 does not list. */
export function excuseUnlistedPeers({
  subnetMetadata,
  missing,
  templates,
  unchecked,
}: Facts): void {
  const groups = missing.get('security_groups');
  if (!groups || ![...subnetMetadata.values()].some(({ zone }) => zone)) return;
  const otherUses = JSON.stringify(
    listResources(templates.head).map(({ properties }) => properties),
  ).replace(/"(Source|Destination)SecurityGroupId":"[^"]*"/g, '');
  missing.set(
    'security_groups',
    groups.filter((id) => otherUses.includes(id)),
  );
  for (const id of groups.filter((one) => !otherUses.includes(one)))
    unchecked.push({
      subject: `security group ${id}`,
      reason: 'it may belong to another account of the shared VPC',
    });
}

/** Lists the groups that some subnet can use only through an association. */
export function listGroupsOfOtherVpcs({ resources }: Facts): readonly string[] {
  const subnets = [...(resources.get('AWS::EC2::Subnet')?.values() ?? [])];
  return [...(resources.get('AWS::EC2::SecurityGroup') ?? [])].flatMap(([id, { VpcId }]) =>
    subnets.some((subnet) => subnet['VpcId'] !== VpcId) ? id : [],
  );
}

export const associationReader: Reader = {
  actions: ['ec2:DescribeSecurityGroupVpcAssociations'],
  describe: (id) => `the other VPCs of security group ${id}`,
  async read(facts, id) {
    const { SecurityGroupVpcAssociations: all = [] } = await readAll(
      facts.reader,
      'ec2',
      'DescribeSecurityGroupVpcAssociations',
      { Filters: [{ Name: 'group-id', Values: [id] }] },
    );
    for (const one of all.filter(({ State = '' }) => /^associat(ed|ing)$/.test(State)))
      addResource(
        facts,
        'AWS::EC2::SecurityGroupVpcAssociation',
        `${id}|${one.VpcId}`,
        pickMembers(one, ['GroupId', 'VpcId']),
      );
  },
};
