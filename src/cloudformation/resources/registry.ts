import { acmCertificate } from './acm/certificate.ts';
import { apigatewayDefinitions } from './apigateway/definitions.ts';
import { apigatewayDeployment } from './apigateway/deployment.ts';
import { apigatewayMethod } from './apigateway/method.ts';
import { apigatewayUsagePlan } from './apigateway/usage-plan.ts';
import { apigatewayv2Definitions } from './apigatewayv2/definitions.ts';
import { apigatewayv2Route } from './apigatewayv2/route.ts';
import { appScalingScalableTarget } from './applicationautoscaling/scalable-target.ts';
import { appScalingScalingPolicy } from './applicationautoscaling/scaling-policy.ts';
import { appmeshDefinitions } from './appmesh/definitions.ts';
import { apprunnerDefinitions } from './apprunner/definitions.ts';
import { autoscalingAutoScalingGroup } from './autoscaling/auto-scaling-group.ts';
import { autoscalingDefinitions } from './autoscaling/definitions.ts';
import { autoscalingLifecycleHook } from './autoscaling/lifecycle-hook.ts';
import { cloudformationDefinitions } from './cloudformation/definitions.ts';
import { cloudformationStack } from './cloudformation/stack.ts';
import { cloudfrontDistribution } from './cloudfront/distribution.ts';
import { cloudfrontVpcOrigin } from './cloudfront/vpc-origin.ts';
import { cloudtrailTrail } from './cloudtrail/trail.ts';
import { cloudwatchAlarm } from './cloudwatch/alarm.ts';
import { codebuildProject } from './codebuild/project.ts';
import { codedeployDeploymentGroup } from './codedeploy/deployment-group.ts';
import { codepipelinePipeline } from './codepipeline/pipeline.ts';
import { cognitoDefinitions } from './cognito/definitions.ts';
import { cognitoUserPool } from './cognito/user-pool.ts';
import { cognitoUserPoolClient } from './cognito/user-pool-client.ts';
import type { ResourceDefinition } from './definition.ts';
import { dynamodbGlobalTable, dynamodbTable } from './dynamodb/table.ts';
import { ec2Definitions } from './ec2/definitions.ts';
import { ec2Instance } from './ec2/instance.ts';
import { ec2LaunchTemplate } from './ec2/launch-template.ts';
import { ec2NatGateway } from './ec2/nat-gateway.ts';
import { ec2Route } from './ec2/route.ts';
import { ec2SecurityGroup } from './ec2/security-group.ts';
import { ec2SecurityGroupIngress } from './ec2/security-group-ingress.ts';
import { ec2Subnet } from './ec2/subnet.ts';
import { ec2Volume } from './ec2/volume.ts';
import { ec2Vpc } from './ec2/vpc.ts';
import { ec2VpcEndpoint } from './ec2/vpc-endpoint.ts';
import { ecrPullThroughCacheRule } from './ecr/pull-through-cache-rule.ts';
import { ecrRepository } from './ecr/repository.ts';
import { ecsDefinitions } from './ecs/definitions.ts';
import { efsDefinitions } from './efs/definitions.ts';
import { efsMountTarget } from './efs/mount-target.ts';
import { elasticacheCacheCluster } from './elasticache/cache-cluster.ts';
import { elasticacheReplicationGroup } from './elasticache/replication-group.ts';
import { elbLoadBalancer } from './elb/load-balancer.ts';
import { elbv2Listener, elbv2ListenerCertificate } from './elbv2/listener.ts';
import { elbv2ListenerRule } from './elbv2/listener-rule.ts';
import { elbv2LoadBalancer } from './elbv2/load-balancer.ts';
import { elbv2TargetGroup } from './elbv2/target-group.ts';
import { eventsRule } from './events/rule.ts';
import { firehoseDeliveryStream } from './firehose/delivery-stream.ts';
import { iamDefinitions } from './iam/definitions.ts';
import { iamManagedPolicy } from './iam/managed-policy.ts';
import { iamPolicy } from './iam/policy.ts';
import { iamRole } from './iam/role.ts';
import { iamServiceLinkedRole } from './iam/service-linked-role.ts';
import { kinesisStream } from './kinesis/stream.ts';
import { kmsKey } from './kms/key.ts';
import { lambdaDefinitions } from './lambda/definitions.ts';
import { lambdaEventSourceMapping } from './lambda/event-source-mapping.ts';
import { lambdaFunction } from './lambda/function.ts';
import { lambdaVersion } from './lambda/version.ts';
import { logsLogGroup } from './logs/log-group.ts';
import { logsLogStream } from './logs/log-stream.ts';
import { logsMetricFilter } from './logs/metric-filter.ts';
import { logsSubscriptionFilter } from './logs/subscription-filter.ts';
import { opensearchserviceDomain } from './opensearchservice/domain.ts';
import { otherServices } from './other-services.ts';
import { rdsDbCluster } from './rds/db-cluster.ts';
import { rdsDbInstance } from './rds/db-instance.ts';
import { rdsDbSubnetGroup } from './rds/db-subnet-group.ts';
import { rdsDefinitions } from './rds/definitions.ts';
import { route53HostedZone } from './route53/hosted-zone.ts';
import { route53RecordSet, route53RecordSetGroup } from './route53/record-set.ts';
import { s3Bucket } from './s3/bucket.ts';
import { s3BucketPolicy } from './s3/bucket-policy.ts';
import { schedulerSchedule } from './scheduler/schedule.ts';
import { secretsmanagerDefinitions } from './secretsmanager/definitions.ts';
import { secretsmanagerSecret } from './secretsmanager/secret.ts';
import { cloudMapNamespaces } from './servicediscovery/namespaces.ts';
import { cloudMapService } from './servicediscovery/service.ts';
import { snsDefinitions } from './sns/definitions.ts';
import { snsSubscription } from './sns/subscription.ts';
import { sqsQueue } from './sqs/queue.ts';
import { sqsQueuePolicy } from './sqs/queue-policy.ts';
import { ssmParameter } from './ssm/parameter.ts';
import { stepfunctionsStateMachine } from './stepfunctions/state-machine.ts';
import { wafv2Definitions } from './wafv2/definitions.ts';

export const DEFINITIONS: readonly ResourceDefinition[] = [
  acmCertificate,
  ...apigatewayDefinitions,
  apigatewayDeployment,
  apigatewayMethod,
  apigatewayUsagePlan,
  ...apigatewayv2Definitions,
  apigatewayv2Route,
  appScalingScalableTarget,
  appScalingScalingPolicy,
  ...appmeshDefinitions,
  ...apprunnerDefinitions,
  autoscalingAutoScalingGroup,
  ...autoscalingDefinitions,
  autoscalingLifecycleHook,
  ...cloudformationDefinitions,
  cloudformationStack,
  cloudfrontDistribution,
  cloudfrontVpcOrigin,
  cloudtrailTrail,
  cloudwatchAlarm,
  codebuildProject,
  codedeployDeploymentGroup,
  codepipelinePipeline,
  ...cognitoDefinitions,
  cognitoUserPool,
  cognitoUserPoolClient,
  dynamodbGlobalTable,
  dynamodbTable,
  ...ec2Definitions,
  ec2Instance,
  ec2LaunchTemplate,
  ec2NatGateway,
  ec2Route,
  ec2SecurityGroup,
  ec2SecurityGroupIngress,
  ec2Subnet,
  ec2Volume,
  ec2Vpc,
  ec2VpcEndpoint,
  ecrPullThroughCacheRule,
  ecrRepository,
  ...ecsDefinitions,
  ...efsDefinitions,
  efsMountTarget,
  elasticacheCacheCluster,
  elasticacheReplicationGroup,
  elbLoadBalancer,
  elbv2Listener,
  elbv2ListenerCertificate,
  elbv2ListenerRule,
  elbv2LoadBalancer,
  elbv2TargetGroup,
  eventsRule,
  firehoseDeliveryStream,
  ...iamDefinitions,
  iamManagedPolicy,
  iamPolicy,
  iamRole,
  iamServiceLinkedRole,
  kinesisStream,
  kmsKey,
  ...lambdaDefinitions,
  lambdaEventSourceMapping,
  lambdaFunction,
  lambdaVersion,
  logsLogGroup,
  logsMetricFilter,
  logsLogStream,
  logsSubscriptionFilter,
  opensearchserviceDomain,
  ...otherServices,
  rdsDbCluster,
  rdsDbInstance,
  rdsDbSubnetGroup,
  ...rdsDefinitions,
  route53HostedZone,
  route53RecordSet,
  route53RecordSetGroup,
  s3Bucket,
  s3BucketPolicy,
  schedulerSchedule,
  ...secretsmanagerDefinitions,
  secretsmanagerSecret,
  ...cloudMapNamespaces,
  cloudMapService,
  ...snsDefinitions,
  snsSubscription,
  sqsQueue,
  sqsQueuePolicy,
  ssmParameter,
  stepfunctionsStateMachine,
  ...wafv2Definitions,
];
const BY_TYPE = new Map(DEFINITIONS.map((definition) => [definition.type, definition]));

/** Returns the definition of any type, including the defaults of its service. */
export function getResourceDefinition(type: string): ResourceDefinition {
  const defaults = BY_TYPE.get(`${type.slice(0, type.lastIndexOf('::'))}::*`);
  const custom = type.startsWith('Custom::') && BY_TYPE.get('AWS::CloudFormation::CustomResource');
  const definition = BY_TYPE.get(type) ?? { ...custom, type };
  return defaults === undefined ? definition : { ...defaults, ...definition };
}

/** The `notSimulated` clauses by type. A test compares them with the documentation. */
export const NOT_SIMULATED: { readonly [typeName: string]: string } = Object.fromEntries(
  DEFINITIONS.flatMap(({ type, notSimulated }) => (notSimulated ? [[type, notSimulated]] : [])),
);
