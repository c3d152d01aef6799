/** Rules for the `Targets` of a target group. */

import { listEntries } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { Precondition, RuleViolation } from '../definition.ts';
import { isOutsideBlocks, listVpcBlocks } from '../ec2/subnet.ts';
import { collectStrings, readString, rejectIf } from '../generic/rules.ts';

/** The ranges of RFC 1918 and RFC 6598. */
const PRIVATE_BLOCKS = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10'];

export const PUBLIC_TARGET = defineFailure(
  'invalid-request',
  "The IP address '{address}' is not allowed, as it must be an address from a VPC subnet, RFC1918, or RFC6598",
  {
    path: ['Targets'],
    hint: "A load balancer cannot forward to the internet. Use the target's private IP address.",
  },
);

export function validateTargets({ TargetType, Targets }: JsonObject): readonly RuleViolation[] {
  return listEntries(Targets).flatMap(([index, target]) => {
    const id = readString(target, 'Id') ?? '';
    return rejectIf(
      TargetType === 'ip' && id.startsWith('i-'),
      `The IP address '${id}' is not a valid IPv4 address`,
      ['Targets', index, 'Id'],
      "Use the instance's private IP address, or set TargetType to instance.",
    );
  });
}

/** A VPC can have a public range, so any address passes if its blocks are unknown. */
export const checkTargetAddresses: Precondition = (group, store) => {
  if (group['TargetType'] !== 'ip') return undefined;
  const blocks = listVpcBlocks(store, readString(group, 'VpcId') ?? '');
  if (blocks.length === 0) return undefined;
  const address = collectStrings(group, 'Targets.Id').find((id) =>
    isOutsideBlocks(id, [...PRIVATE_BLOCKS, ...blocks]),
  );
  return address === undefined ? undefined : PUBLIC_TARGET.create({ address });
};
