import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../src/base/common/index.ts';
import { createSession, deployText } from './world.ts';

export const ref = (Ref: string) => ({ Ref });
export const getAtt = (logicalId: string, name: string) => ({ 'Fn::GetAtt': [logicalId, name] });

export const ec2 = (type: string, Properties: JsonObject = {}, rest: JsonObject = {}) => ({
  Type: `AWS::EC2::${type}`,
  Properties,
  ...rest,
});

export const subnet = (index: number, properties: JsonObject = {}) =>
  ec2('Subnet', {
    VpcId: ref('Vpc'),
    CidrBlock: `10.8.${index}.0/24`,
    AvailabilityZone: { 'Fn::Select': [index, { 'Fn::GetAZs': '' }] },
    ...properties,
  });

const NETWORK = { Vpc: ec2('VPC', { CidrBlock: '10.8.0.0/16' }), A: subnet(0), B: subnet(1) };

/** Returns a template with the VPC `Vpc`, its subnets `A` and `B`, and the given resources. */
export function formatNetworkTemplate(resources: JsonObject, outputs?: JsonObject): string {
  const Outputs = Object.entries(outputs ?? {}).map(([name, Value]) => [name, { Value }]);
  return JSON.stringify({
    Resources: { ...NETWORK, ...resources },
    ...(outputs && { Outputs: Object.fromEntries(Outputs) }),
  });
}

/** With a reason, the resource `Subject` must fail with it. Without, the stack must complete. */
export type NetworkRow = readonly [what: string, resources: JsonObject, reason?: string | RegExp];

/** Registers one test per row, under the name of its source. */
export function testNetworkRows(sources: { readonly [source: string]: readonly NetworkRow[] }) {
  for (const [source, rows] of Object.entries(sources)) {
    for (const [what, resources, reason] of rows) {
      test(`${source}: ${what} is ${reason === undefined ? 'accepted' : 'rejected'}`, async () => {
        const { result } = await deployText(createSession(), formatNetworkTemplate(resources));
        const actual = result.failure?.reason ?? '';
        assert.equal(result.status, reason ? 'ROLLBACK_COMPLETE' : 'CREATE_COMPLETE', actual);
        if (reason === undefined) return;
        assert.equal(result.failure?.logicalId, 'Subject', actual);
        assert(typeof reason === 'string' ? actual.includes(reason) : reason.test(actual), actual);
      });
    }
  }
}
