import type { JsonValue } from '../../../base/common/index.ts';
import { listHandoffServices } from '../adopt/services.ts';
import type { Blocker } from '../report.ts';
import { type Response, readResponses } from '../translate/from-responses.ts';
import type { Source } from '../translate/source.ts';
import type { AppRunnerService, Inventory } from './model.ts';

const SPAN = { file: 'inventory', line: 1, column: 1, lineText: '' };

/** Returns the requested service in the form that the translation takes. Failed reads block it. */
export function toSource(
  { services: [service], stacks, rebuild, gaps }: Inventory,
  given: readonly Response[] = [],
): Source {
  const source = toServiceSource(service, given);
  const role = rebuild?.instanceRole;
  const adopted = rebuild && listHandoffServices(rebuild.handoff);
  const serviceSecurityGroup =
    adopted?.find(({ arn }) => arn === service.Service.ServiceArn)?.securityGroup ??
    stacks
      .find(({ kind, workload }) => kind === 'workload' && workload === service.workload)
      ?.resources.find(({ logicalId }) => logicalId === 'ServiceSecurityGroup')?.physicalId;
  return {
    ...source,
    ...(serviceSecurityGroup && { serviceSecurityGroup }),
    Tags: Object.entries(service.tags[service.Service.ServiceArn ?? ''] ?? {}).map(
      ([Key, Value]) => ({ Key, Value }),
    ),
    ...(role &&
      !source.Role && {
        Role: role.boundary
          ? { PermissionsBoundary: { PermissionsBoundaryArn: role.boundary } }
          : {},
      }),
    ...(role && !source.Role && !role.boundary && !role.hasNoBoundary && { mayLackBoundary: true }),
    known: getServiceAnswers(service),
    blockers: [...source.blockers, ...gaps.map(toGapBlocker)],
  };
}

/** Returns the decisions that the reads of a service answer. */
export function getServiceAnswers({ logRetentionDays }: AppRunnerService) {
  return {
    web_acl: 'none' as const, // Applies only if the inventory found none.
    ...(logRetentionDays && { log_retention_days: logRetentionDays }),
  };
}

/** Its blockers are the fields that this version does not know. */
export function toServiceSource(
  service: AppRunnerService,
  given: readonly Response[] = [],
): Source {
  const { Service, VpcConnector, AutoScalingConfiguration, WebACL, domains } = service;
  const CustomDomains = domains.map((domain) => ({
    DomainName: domain.name,
    EnableWWWSubdomain: domain.hasWwwSubdomain,
  }));
  const toResponse = (name: string, value: JsonValue): Response => ({
    file: SPAN.file,
    body: { [name]: value },
    locate: () => SPAN,
  });
  const related = Object.entries({ VpcConnector, AutoScalingConfiguration, WebACL, CustomDomains });
  const source = readResponses(
    toResponse('Service', Service),
    related
      .flatMap(([name, value]) => (value === undefined ? [] : toResponse(name, value)))
      .concat(given),
  );
  const hint = 'Upgrade overcast-cfn, or migrate this service manually.';
  return { ...source, blockers: source.blockers.map((blocker) => ({ ...blocker, hint })) };
}

export function toGapBlocker(message: string): Blocker {
  const hint =
    'Correct the cause, such as a missing permission, and run "migrate inventory" again.';
  return { key: 'read_failed', message, hint };
}
