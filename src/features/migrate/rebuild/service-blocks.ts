/** The ECS service of the rebuild root, its scaling and its alarms. */
import { ADDRESSES } from '../manifest/layout.ts';
import type { Migration } from '../manifest/model.ts';
import {
  type Attributes,
  type Block,
  block,
  Expression,
  type HclValue,
  reference,
  resource,
} from '../terraform/hcl.ts';
import { METRICS } from '../translate/task.ts';
import { DEFAULT_ALARM_THRESHOLD } from './error-rate.ts';

const BALANCER_SUFFIX = reference('local', 'load_balancer_suffix');
const GROUP_SUFFIX = reference(ADDRESSES.targetGroup, 'arn_suffix');

/** @param revision the ARN of the task definition, if it is not that of the `off` resource */
export function createEcsService(
  { names, service, shared, containerDefinition, tags }: Migration,
  { revision, isHandedOver }: { readonly revision?: string; readonly isHandedOver?: boolean } = {},
): Block {
  const { network } = service;
  const prerequisites = [
    ...(shared ? (['listenerCertificate', 'listenerRule'] as const) : (['httpsListener'] as const)),
    ...(['executionPolicy', 'logGroup', 'taskIngress', 'taskEgress'] as const),
  ];
  const ignored = ['desired_count', ...(isHandedOver ? ['task_definition'] : [])];
  return resource(
    ADDRESSES.service,
    {
      name: names.service,
      cluster: service.cluster,
      launch_type: 'FARGATE',
      task_definition: revision ?? reference(ADDRESSES.offRevision, 'arn'),
      desired_count: 0,
      propagate_tags: tags && 'SERVICE',
      health_check_grace_period_seconds: service.healthCheck.gracePeriodSeconds,
      depends_on: prerequisites.map((name) => reference(ADDRESSES[name])),
    },
    block('deployment_circuit_breaker', { enable: true, rollback: false }),
    block('network_configuration', {
      subnets: network.subnets,
      security_groups: [reference(ADDRESSES.taskGroup, 'id'), ...network.securityGroups],
      assign_public_ip: network.assignPublicIp,
    }),
    block('load_balancer', {
      target_group_arn: reference(ADDRESSES.targetGroup, 'arn'),
      container_name: String(containerDefinition['name']),
      container_port: service.container.port,
    }),
    block('lifecycle', { ignore_changes: ignored.map((name) => reference(name)) }),
  );
}

export function createScalingBlocks(
  { names, service }: Migration,
  isStarted: boolean,
): readonly Block[] {
  const { minSize, maxSize, metric, target } = service.scaling;
  const dimension = {
    service_namespace: 'ecs',
    scalable_dimension: 'ecs:service:DesiredCount',
    resource_id: `service/${service.cluster}/${names.service}`,
  };
  const label = new Expression(`join("/", [${BALANCER_SUFFIX.source}, ${GROUP_SUFFIX.source}])`);
  return [
    resource(ADDRESSES.scalableTarget, {
      ...dimension,
      min_capacity: isStarted ? minSize : 0,
      max_capacity: isStarted ? maxSize : 0,
      depends_on: [reference(ADDRESSES.service)],
    }),
    resource(
      ADDRESSES.scalingPolicy,
      {
        name: names.scalingPolicy ?? `${names.service}-${metric}`,
        policy_type: 'TargetTrackingScaling',
        ...dimension,
        // Through the service, this also waits for the listener.
        depends_on: [reference(ADDRESSES.scalableTarget)],
      },
      block(
        'target_tracking_scaling_policy_configuration',
        { target_value: target },
        block('predefined_metric_specification', {
          predefined_metric_type: METRICS[metric],
          resource_label: metric === 'requests' ? label : undefined,
        }),
      ),
    ),
  ];
}

export function createAlarmBlocks({
  names,
  shared,
  appRunner,
  alarmThreshold,
}: Migration): readonly Block[] {
  const suffix: HclValue =
    shared?.arn.replace(/^.*?:loadbalancer\//, '') ??
    reference(ADDRESSES.loadBalancer, 'arn_suffix');
  const alarm = (alarm_name: string) => ({
    alarm_name,
    comparison_operator: 'GreaterThanThreshold',
    threshold: alarmThreshold ?? DEFAULT_ALARM_THRESHOLD,
    evaluation_periods: 3,
    datapoints_to_alarm: 2,
    // Without traffic there are no data points, and the state must still be OK.
    treat_missing_data: 'notBreaching',
  });
  const query = (id: string, metric_name: string, dimensions: Attributes) =>
    block(
      'metric_query',
      { id },
      block('metric', {
        namespace: 'AWS/ApplicationELB',
        metric_name,
        period: 60,
        stat: 'Sum',
        dimensions,
      }),
    );
  return [
    block('locals', { load_balancer_suffix: suffix }),
    resource(
      ADDRESSES.balancerAlarm,
      alarm(names.loadBalancerAlarm),
      block('metric_query', { id: 'errors', expression: 'SUM(METRICS())', return_data: true }),
      query('balancer', 'HTTPCode_ELB_5XX_Count', { LoadBalancer: BALANCER_SUFFIX }),
      query('targets', 'HTTPCode_Target_5XX_Count', {
        LoadBalancer: BALANCER_SUFFIX,
        TargetGroup: GROUP_SUFFIX,
      }),
    ),
    resource(ADDRESSES.appRunnerAlarm, {
      ...alarm(names.appRunnerAlarm),
      namespace: 'AWS/AppRunner',
      metric_name: '5xxStatusResponses',
      period: 60,
      statistic: 'Sum',
      dimensions: { ServiceName: appRunner.name, ServiceID: appRunner.id },
    }),
  ];
}
