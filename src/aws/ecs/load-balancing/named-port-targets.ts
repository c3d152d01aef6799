/** The health checks of VPC Lattice and gateways, which select a container by its port's name. */
import {
  asNumber,
  asText,
  extractName,
  getMember,
  type JsonObject,
  type JsonValue,
  SECOND_MS,
  toObject,
} from '../../../base/common/index.ts';
import { toGatewayGroup } from '../../../base/events/index.ts';
import { findLatticeCheck, hasLatticeListener } from '../../elbv2/index.ts';
import { type EcsContext, recordEcsAssumption } from '../context.ts';
import type { ServiceRevision, ServiceState, TaskHealth, TaskTarget } from '../model.ts';
import { list } from '../requests/request-values.ts';
import { getTaskDefinition } from '../state.ts';

const GATEWAY_DEREGISTRATION_SECONDS = 300;

/** Omits targets that are not checked, and those whose container or health check is unknown. */
export function listNamedPortTargets(
  { state, account }: Pick<EcsContext, 'state' | 'account'>,
  { arn }: ServiceState,
  { settings, taskDefinition }: ServiceRevision,
): TaskHealth['targets'] {
  const { request } = getTaskDefinition(state, taskDefinition);
  const targets: TaskHealth['targets'] = {};
  for (const { targetGroupArn, portName } of list(settings['vpcLatticeConfigurations'])) {
    const group = asText(targetGroupArn) ?? '';
    const target = createTarget(request, portName);
    if (target && typeof findLatticeCheck(account.other, group) === 'object')
      targets[group] = target;
  }
  for (const { portName, healthCheck, deregistrationDelay } of list(
    settings['gatewayConnectors'],
  )) {
    const target = createTarget(request, portName);
    if (target === undefined) continue;
    const seconds = asNumber(getMember(deregistrationDelay, 'timeoutSeconds'));
    targets[toGatewayGroup(arn)] = {
      ...target,
      check: toGatewayCheck(toObject(healthCheck)),
      drainingMs: (seconds ?? GATEWAY_DEREGISTRATION_SECONDS) * SECOND_MS,
    };
  }
  return targets;
}

function createTarget(definition: JsonObject, name: JsonValue | undefined): TaskTarget | undefined {
  for (const container of list(definition['containerDefinitions'])) {
    const mapping = list(container['portMappings']).find((one) => one['name'] === name);
    const port = asNumber(mapping?.['containerPort']);
    if (name === undefined || port === undefined) continue;
    return { container: asText(container['name']) ?? '', port, status: 'UNKNOWN', reason: null };
  }
  return undefined;
}

/** A connector's settings are those of a target group. Its default path is not documented. */
function toGatewayCheck(check: JsonObject): JsonObject {
  const capitalize = (members: JsonObject): JsonObject =>
    Object.fromEntries(
      Object.entries(members).map(([key, value]) => [
        key.charAt(0).toUpperCase() + key.slice(1),
        value,
      ]),
    );
  const matcher = capitalize(toObject(check['matcher']));
  return {
    ...capitalize(check),
    Matcher: matcher,
    Protocol: 'HTTP',
    ...('GrpcCode' in matcher && { ProtocolVersion: 'GRPC' }),
    ...(check['healthCheckPath'] === undefined && { HealthCheckProtocol: 'TCP' }),
  };
}

/** Records what the template leaves open about these checks. */
export function recordTargetAssumptions(
  context: EcsContext,
  service: ServiceState,
  revision: ServiceRevision,
): void {
  const { other } = context.account;
  const assume = (text: string, kind: 'health' | 'network') =>
    recordEcsAssumption(context, text, kind);
  const targets = listNamedPortTargets(context, service, revision);
  for (const { targetGroupArn } of list(revision.settings['vpcLatticeConfigurations'])) {
    const group = asText(targetGroupArn) ?? '';
    const name = `VPC Lattice target group ${extractName(group)}`;
    if (findLatticeCheck(other, group) === 'disabled') continue;
    if (targets[group] === undefined)
      assume(
        `Tasks pass the health checks of ${name} (its settings or their port are unknown)`,
        'health',
      );
    else if (!hasLatticeListener(other, group))
      assume(`A listener outside the template uses ${name}, so its health checks run`, 'health');
  }
  for (const { healthCheck } of list(revision.settings['gatewayConnectors'])) {
    const name = `gateway of service ${service.name}`;
    if (targets[toGatewayGroup(service.arn)] === undefined) {
      assume(`Tasks pass the health checks of the ${name} (their port is unknown)`, 'health');
      continue;
    }
    assume(`The ${name} reaches its tasks through a security group rule that ECS adds`, 'network');
    if (getMember(healthCheck, 'healthCheckPath') === undefined)
      assume(
        `Tasks that accept a connection pass the default health check of the ${name}`,
        'health',
      );
  }
}
