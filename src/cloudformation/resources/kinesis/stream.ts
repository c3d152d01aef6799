import type { JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { readString, rejectIf } from '../generic/rules.ts';

/** Source: Kinesis API, CreateStream: ShardCount; messages observed on AWS. */
function validateStream(stream: JsonObject): readonly RuleViolation[] {
  const mode = readString(stream['StreamModeDetails'], 'StreamMode');
  const isOnDemand = mode === 'ON_DEMAND';
  const hasShards = stream['ShardCount'] !== undefined;
  return rejectIf(
    mode !== undefined && isOnDemand === hasShards,
    `ShardCount is ${isOnDemand ? 'not ' : ''}expected when StreamMode=${mode}`,
    [isOnDemand ? 'ShardCount' : 'StreamModeDetails'],
    isOnDemand ? 'Remove ShardCount.' : 'Add ShardCount, or use StreamMode: ON_DEMAND.',
  );
}

export const kinesisStream: ResourceDefinition = {
  type: 'AWS::Kinesis::Stream',
  requestRules: [validateStream],
};
