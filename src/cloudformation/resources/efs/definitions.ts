import { toKnownString } from '../../../aws/resources/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { rejectIf } from '../generic/rules.ts';

/** Source: EFS API, CreateFileSystem: ThroughputMode; messages observed on AWS. */
function validateFileSystem(system: JsonObject): readonly RuleViolation[] {
  const { ProvisionedThroughputInMibps: throughput, ThroughputMode = 'bursting' } = system;
  const mode = toKnownString(ThroughputMode);
  const isProvisioned = mode === 'provisioned';
  return rejectIf(
    mode !== undefined && isProvisioned !== (throughput !== undefined),
    `Provisioned throughput ${isProvisioned ? 'must' : "can't"} be set for file systems that use ${mode} throughput mode.`,
    [isProvisioned ? 'ThroughputMode' : 'ProvisionedThroughputInMibps'],
    isProvisioned
      ? 'Add ProvisionedThroughputInMibps, or use ThroughputMode: elastic.'
      : 'Remove ProvisionedThroughputInMibps, or use ThroughputMode: provisioned.',
  );
}

export const efsDefinitions: readonly ResourceDefinition[] = [
  { type: 'AWS::EFS::AccessPoint', idPrefix: 'fsap' },
  { type: 'AWS::EFS::FileSystem', idPrefix: 'fs', requestRules: [validateFileSystem] },
];
