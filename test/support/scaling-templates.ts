/** Resources that scale a service or run container instances. The one under test is `Item`. */
import { toResource } from './resource-rejections.ts';

export const SCALED = {
  ServiceNamespace: 'ecs',
  ResourceId: 'service/shop/web',
  ScalableDimension: 'ecs:service:DesiredCount',
};
export const SERVICE = {
  Cluster: toResource('ECS::Cluster', { ClusterName: 'shop' }),
  Definition: toResource('ECS::TaskDefinition', {
    ContainerDefinitions: [{ Name: 'app', Image: 'web:1', Memory: 64 }],
  }),
  Service: toResource('ECS::Service', {
    Cluster: { Ref: 'Cluster' },
    ServiceName: 'web',
    TaskDefinition: { Ref: 'Definition' },
    DesiredCount: 0,
  }),
};
export const AFTER_SERVICE = { DependsOn: 'Service' };

export const toTarget = (more = {}) =>
  toResource(
    'ApplicationAutoScaling::ScalableTarget',
    { ...SCALED, MinCapacity: 0, MaxCapacity: 6, ...more },
    AFTER_SERVICE,
  );
export const withTarget = (more = {}) => ({ ...SERVICE, Item: toTarget(more) });
export const withAction = (more = {}) =>
  withTarget({
    ScheduledActions: [
      {
        ScheduledActionName: 'night',
        Schedule: 'cron(15 22 ? * MON-FRI *)',
        ScalableTargetAction: { MaxCapacity: 1 },
        ...more,
      },
    ],
  });
export const withPolicy = (more: object) => ({
  ...SERVICE,
  Target: toTarget(),
  Item: toResource('ApplicationAutoScaling::ScalingPolicy', {
    PolicyName: 'load',
    ScalingTargetId: { Ref: 'Target' },
    ...more,
  }),
});
export const toTracking = (PredefinedMetricType = 'ECSServiceAverageCPUUtilization') => ({
  PolicyType: 'TargetTrackingScaling',
  TargetTrackingScalingPolicyConfiguration: {
    TargetValue: 40,
    PredefinedMetricSpecification: { PredefinedMetricType },
  },
});

export const withGroup = (more = {}, logicalId = 'Item') => ({
  Launch: toResource('EC2::LaunchTemplate', {
    LaunchTemplateData: { ImageId: 'ami-0123456789abcdef0', InstanceType: 't3.small' },
  }),
  [logicalId]: toResource('AutoScaling::AutoScalingGroup', {
    LaunchTemplate: { LaunchTemplateId: { Ref: 'Launch' }, Version: '1' },
    MinSize: '0',
    MaxSize: '1',
    VPCZoneIdentifier: ['subnet-0a1b2c3d'],
    ...more,
  }),
});
