// Finds out through Cloud Control whether a resource of a given name exists.

import { assertDefined, getPartition, getUrlSuffix } from '../../../base/common/index.ts';
import { readDataFile } from '../../../base/data/index.ts';
import { ReadError, unlessNotFound } from '../../../base/sdk/index.ts';
import type { Facts } from './facts.ts';
import { type Claim, describeClaim, type Holder } from './name-claim.ts';

/** An entry of `data/name-reads.json`. */
export interface NameRead {
  /** The property that has the custom name. */
  readonly property: string;
  /** The format of the Cloud Control identifier, with `${…}` variables. */
  readonly identifier: string;
  /** Cloud Control runs the read handler of the type with the caller's permissions. */
  readonly actions: readonly string[];
}

/**
 * The types that container stacks commonly have. The documented policy covers only these. It omits
 * Auto Scaling groups, whose handler needs an action that can also read user data.
 */
export const COMMON_TYPES: readonly string[] = [
  'AWS::CloudWatch::Alarm',
  'AWS::CodeDeploy::Application',
  'AWS::DynamoDB::Table',
  'AWS::ECS::CapacityProvider',
  'AWS::ElastiCache::CacheCluster',
  'AWS::ElastiCache::ReplicationGroup',
  'AWS::ElastiCache::SubnetGroup',
  'AWS::Events::EventBus',
  'AWS::Events::Rule',
  'AWS::IAM::InstanceProfile',
  'AWS::Kinesis::Stream',
  'AWS::KMS::Alias',
  'AWS::RDS::DBCluster',
  'AWS::RDS::DBInstance',
  'AWS::RDS::DBSubnetGroup',
  'AWS::SNS::Topic',
  'AWS::SQS::Queue',
  'AWS::StepFunctions::StateMachine',
];

function findRead(type: string): NameRead | undefined {
  return readDataFile<{ entries: Record<string, NameRead> }>('name-reads.json').entries[type];
}

export function listCommonActions(): readonly string[] {
  return [...new Set(COMMON_TYPES.flatMap((type) => findRead(type)?.actions ?? []))];
}

/** The identifier of an event rule follows from its name only on the default bus. */
export function canReadName(type: string, key: Claim['key']): boolean {
  const read = findRead(type);
  const isOnOtherBus =
    type === 'AWS::Events::Rule' && (key['EventBusName'] ?? 'default') !== 'default';
  return read !== undefined && Object.hasOwn(key, read.property) && !isOnOtherBus;
}

/**
 * Drops the properties in the response. Returns undefined if the read of a type outside the
 * documented policy is denied, and lists all of its actions.
 */
export async function readHolders(
  { reader, accountId, unchecked }: Facts,
  claim: Claim,
): Promise<readonly Holder[] | undefined> {
  const { identifier, actions } = assertDefined(findRead(claim.type), 'the name can be read');
  const values: Record<string, string> = {
    Partition: getPartition(reader.region),
    Region: reader.region,
    URLSuffix: getUrlSuffix(reader.region),
    Account: accountId,
    Name: claim.name,
  };
  const Identifier = identifier.replace(/\$\{(\w+)\}/g, (text, name) => values[name] ?? text);
  try {
    // TypeNotFoundException says nothing about the name.
    const found = await unlessNotFound(
      /^ResourceNotFound/,
      reader.read('cloudcontrol', 'GetResource', { TypeName: claim.type, Identifier }),
    );
    return found === undefined ? [] : [{ physicalId: Identifier }];
  } catch (error) {
    const isDenied = error instanceof ReadError && error.kind === 'denied';
    if (!isDenied || COMMON_TYPES.includes(claim.type)) throw error;
    const action = ['cloudformation:GetResource', ...actions].join(', ');
    unchecked.push({ subject: describeClaim(claim), reason: 'the read was denied', action });
    return undefined;
  }
}
