import { asText, type JsonObject } from '../../../base/common/index.ts';
import { ecsFailures } from '../failures.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { getMember, isSpecified, list } from './request-values.ts';

/** Rejects settings that DAEMON services do not support (ECS rules 1.38 to 1.43). */
export function validateDaemonService(request: JsonObject): readonly EcsRequestError[] {
  if (request['schedulingStrategy'] !== 'DAEMON') return [];
  const { desiredCount, deploymentConfiguration, placementStrategy } = request;
  const { capacityProviderStrategy, launchType } = request;
  const maximum = getMember(deploymentConfiguration, 'maximumPercent');
  const type = getControllerType(request);
  const unsupported = (feature: string) =>
    `The daemon scheduling strategy does not support ${feature}`;
  return [
    ...errorIf(
      isSpecified(desiredCount),
      unsupported('a desired count for services. Remove the desired count value and try again'),
      ['desiredCount'],
    ),
    ...errorIf(list(placementStrategy).length > 0, unsupported('placement strategies'), [
      'placementStrategy',
    ]),
    ...errorIf(
      typeof maximum === 'number' && maximum > 100,
      unsupported('values above 100 for maximumPercent'),
      ['deploymentConfiguration', 'maximumPercent'],
    ),
    ...errorIf(
      list(capacityProviderStrategy).length > 0, // includes the cluster default (ECS rule 1.119)
      ecsFailures.daemonWithStrategy.create(),
      ['capacityProviderStrategy'],
      'A DAEMON service runs on every instance, regardless of capacity provider. Replace the strategy with LaunchType: EC2.',
    ),
    ...errorIf(
      launchType === 'FARGATE', // ECS rule 1.41
      unsupported('the FARGATE launch type. Change the launch type and try again'),
      ['launchType'],
    ),
    ...errorIf(
      type === 'CODE_DEPLOY' || type === 'EXTERNAL',
      `The ${type} deployment controller type is not supported for services using the DAEMON scheduling strategy.`,
      ['deploymentController', 'type'],
    ),
  ];
}

/** Rejects settings that the deployment controller does not support (ECS rules 1.46 to 1.52). */
export function validateDeploymentController(request: JsonObject): readonly EcsRequestError[] {
  const type = getControllerType(request);
  if (type === 'EXTERNAL')
    return [...validateEcsOnlyFeatures(request), ...validateExternalController(request)];
  return type === 'CODE_DEPLOY'
    ? [...validateEcsOnlyFeatures(request), ...validateCodeDeployController(request)]
    : [];
}

/** CreateService refuses even disabled alarms under another controller (ECS rule 1.50). */
export function validateDisabledAlarms(request: JsonObject): readonly EcsRequestError[] {
  const alarms = getMember(request['deploymentConfiguration'], 'alarms');
  const hasTaskSets = ['CODE_DEPLOY', 'EXTERNAL'].includes(getControllerType(request));
  return errorIf(
    hasTaskSets && getMember(alarms, 'enable') === false,
    formatRequiresController('Alarm based rollback', 'ECS'),
    ['deploymentConfiguration', 'alarms'],
    'Remove Alarms from DeploymentConfiguration. ECS rejects it under this controller even when Enable is false.',
  );
}

/** See ECS rules 1.49, 1.50. */
function validateEcsOnlyFeatures({
  deploymentConfiguration,
}: JsonObject): readonly EcsRequestError[] {
  const isEnabled = (member: string) =>
    getMember(getMember(deploymentConfiguration, member), 'enable') === true;
  const breaker = ['deploymentConfiguration', 'deploymentCircuitBreaker'];
  const alarms = ['deploymentConfiguration', 'alarms'];
  return [
    ...errorIf(
      isEnabled('deploymentCircuitBreaker'),
      formatRequiresController('Deployment circuit breaker', 'ECS'),
      breaker,
    ),
    ...errorIf(
      isEnabled('alarms'),
      formatRequiresController('Alarm based rollback', 'ECS'),
      alarms,
    ),
  ];
}

function formatRequiresController(feature: string, controller: string): string {
  return `${feature} feature is only supported with ${controller} deployment controller. Update to ECS deployment controller and try again.`;
}

/** See ECS rules 1.46, 1.47, 1.52. */
function validateExternalController(request: JsonObject): readonly EcsRequestError[] {
  const { taskDefinition, loadBalancers } = request;
  return [
    ...errorIf(isSpecified(taskDefinition), 'TaskDefinition must be blank', ['taskDefinition']),
    ...errorIf(list(loadBalancers).length > 0, 'LoadBalancers must be empty or null', [
      'loadBalancers',
    ]),
    ...errorIf(
      usesServiceConnect(request),
      'The EXTERNAL deployment controller type is not supported for services using Service Connect.',
      ['serviceConnectConfiguration'],
    ),
  ];
}

/** See ECS rules 1.48, 1.51. */
function validateCodeDeployController(request: JsonObject): readonly EcsRequestError[] {
  return [
    ...errorIf(
      usesServiceConnect(request),
      formatRequiresController('Service Connect', 'ECS (rolling update)'),
      ['serviceConnectConfiguration'],
    ),
    ...errorIf(
      !isSpecified(request['loadBalancers']),
      'the service requires an Application Load Balancer or Network Load Balancer',
      ['loadBalancers'],
    ),
  ];
}

function usesServiceConnect({ serviceConnectConfiguration }: JsonObject): boolean {
  return getMember(serviceConnectConfiguration, 'enabled') === true;
}

/** Defaults to ECS (ECS rule 1.12). */
export function getControllerType({ deploymentController }: JsonObject): string {
  return asText(getMember(deploymentController, 'type')) ?? 'ECS';
}
