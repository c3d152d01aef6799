import type { JsonObject } from '../../../base/common/index.ts';
import { describeMissingNetworkId, findGroupInOtherVpc } from '../../ec2/index.ts';
import { findResource, listKnownStrings, toKnownString } from '../../resources/index.ts';
import type { EcsContext } from '../context.ts';
import { invalidParameter, throwIfInvalid } from '../exception.ts';
import { ecsFailures } from '../failures.ts';
import { errorIf } from './request-error.ts';
import { getMember } from './request-values.ts';

/**
 * Subnets and security groups must all be in one VPC (ECS rules 1.15, 1.143).
 *
 * @throws EcsException InvalidParameterException
 */
export function assertSecurityGroupsInVpc({ account }: EcsContext, request: JsonObject): void {
  const network = getMember(request['networkConfiguration'], 'awsvpcConfiguration');
  const { other, mayStandFor } = account;
  const missing = describeMissingNetworkId(other, network);
  throwIfInvalid(
    errorIf(
      missing !== undefined,
      missing ?? '',
      ['networkConfiguration', 'awsvpcConfiguration'],
      'Specify subnets and security groups that exist in this account and Region.',
    ),
  );
  const vpcs = listKnownStrings(getMember(network, 'subnets'))
    .map((id) => toKnownString(findResource(other, 'AWS::EC2::Subnet', id)?.['VpcId']) ?? '')
    .filter((vpc) => findResource(other, 'AWS::EC2::VPC', vpc) !== undefined);
  throwIfInvalid(
    errorIf(
      new Set(vpcs).size > 1,
      'All subnets must be in the same VPC.', // AWS's wording has not been observed.
      ['networkConfiguration', 'awsvpcConfiguration', 'subnets'],
      'List only subnets of one VPC.',
    ),
  );
  const found = findGroupInOtherVpc(
    { ...other, mayStandFor },
    getMember(network, 'securityGroups'),
    getMember(network, 'subnets'),
  );
  if (found === undefined) return;
  throw invalidParameter(ecsFailures.securityGroupVpcMismatch.create({ group: found.group }));
}
