import { formatArn, getAtPath, type JsonObject, toObject } from '../../../base/common/index.ts';
import type { DeploymentState } from '../model.ts';
import { asStringList, getMember } from '../requests/request-values.ts';
import { getEcsTags, toTagsResponse } from '../tags.ts';
import {
  type EcsReadContext,
  formatClusterArn,
  omitNullish,
  toEpochSeconds,
} from '../views/responses.ts';
import { getExpressNames } from './names.ts';
import { type ExpressService, getExpressRequest } from './operations.ts';
import { DEFAULT_EXPRESS_PORT, resolveHealthCheckPath, resolveScalingTarget } from './requests.ts';

/** Returns an `ECSExpressGatewayService`. The newest configuration comes first. */
export function describeExpressService(
  context: EcsReadContext,
  service: ExpressService,
  withTags = true,
): JsonObject {
  const { arn, deployments, serviceDeployments, createdAtMs } = service;
  const isDeploying = deployments.some(({ rolloutState }) => rolloutState === 'IN_PROGRESS');
  return omitNullish({
    cluster: formatClusterArn(context, service.cluster),
    serviceName: service.name,
    serviceArn: arn,
    infrastructureRoleArn: service.express.role,
    status: { statusCode: service.status },
    currentDeployment: isDeploying ? serviceDeployments.at(-1)?.arn : undefined,
    activeConfigurations: deployments.map((one) => describeConfiguration(context, service, one)),
    tags: withTags ? toTagsResponse(getEcsTags(context.state, arn)) : undefined,
    createdAt: toEpochSeconds(createdAtMs),
    updatedAt: toEpochSeconds(deployments[0]?.createdAtMs ?? createdAtMs),
  });
}

function describeConfiguration(
  { state }: EcsReadContext,
  { arn, express }: ExpressService,
  { id, revision, createdAtMs }: DeploymentState,
): JsonObject {
  const request = express.requests[id] ?? {};
  const { endpoint, logGroup } = getExpressNames(arn);
  const definition = state.taskDefinitions[revision.taskDefinition]?.request ?? {};
  const { executionRoleArn, taskRoleArn, cpu, memory, runtimePlatform } = definition;
  const network = getMember(revision.settings['networkConfiguration'], 'awsvpcConfiguration');
  const { subnets, securityGroups } = toObject(network);
  return omitNullish({
    serviceRevisionArn: `${arn.replace(':service/', ':service-revision/')}/${id.split('/')[1]}`,
    taskDefinitionArn: revision.taskDefinition,
    executionRoleArn,
    taskRoleArn,
    cpu,
    memory,
    cpuArchitecture: getMember(runtimePlatform, 'cpuArchitecture'),
    networkConfiguration: omitNullish({ subnets, securityGroups }),
    healthCheckPath: resolveHealthCheckPath(request['healthCheckPath']),
    primaryContainer: request['primaryContainer'] && {
      containerPort: DEFAULT_EXPRESS_PORT,
      awsLogsConfiguration: { logGroup, logStreamPrefix: 'ecs' },
      ...toObject(request['primaryContainer']),
    },
    scalingTarget: resolveScalingTarget(request),
    ingressPaths: [{ accessType: express.gateway.isPublic ? 'PUBLIC' : 'PRIVATE', endpoint }],
    createdAt: toEpochSeconds(createdAtMs),
  });
}

/** Returns the resource's attributes. The certificate, alarm and scaling policy are only ARNs. */
export function getExpressAttributes({ env }: EcsReadContext, service: ExpressService): JsonObject {
  const { arn, cluster, name, express } = service;
  const { gateway } = express;
  const { endpoint, targetGroups, securityGroup, logGroup, digest } = getExpressNames(arn);
  const toGroupArns = (id: string) => [formatArn('ec2', env, `security-group/${id}`)];
  const uuid = digest.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
  const logPath = ['primaryContainer', 'awsLogsConfiguration', 'logGroup'];
  const logGroups = asStringList([getAtPath(getExpressRequest(service), logPath) ?? logGroup]);
  const policy = `scalingPolicy:${uuid}:resource/ecs/service/${cluster}/${name}:policyName/${name}`;
  return {
    ServiceArn: arn,
    Endpoint: endpoint,
    ECSManagedResourceArns: {
      IngressPath: {
        LoadBalancerArn: gateway.loadBalancer,
        LoadBalancerSecurityGroups: toGroupArns(gateway.securityGroup),
        ListenerArn: gateway.listener,
        ListenerRuleArn: gateway.rule,
        TargetGroupArns: [...targetGroups],
        CertificateArn: formatArn('acm', env, `certificate/${uuid}`),
      },
      ServiceSecurityGroups: toGroupArns(securityGroup),
      LogGroups: logGroups.map((group) => formatArn('logs', env, `log-group:${group}`)),
      MetricAlarms: [formatArn('cloudwatch', env, `alarm:${cluster}/${name}/RollbackAlarm`)],
      AutoScaling: {
        ScalableTarget: formatArn('application-autoscaling', env, `scalable-target/${uuid}`),
        ApplicationAutoScalingPolicies: [formatArn('autoscaling', env, policy)],
      },
    },
  };
}
