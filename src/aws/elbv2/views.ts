/** Resources and targets as the Describe operations of the API return them. */

import {
  type JsonObject,
  type JsonValue,
  SECOND_MS,
  type TaskId,
} from '../../base/common/index.ts';
import { findResource, listResourcesOfType, type ResourceStore } from '../resources/index.ts';
import { parseTargetHealthCheck } from './health-check.ts';
import { LISTENER, LOAD_BALANCER, TARGET_GROUP } from './listeners.ts';
import {
  findLoadBalancerLocation,
  isTargetGroup,
  listGroupLoadBalancers,
} from './load-balancers.ts';
import type { LoadBalancingState, TargetState } from './state.ts';
import { describeTargetReason } from './target-reasons.ts';

export function describeLoadBalancers(store: ResourceStore): JsonObject[] {
  return listResourcesOfType(store, LOAD_BALANCER).map(([arn, model]) => {
    const subnets = findLoadBalancerLocation(store, arn)?.subnets ?? [];
    const findSubnet = (id = '') => findResource(store, 'AWS::EC2::Subnet', id) ?? {};
    return omitUndefined({
      Scheme: 'internet-facing',
      Type: 'application',
      IpAddressType: 'ipv4',
      ...model,
      LoadBalancerArn: arn,
      CanonicalHostedZoneId: model['CanonicalHostedZoneID'],
      State: { Code: 'active' },
      VpcId: findSubnet(subnets[0])['VpcId'],
      AvailabilityZones: subnets.map((id) =>
        omitUndefined({ SubnetId: id, ZoneName: findSubnet(id)['AvailabilityZone'] }),
      ),
    });
  });
}

export function describeListeners(store: ResourceStore): JsonObject[] {
  return listResourcesOfType(store, LISTENER).map(([arn, model]) => ({
    ...model,
    ListenerArn: arn,
  }));
}

/** A group outside the stacks is known while it has targets, and only by its name and ARN. */
export function describeTargetGroups(
  store: ResourceStore,
  { targets }: LoadBalancingState,
): JsonObject[] {
  const outside = Object.entries(targets)
    .filter(([arn, tasks]) => isTargetGroup(arn) && Object.keys(tasks).length > 0)
    .filter(([arn]) => findResource(store, TARGET_GROUP, arn) === undefined)
    .map(([arn]) => ({ TargetGroupArn: arn, TargetGroupName: arn.split('/')[1] ?? arn }));
  const created = listResourcesOfType(store, TARGET_GROUP).map(([arn, model]) => ({
    TargetType: 'instance',
    HealthCheckEnabled: model['TargetType'] !== 'lambda',
    ...model,
    ...describeHealthCheck(model),
    TargetGroupArn: arn,
    LoadBalancerArns: [...listGroupLoadBalancers(store, arn)],
  }));
  return [...created, ...outside];
}

function describeHealthCheck(model: JsonObject): JsonObject {
  const { request, port = 'traffic-port', ...check } = parseTargetHealthCheck(model);
  return {
    HealthCheckProtocol: request.protocol,
    HealthCheckPort: String(port),
    HealthCheckIntervalSeconds: check.intervalMs / SECOND_MS,
    HealthCheckTimeoutSeconds: check.timeoutMs / SECOND_MS,
    HealthyThresholdCount: check.healthyThreshold,
    UnhealthyThresholdCount: check.unhealthyThreshold,
    ...(request.protocol !== 'TCP' && {
      HealthCheckPath: request.path,
      Matcher: { [request.isGrpc ? 'GrpcCode' : 'HttpCode']: request.codes },
    }),
  };
}

/** Omits draining targets, which only ECS tracks. */
export function describeTargetHealth(
  store: ResourceStore,
  { targets }: LoadBalancingState,
  group: string,
  getTargetId: (task: TaskId) => string,
): JsonObject[] {
  const { port } = parseTargetHealthCheck(findResource(store, TARGET_GROUP, group));
  return (Object.entries(targets[group] ?? {}) as [TaskId, TargetState][]).map(
    ([task, target]) => ({
      Target: { Id: getTargetId(task), Port: target.port },
      HealthCheckPort: String(port ?? target.port),
      TargetHealth: describeHealth(target),
    }),
  );
}

function describeHealth({ isUnused, standing: { state }, reason, code }: TargetState): JsonObject {
  if (isUnused) {
    const Description = 'Target group is not configured to receive traffic from the load balancer';
    return { State: 'unused', Reason: 'Target.NotInUse', Description };
  }
  if (state === 'initial') {
    const Description = 'Initial health checks in progress';
    return { State: state, Reason: 'Elb.InitialHealthChecking', Description };
  }
  if (state === 'healthy' || reason === null) return { State: state };
  return { State: state, Reason: reason, Description: describeTargetReason(reason, code) };
}

function omitUndefined(members: { readonly [name: string]: JsonValue | undefined }): JsonObject {
  const defined = Object.entries(members).filter(([, value]) => value !== undefined);
  return Object.fromEntries(defined) as JsonObject;
}
