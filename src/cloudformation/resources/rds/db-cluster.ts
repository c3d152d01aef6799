import { isDeferredValue } from '../../../aws/resources/index.ts';
import { defineFailure, type JsonObject } from '../../../base/common/index.ts';
import type { DeletionProtection, ResourceDefinition, RuleViolation } from '../definition.ts';
import { validateDatabaseVersion } from '../engines/versions.ts';
import { randomUppercase } from '../generic/random-values.ts';
import { ANY_ARN, SECURITY_GROUP_ID } from '../generic/references.ts';
import {
  markRetired,
  PROTECTION_HINT,
  protectedBy,
  readNumber,
  rejectIf,
} from '../generic/rules.ts';
import { findDisputedClusterSettings } from './creation-rules.ts';
import {
  checkNoDowngrade,
  defineRdsImmutable,
  ENGINE_DOWNGRADE,
  generateDatabaseHost,
  getClusterPort,
  validateDatabaseSettings,
  validateEngine,
  validateNameAndCredentials,
} from './database.ts';
import { generateMasterSecret, withManagedPassword } from './managed-password.ts';

export const CLUSTER_PROTECTED = defineFailure(
  'deletion-protected',
  'Cannot delete protected Cluster, please disable deletion protection and try again.',
  { variants: /deletion protection/, hint: PROTECTION_HINT },
);

export const CLUSTER_PROTECTION: DeletionProtection = protectedBy('DeletionProtection', () =>
  CLUSTER_PROTECTED.create(),
);

/** Source: RDS API, CreateDBCluster: Engine, EngineMode, ScalingConfiguration. */
function validateCluster(properties: JsonObject): readonly RuleViolation[] {
  const { EngineMode: mode = 'provisioned', ScalingConfiguration: scaling } = properties;
  return [
    ...validateEngine(properties),
    ...validateNameAndCredentials(properties, 'DatabaseName'),
    ...markRetired(
      rejectIf(
        mode === 'serverless',
        'The engine mode serverless you requested is currently unavailable.',
        ['EngineMode'],
        'Replace EngineMode and ScalingConfiguration with ServerlessV2ScalingConfiguration, and add a db.serverless instance.',
      ),
    ),
    ...rejectIf(
      scaling !== undefined &&
        !isDeferredValue(scaling) &&
        !isDeferredValue(mode) &&
        mode !== 'serverless',
      "You can't specify scaling configuration for non Aurora Serverless cluster.",
      ['ScalingConfiguration'],
      'Use ServerlessV2ScalingConfiguration for a cluster in provisioned mode.',
    ),
  ];
}

/** Source: Aurora user guide, "Setting the Aurora Serverless v2 capacity range for a cluster". */
function validateCapacity(cluster: JsonObject): readonly RuleViolation[] {
  const range = cluster['ServerlessV2ScalingConfiguration'];
  const [min, max] = ['MinCapacity', 'MaxCapacity'].map((name) => readNumber(range, name));
  const invalid = [min, max].find(
    (capacity) => capacity !== undefined && !Number.isInteger(capacity * 2),
  );
  const at = ['ServerlessV2ScalingConfiguration'];
  return [
    ...rejectIf(
      invalid !== undefined,
      `Serverless v2 capacity value ${invalid} is not valid. It must be a multiple of 0.5.`,
      at,
      'Use a multiple of 0.5.',
    ),
    ...rejectIf(
      min !== undefined && max !== undefined && min > max,
      'minimum capacity must be less than or equal to maximum capacity',
      at,
      'Lower MinCapacity or raise MaxCapacity.',
    ),
  ];
}

export const rdsDbCluster: ResourceDefinition = {
  type: 'AWS::RDS::DBCluster',
  maxNameLength: 63,
  attributes: (context) => {
    const host = generateDatabaseHost(context, 'cluster-');
    return {
      Endpoint: { Address: host, Port: getClusterPort(context) },
      ReadEndpoint: { Address: host.replace('.cluster-', '.cluster-ro-') },
      DBClusterResourceId: `cluster-${randomUppercase(context.random, 26)}`,
      ...generateMasterSecret(context, 'cluster'),
    };
  },
  requestRules: [
    validateCluster,
    validateDatabaseSettings,
    validateCapacity,
    validateDatabaseVersion,
  ],
  disputedRule: findDisputedClusterSettings,
  references: { VpcSecurityGroupIds: SECURITY_GROUP_ID, MonitoringRoleArn: ANY_ARN },
  immutable: defineRdsImmutable(['/AvailabilityZones', '/Engine', '/GlobalClusterIdentifier']),
  updateRule: checkNoDowngrade,
  deletionProtection: CLUSTER_PROTECTION,
  provider: (base, { account }) => withManagedPassword(base, account.other),
  failures: [ENGINE_DOWNGRADE, CLUSTER_PROTECTED],
};
