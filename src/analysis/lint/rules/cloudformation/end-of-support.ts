import type { LintRule } from '../../rule.ts';

interface DiscontinuedService {
  readonly name: string;
  readonly date: string;
  readonly hint: string;
}

const DISCONTINUED: { readonly [service: string]: DiscontinuedService } = {
  AppMesh: {
    name: 'App Mesh',
    date: '2026-09-30',
    hint: 'Connect ECS services with ServiceConnectConfiguration instead.',
  },
  Evidently: {
    name: 'CloudWatch Evidently',
    date: '2025-10-17',
    hint: 'Store feature flags in AppConfig instead.',
  },
  IoTAnalytics: {
    name: 'IoT Analytics',
    date: '2025-12-15',
    hint: 'Send the data through Kinesis instead.',
  },
  KinesisAnalytics: {
    name: 'Kinesis Data Analytics for SQL',
    date: '2026-01-27',
    hint: 'Migrate to Apache Flink with an AWS::KinesisAnalyticsV2::Application.',
  },
  OpsWorks: {
    name: 'OpsWorks',
    date: '2024-05-26',
    hint: 'Run the application on ECS, or configure instances with Systems Manager.',
  },
  Pinpoint: {
    name: 'Pinpoint',
    date: '2026-10-30',
    hint: 'Send messages with End User Messaging, SES or Connect instead.',
  },
  Proton: {
    name: 'Proton',
    date: '2026-10-07',
    hint: 'Deploy the templates directly with CloudFormation instead.',
  },
  QLDB: {
    name: 'QLDB',
    date: '2025-07-31',
    hint: 'Store the ledger in Aurora PostgreSQL instead.',
  },
  RoboMaker: {
    name: 'RoboMaker',
    date: '2025-09-10',
    hint: 'Run simulations with Batch instead.',
  },
};

/** Reports each discontinued AWS service once, at its first resource. */
export const endOfSupportRule: LintRule = {
  id: 'cloudformation/end-of-support',
  code: 'SERVICE-ENDS',
  severity: 'warning',
  resourceTypes: 'any',
  appliesOn: ['template', 'plan'],
  source: 'AWS General Reference, "AWS services at end of support"; service announcements',
  check({ targets, isNew }) {
    const firstByService = new Map(
      targets.toReversed().map((resource) => [resource.type.split('::')[1] ?? '', resource]),
    );
    return [...firstByService].flatMap(([name, resource]) => {
      const service = Object.hasOwn(DISCONTINUED, name) ? DISCONTINUED[name] : undefined;
      if (service === undefined || !isNew(resource)) return [];
      return {
        path: ['Resources', resource.logicalId, 'Type'],
        title: `${service.name} has an end-of-support date of ${service.date}`,
        hint: `${resource.logicalId} cannot be created after that date. ${service.hint}`,
      };
    });
  },
};
