import { parseObject } from '../../base/common/index.ts';
import type { ActorResource } from './model.ts';

type Declaration = Pick<ActorResource, 'type' | 'properties'>;

/** Handlers of the CDK and Copilot that add nothing that a task needs, or whose effects are modeled. */
const KNOWN_HANDLERS =
  /^Custom::(ECRAutoDeleteImages|S3AutoDeleteObjects|S3BucketNotifications|VpcRestrictDefaultSG|CrossRegionExportReader|EnvControllerFunction)$/;

const INSTANCES = /^AWS::(EC2::Instance|AutoScaling::AutoScalingGroup)$/;

/** Whether a handler outside AWS implements the type: a custom resource or a registry extension. */
export function hasOwnHandler(type: string): boolean {
  return !type.startsWith('AWS::') || type === 'AWS::CloudFormation::CustomResource';
}

export function launchesInstances(type: string): boolean {
  return INSTANCES.test(type);
}

/** Whether creating the resource starts something that is not simulated. */
export function isActor({ type, properties }: Declaration): boolean {
  switch (type) {
    case 'AWS::CodePipeline::Pipeline':
    case 'AWS::ECR::PullThroughCacheRule':
    case 'AWS::ECR::RegistryPolicy':
    case 'AWS::ECR::ReplicationConfiguration':
    case 'AWS::ImageBuilder::Image':
    case 'AWS::SSM::Association':
      return true;
    case 'AWS::Events::Rule':
    case 'AWS::Scheduler::Schedule':
      // A cron schedule is unlikely to be due during a deployment.
      return (
        properties['State'] !== 'DISABLED' &&
        !String(properties['ScheduleExpression']).startsWith('cron')
      );
    case 'AWS::SecretsManager::RotationSchedule':
      return (
        properties['RotationLambdaARN'] !== undefined &&
        String(properties['RotateImmediatelyOnUpdate']) !== 'false'
      );
    default:
      return launchesInstances(type) || (hasOwnHandler(type) && !KNOWN_HANDLERS.test(type));
  }
}

/** The CDK's `AwsCustomResource` states its API calls, as objects or as JSON strings. */
export function onlyReads({ type, properties: { Create, Update } }: Declaration): boolean {
  return (
    type === 'Custom::AWS' &&
    [Create, Update].every((call) => {
      if (call === undefined) return true;
      const text = JSON.stringify((typeof call === 'string' && parseObject(call)) || call);
      return /action\\*":\\*"(get|describe|list|head|batchGet)/i.test(text);
    })
  );
}

/** Resources that hold or pass on the code that an actor starts. */
const CARRIERS =
  /^AWS::(Lambda::(Function|Version|Alias)|StepFunctions::StateMachine|CodeBuild::Project|CodePipeline::Pipeline|SSM::Document|SNS::Topic|ECS::TaskDefinition|ImageBuilder::\w+|EC2::LaunchTemplate|AutoScaling::LaunchConfiguration)$/;

export function isCarrier(type: string): boolean {
  return CARRIERS.test(type);
}

/** The property that names the role or instance profile with which a type's code runs. */
export const IDENTITY_PROPERTIES: { readonly [type: string]: string } = {
  'AWS::AutoScaling::LaunchConfiguration': 'IamInstanceProfile',
  'AWS::CodeBuild::Project': 'ServiceRole',
  'AWS::CodePipeline::Pipeline': 'RoleArn',
  'AWS::EC2::Instance': 'IamInstanceProfile',
  'AWS::EC2::LaunchTemplate': 'IamInstanceProfile',
  'AWS::ECS::TaskDefinition': 'TaskRoleArn',
  'AWS::Lambda::Function': 'Role',
  'AWS::StepFunctions::StateMachine': 'RoleArn',
};

/** The property that names the function which implements an actor. */
export function getHandlerProperty(type: string): string | undefined {
  if (type === 'AWS::SecretsManager::RotationSchedule') return 'RotationLambdaARN';
  return hasOwnHandler(type) ? 'ServiceToken' : undefined;
}
