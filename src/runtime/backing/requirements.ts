import {
  type EcsContext,
  indexEndpoints,
  isWrittenHost,
  listConfiguredHosts,
} from '../../aws/ecs/index.ts';
import { getIamSnapshot, listGrantedActions } from '../../aws/iam/index.ts';
import type { ContainerDefinition, WorkloadSpec } from '../../aws/task-runtime/index.ts';
import { EMULATED_SERVICES, type EnvironmentKey, extractName } from '../../base/common/index.ts';
import type { BackingService, RequiredDependency } from '../containers/index.ts';
import { createEcsContext } from '../world/index.ts';
import type { BackingContext } from './context.ts';
import { listInputs, listLacks } from './inputs/list-inputs.ts';
import { findAppRunnerRole, listConnections, revealVariables } from './workloads.ts';

type Dependencies = Pick<BackingContext, 'world' | 'values'>;

const hint =
  'If the container fails for that reason, replace its image with --image, or deploy with --runtime simulation, which does not run the container.';

/** Lists what a task's configuration says it needs. It provides nothing itself. */
export function createRequirementService(context: Dependencies): BackingService {
  return {
    async prepareTask(task, env) {
      const { spec } = task;
      const ecs = createEcsContext(context.world, env);
      const required = [
        ...listEndpoints(context, env, ecs, spec),
        ...listOtherHosts(context, ecs, spec),
        ...spec.containers.flatMap((container) =>
          listFiles(spec, container, task.local?.[container.name]?.omittedVariables),
        ),
        ...listGrantedServices(context, ecs, spec),
      ];
      const inputs = listInputs(context, task);
      const assumed = inputs.flatMap((one) => one.assumed ?? []);
      return { required, assumed, unavailable: listLacks(inputs) };
    },
    listNeeded: () => [],
  };
}

/** A connection that also fails on AWS is the template's fault, whatever runs locally. */
function listEndpoints(
  { world, values }: Dependencies,
  env: EnvironmentKey,
  ecs: EcsContext,
  spec: WorkloadSpec,
): readonly RequiredDependency[] {
  return listConnections(world, ecs, spec, values).flatMap(({ container, endpoint, blocked }) => {
    const { host, kind, resource } = endpoint;
    if (blocked !== undefined && blocked.problem.type !== 'creating') return [];
    const common = { container, name: host, hint, isRemote: true } as const;
    if (kind !== 'service' || spec.networkMode === 'host')
      return { ...common, host, reason: `no container replaces this ${kind.replace('-', ' ')}` };
    const tasks = Object.values(world.docker[env]?.tasks ?? {});
    const isAffected =
      tasks.some((task) => task.spec.owner === resource.id && task.dependencies?.unavailable[0]) ||
      world.record.entries.some((one) => one.type === 'only-here' && one.service === resource.id);
    return isAffected ? { ...common, reason: 'its service lacks something that AWS provides' } : [];
  });
}

/** The IAM prefix in the name of a regional endpoint or a bucket. */
const SERVICE_HOST = new RegExp(
  `(?:^|\\.)(${EMULATED_SERVICES.map(({ prefix }) => prefix).join('|')}|sts)\\.`,
);

function listOtherHosts(
  { values }: Dependencies,
  ecs: EcsContext,
  spec: WorkloadSpec,
): readonly RequiredDependency[] {
  const { owner, containers, taskDefinition } = spec;
  const definition = ecs.state.taskDefinitions[taskDefinition] ?? {
    containerDefinitions: containers,
  };
  const containerDefinitions = containers.map((container) => ({
    ...container,
    environment: revealVariables(values, spec, container),
    secrets: [],
  }));
  const revealed = { ...definition, containerDefinitions };
  const service = owner === null ? undefined : ecs.state.services[owner];
  return listConfiguredHosts(ecs, indexEndpoints(ecs), revealed, service).flatMap((found) => {
    const { container, variable, host, type } = found;
    if (type === 'unknown') return [];
    const name = isWrittenHost(definition, found)
      ? host
      : `the host in ${variable ?? 'its command'}`;
    const reason = type === 'aws' ? 'it is on AWS' : 'it is not a service of the deployment';
    const prefix = type === 'aws' ? SERVICE_HOST.exec(host)?.[1] : undefined;
    return { container, name, reason, hint, host, service: prefix, isRemote: true };
  });
}

function listFiles(
  { volumes }: WorkloadSpec,
  { name: container, settings, unread }: ContainerDefinition,
  omitted: readonly string[] | undefined,
): readonly RequiredDependency[] {
  const mounts = (settings?.mountPoints ?? []).flatMap(
    ({ sourceVolume: volume, containerPath }) => {
      const name = volumes.find((one) => one.name === volume)?.holds;
      const reason = `${containerPath} is empty`;
      return name === undefined
        ? []
        : { container, name, reason, hint, volume, path: containerPath };
    },
  );
  const files = {
    container,
    name: 'its environment files',
    reason: omitted ? `it does not get ${omitted.join(', ')} from them` : 'they are in Amazon S3',
    hint: omitted ? 'Give the container test values for them in overcast-cfn.yml.' : hint,
    setsVariables: true,
  } as const;
  return unread.includes('environmentFiles') ? [...mounts, files] : mounts;
}

/**
 * Telemetry, ECS Exec, and calls that ECS or another service makes for the task. An application
 * starts without them.
 */
const BACKGROUND_ACTION =
  /^(logs|cloudwatch|xray|aps|ssmmessages|ec2messages|ecr|elasticfilesystem):|^kms:(decrypt|describekey|encrypt|reencrypt|generatedatakey)/;
const BACKGROUND_POLICY =
  /^(AmazonECSTaskExecution|CloudWatch|AWSXray|AmazonPrometheus|AmazonSSMManagedInstance|AmazonEC2ContainerRegistry|AmazonElasticFileSystemClient)/i;

function listGrantedServices(
  { world }: Dependencies,
  ecs: EcsContext,
  spec: WorkloadSpec,
): readonly RequiredDependency[] {
  const { state, account, env } = ecs;
  const instanceRole = findAppRunnerRole(world, ecs, spec);
  const role =
    instanceRole ??
    state.tasks[spec.task]?.standalone?.overrides['taskRoleArn'] ??
    state.taskDefinitions[spec.taskDefinition]?.request['taskRoleArn'];
  if (typeof role !== 'string' || role === '') return [];
  const granted = listGrantedActions(getIamSnapshot(account, env), role);
  const toUnknown = (source: string) => ({
    name: `the AWS services that ${source} allows`,
    reason: 'its permissions are defined outside the deployment',
    hint,
    isRemote: true as const,
    isAws: true as const,
  });
  if (granted === undefined) return [toUnknown(`role ${extractName(role)}`)];
  const actions = granted.actions.filter((action) => !BACKGROUND_ACTION.test(action));
  const services = new Set(actions.map((action) => action.split(':')[0] ?? ''));
  return [
    ...[...services].map((service) => ({
      name: service === '*' ? 'any AWS service' : `the AWS service ${service}`,
      reason: `its ${instanceRole ? 'instance' : 'task'} role allows calls that no emulator answers`,
      hint,
      service,
      isRemote: true as const,
      isAws: true as const,
    })),
    ...granted.otherPolicies
      .filter((name) => !BACKGROUND_POLICY.test(name))
      .map((name) => toUnknown(`policy ${name}`)),
  ];
}
