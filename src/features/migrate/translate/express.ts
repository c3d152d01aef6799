import type { Blocker } from '../report.ts';
import type { Decisions } from './decisions.ts';
import { getHealthCheck, isTraced, type Source, usesConnector } from './source.ts';
import { getTaskSize } from './task-size.ts';

/** One requirement of ECS Express Mode. */
export interface FitCheck {
  readonly requirement: string;
  readonly isMet: boolean;
}

const hint = 'Use --target fargate.';

/** Why no Express service is generated, even for a service that fits. */
export const EXPRESS_BLOCKERS: readonly Blocker[] = [
  'A start with zero tasks has not been demonstrated for an Express service and its scaling.',
  'HTTP clients would break: App Runner redirects HTTP to HTTPS, and Express creates only a listener on port 443.',
  'Express owns the load balancer, its rules and the certificate attachment, outside the resources that you declare and review.',
].map((message) => ({ key: 'target', message, hint }));

export function evaluateExpressFit(source: Source, answers: Decisions): readonly FitCheck[] {
  const { cpuUnits, memoryMiB } = getTaskSize(source);
  const checks: readonly (readonly [string, boolean])[] = [
    [
      'One HTTP container from an image, without volumes',
      source.Service.SourceConfiguration.ImageRepository !== undefined,
    ],
    [`CPU from 256 to 4096 units (is ${cpuUnits})`, cpuUnits >= 256 && cpuUnits <= 4096],
    [`Memory from 512 to 8192 MiB (is ${memoryMiB})`, memoryMiB >= 512 && memoryMiB <= 8192],
    [
      'Default egress, or tasks may move to public subnets (express_public_subnets)',
      !usesConnector(source) || answers.express_public_subnets === true,
    ],
    ['No tracing, or its loss is accepted (tracing)', !isTraced(source) || 'tracing' in answers],
    [
      'An HTTP health check path (health_check_path)',
      getHealthCheck(source).Protocol === 'HTTP' || 'health_check_path' in answers,
    ],
    [
      'No custom domain, or you will add its listener rule (express_manual_domain)',
      (source.CustomDomains?.length ?? Number(!answers.new_host)) === 0 ||
        answers.express_manual_domain === true,
    ],
  ];
  return checks.map(([requirement, isMet]) => ({ requirement, isMet }));
}
