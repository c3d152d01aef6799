import { isDeferredValue, listEntries, toKnownString } from '../../../aws/resources/index.ts';
import {
  defineFailure,
  filterObjects,
  getMember,
  isObject,
  type JsonObject,
} from '../../../base/common/index.ts';
import type { ProviderDecorator, ResourceDefinition, RuleViolation } from '../definition.ts';
import { findActiveService } from '../ecs/active-service.ts';
import { toFailedEvent, withCheck } from '../generic/handlers.ts';
import { ANY_ARN } from '../generic/references.ts';
import { isNonEmptyList, rejectIf } from '../generic/rules.ts';

const STYLE = { DeploymentType: 'BLUE_GREEN', DeploymentOption: 'WITH_TRAFFIC_CONTROL' };

const DEPLOY_ROLE_UNTRUSTED = defineFailure(
  'deploy-role-untrusted',
  'AWS CodeDeploy does not have the permissions required to assume the role {role}.',
  {
    variants: /^AWS CodeDeploy does not have the permissions required to assume/,
    path: ['ServiceRoleArn'],
    hint: "Add codedeploy.amazonaws.com as a Service principal in the role's AssumeRolePolicyDocument.",
  },
);
const WRONG_DEPLOYMENT_CONTROLLER = defineFailure(
  'wrong-deployment-controller',
  "Deployment group's ECS service must be configured for a CODE_DEPLOY deployment controller.",
  {
    variants: /must be configured for a CODE_DEPLOY deployment controller/,
    hint: 'Add DeploymentController: { Type: CODE_DEPLOY } to the service.',
  },
);

/**
 * CodeDeploy deploys ECS services only as blue/green with traffic control.
 * Source: CodeDeploy API, CreateDeploymentGroup; messages observed on AWS.
 */
function validateDeploymentGroup(group: JsonObject): readonly RuleViolation[] {
  if (listEntries(group['ECSServices']).length === 0) return [];
  const { DeploymentStyle: style, LoadBalancerInfo: loadBalancer } = group;
  const blueGreen = group['BlueGreenDeploymentConfiguration'];
  const isOther = Object.entries(STYLE).some(([name, expected]) => {
    const value = getMember(style, name);
    return !isDeferredValue(value) && toKnownString(value) !== expected;
  });
  const targetGroupHint =
    'In LoadBalancerInfo, use TargetGroupPairInfoList with two target groups and their listeners.';
  return [
    ...rejectIf(
      isOther && !isDeferredValue(style),
      'For ECS deployment, the deployment type must be BLUE_GREEN, and deployment option must be WITH_TRAFFIC_CONTROL.',
      ['DeploymentStyle'],
      'Neither value is the default. Set both DeploymentType and DeploymentOption.',
      STYLE,
    ),
    ...rejectIf(
      blueGreen === undefined,
      'For ECS deployment group, blueGreenDeploymentConfiguration must be specified',
      ['BlueGreenDeploymentConfiguration'],
      'Specify when to reroute traffic to the new tasks and when to terminate the old ones.',
    ),
    ...(isObject(blueGreen) && !isDeferredValue(blueGreen) ? validateBlueGreen(blueGreen) : []),
    ...rejectIf(
      loadBalancer === undefined,
      'For ECS deployment group, loadBalancerInfo must be specified',
      ['LoadBalancerInfo'],
      targetGroupHint,
    ),
    ...Object.entries({ ElbInfoList: 'elbInfo', TargetGroupInfoList: 'targetGroupInfo' }).flatMap(
      ([name, apiName]) =>
        rejectIf(
          isNonEmptyList(getMember(loadBalancer, name)),
          `For ECS deployment group, loadBalancerInfo must not contain ${apiName} list`,
          ['LoadBalancerInfo', name],
          targetGroupHint,
        ),
    ),
  ];
}

function validateBlueGreen(blueGreen: JsonObject): readonly RuleViolation[] {
  const needed = {
    DeploymentReadyOption: 'Deployment ready option cannot be null for blue green deployment',
    TerminateBlueInstancesOnDeploymentSuccess:
      'Terminate blue instances on deployment success behaviour cannot be set to null for Blue Green deployments',
  };
  return Object.entries(needed).flatMap(([name, message]) =>
    rejectIf(
      blueGreen[name] === undefined,
      message,
      ['BlueGreenDeploymentConfiguration'],
      `Add ${name}.`,
    ),
  );
}

/**
 * The group's services must use the CODE_DEPLOY controller. External services are assumed to.
 * Source: CodeDeploy API, CreateDeploymentGroup: InvalidECSServiceException.
 */
const withControllerCheck: ProviderDecorator = (base, { connectEcs }) =>
  withCheck(base, ['create'], ({ desired }) => {
    const isInvalid = filterObjects(desired['ECSServices']).some(({ ClusterName, ServiceName }) => {
      const target = { cluster: ClusterName ?? 'default', service: ServiceName ?? '' };
      const service = findActiveService(connectEcs(), target);
      return service && getMember(service['deploymentController'], 'type') !== 'CODE_DEPLOY';
    });
    return isInvalid ? toFailedEvent(WRONG_DEPLOYMENT_CONTROLLER.create()) : undefined;
  });

export const codedeployDeploymentGroup: ResourceDefinition = {
  type: 'AWS::CodeDeploy::DeploymentGroup',
  requestRules: [validateDeploymentGroup],
  references: { ServiceRoleArn: ANY_ARN },
  serviceRole: {
    paths: ['ServiceRoleArn'],
    service: 'codedeploy',
    failure: (role) => DEPLOY_ROLE_UNTRUSTED.create({ role }),
  },
  provider: withControllerCheck,
  failures: [DEPLOY_ROLE_UNTRUSTED, WRONG_DEPLOYMENT_CONTROLLER],
};
