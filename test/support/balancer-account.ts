/** A stepped account whose stack `app` has the network of `formatNetworkTemplate`. */
import assert from 'node:assert/strict';
import type { JsonObject } from '../../src/base/common/index.ts';
import { formatNetworkTemplate, ref } from './network-rows.ts';
import { openServiceAccount } from './service-account.ts';

/** Outputs the physical ID of each resource under its logical ID. */
function toTemplate(resources: JsonObject): object {
  const outputs = Object.fromEntries(Object.keys(resources).map((id) => [id, ref(id)]));
  return JSON.parse(formatNetworkTemplate(resources, outputs));
}

export async function openBalancerAccount(resources: JsonObject) {
  const account = await openServiceAccount();
  const { status, reason, outputs: ids } = await account.createStack(toTemplate(resources));
  assert.equal(status, 'CREATE_COMPLETE', reason);
  const elbv2 = (operation: string, input: JsonObject = {}) =>
    account.call('elasticloadbalancing', operation, input);
  return {
    ...account,
    ids,
    elbv2,
    change: (next: JsonObject) => account.updateStack(toTemplate(next)),
    describeGroup: async (arn: string) =>
      (await elbv2('DescribeTargetGroups', { TargetGroupArns: [arn] })).TargetGroups[0],
    describeBalancer: async (arn: string) =>
      (await elbv2('DescribeLoadBalancers', { LoadBalancerArns: [arn] })).LoadBalancers[0],
  };
}
