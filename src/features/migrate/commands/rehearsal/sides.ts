/** Runs the App Runner service and the ECS service of a migration in one simulated world. */

import { APP_RUNNER_OPERATIONS, createAppRunnerContext } from '../../../../aws/apprunner/index.ts';
import { createEcs } from '../../../../aws/ecs/index.ts';
import {
  addMs,
  assertDefined,
  filterObjects,
  getAtPath,
  isObject,
  type JsonObject,
  setMember,
  toEnvironmentKey,
} from '../../../../base/common/index.ts';
import type { ContainerView } from '../../../../base/events/index.ts';
import { createEcsContext, getAccount, type World } from '../../../../runtime/world/index.ts';
import {
  type CommonOptions,
  createForkContext,
  createUnsavedSession,
  createWorkspace,
  getTraits,
  loadWorlds,
  readScenario,
  resolveStabilization,
  runDeploy,
  runWorld,
} from '../../../internal/index.ts';
import { formatCloudFormation, type Migration } from '../../index.ts';
import { redact } from '../translate-proof.ts';
import { getAppRunnerWork } from '../verify/live.ts';

export interface SideView {
  /** The instances or targets that can receive requests. */
  readonly healthy: number;
  /** The running containers with background work on, including those that are being replaced. */
  readonly workers: number;
  readonly isWorkOn: boolean;
  /** No deployment is in progress, and nothing of an earlier revision is left. */
  readonly isSettled: boolean;
  readonly hasFailed: boolean;
}

export interface Side {
  view(): SideView;
  /** Returns why the last instance or task failed. */
  findFailure(): string | undefined;
  setWork(isOn: boolean): void;
}

export interface Sides {
  readonly appRunner: Side;
  readonly ecs: Side & { scale(count: number): void };
  now(): number;
  /** Advances time until `isDone` or the limit, and calls `observe` after each instant. */
  run(limitMs: number, isDone: () => boolean, observe: () => void): Promise<void>;
}

const isRunning = (container: ContainerView | null) => container?.lastStatus === 'RUNNING';

/** Returns both services before their first task, or the errors that prevent creating them. */
export async function createSides(
  migration: Migration,
  options: Pick<CommonOptions, 'scenario'>,
): Promise<Sides | { readonly errors: readonly string[] }> {
  const { service, account, region } = migration;
  // CloudFormation, unlike Terraform, would resolve these values.
  const environment = service.container.environment.filter(
    ({ value }) => !value.includes('{{resolve:'),
  );
  const certificate = { name: 'Certificate', kind: 'certificate', description: 'Unused' } as const;
  const workspace = createWorkspace();
  const { result } = await runDeploy(workspace, {
    ...options,
    account,
    region,
    target: 'rehearsal.yml',
    templateBody: formatCloudFormation({
      ...service,
      container: { ...service.container, environment },
      loadBalancer: { ...service.loadBalancer, certificate },
      inputs: [certificate],
    }),
    capabilities: ['CAPABILITY_IAM'],
    runtime: 'simulation',
    timing: 'aws',
    invent: true,
    predict: false,
  });
  if (result.verdict !== 'stable') {
    const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
    return { errors: errors.map(({ code, title }) => `${code}: ${redact(title, service)}`) };
  }
  const world = assertDefined(loadWorlds(workspace.store)[0], 'a deployment saves its world');
  world.stacklessImages = readScenario(options.scenario)?.images ?? {};
  const session = createUnsavedSession(world);
  const stabilizing = resolveStabilization(getTraits(world), {});
  const context = createForkContext({ registry: session.registry, stabilizing });
  return {
    appRunner: createAppRunnerSide(world, migration),
    ecs: createEcsSide(world, migration),
    now: () => world.nowMs,
    run(limitMs, isDone, observe) {
      const untilMs = addMs(world.nowMs, limitMs);
      const isOver = () => world.nowMs >= untilMs || isDone();
      return runWorld(session, context, isOver, observe, () => untilMs);
    },
  };
}

function openEnvironment(world: World, { account: accountId, region }: Migration) {
  const key = toEnvironmentKey({ accountId, region });
  return { account: getAccount(world, key), shared: createEcsContext(world, key, 'aws') };
}

function createAppRunnerSide(world: World, migration: Migration): Side {
  const { work, appRunner, service: translated } = migration;
  const { account, shared } = openEnvironment(world, migration);
  const context = createAppRunnerContext(account, shared);
  const scaling = APP_RUNNER_OPERATIONS.createAutoScalingConfiguration(context, {
    AutoScalingConfigurationName: 'rehearsal',
    MinSize: translated.scaling.minSize,
    MaxSize: translated.scaling.maxSize,
  });
  const settings = ['SourceConfiguration', 'InstanceConfiguration', 'HealthCheckConfiguration'];
  APP_RUNNER_OPERATIONS.createService(context, {
    ...Object.fromEntries(
      Object.entries(appRunner.Service).filter(([name]) => settings.includes(name)),
    ),
    ServiceName: appRunner.name,
    AutoScalingConfigurationArn: String(
      getAtPath(scaling, ['AutoScalingConfiguration', 'AutoScalingConfigurationArn']),
    ),
  });
  const service = assertDefined(Object.values(context.state.services)[0], 'the service exists');
  const isOn = (revision: { readonly settings: JsonObject }) =>
    work !== undefined && getAppRunnerWork(migration, revision.settings) !== 'off';
  return {
    view: () => ({
      healthy: service.instances.filter(
        ({ status, revision }) => status === 'healthy' && revision.id === service.active.id,
      ).length,
      workers: service.instances.filter(
        ({ container, revision }) => isRunning(container) && isOn(revision),
      ).length,
      isWorkOn: isOn(service.active),
      isSettled: service.progress === null,
      hasFailed: service.progress === null && service.operations[0]?.status !== 'SUCCEEDED',
    }),
    findFailure: () => service.failures.at(-1)?.message,
    setWork(isWorkOn) {
      const request = structuredClone(service.active.settings);
      const image = getAtPath(request, [
        'SourceConfiguration',
        'ImageRepository',
        'ImageConfiguration',
      ]);
      const variables = getAtPath(image, ['RuntimeEnvironmentVariables']);
      if (work && isObject(variables))
        setMember(variables, work.variable, isWorkOn ? work.on : work.off);
      APP_RUNNER_OPERATIONS.updateService(context, { ...request, ServiceArn: service.arn });
    },
  };
}

function createEcsSide(world: World, migration: Migration): Sides['ecs'] {
  const { work } = migration;
  const { account, shared } = openEnvironment(world, migration);
  const ecs = createEcs(shared);
  const service = assertDefined(Object.values(account.ecs.services)[0], 'the service exists');
  const getPrimary = () => assertDefined(service.deployments[0], 'a service has a deployment');
  const getDefinition = () => getPrimary().revision.taskDefinition;
  const update = (changes: JsonObject) =>
    ecs.updateService({ cluster: service.cluster, service: service.name, ...changes });
  const off = getDefinition();
  return {
    view() {
      const tasks = Object.values(account.ecs.tasks);
      const targets = Object.values(account.balancing.targets).flatMap(Object.values);
      const { rolloutState } = getPrimary();
      return {
        healthy: targets.filter(({ standing }) => standing.state === 'healthy').length,
        workers: tasks.filter(
          ({ taskDefinition, containers }) => taskDefinition !== off && containers.some(isRunning),
        ).length,
        isWorkOn: getDefinition() !== off,
        isSettled:
          rolloutState === 'COMPLETED' &&
          tasks.every(({ taskDefinition }) => taskDefinition === getDefinition()),
        hasFailed: rolloutState === 'FAILED',
      };
    },
    findFailure: () =>
      ecs.describeService(service.arn)?.tasks.find(({ stoppedReason }) => stoppedReason)
        ?.stoppedReason ?? undefined,
    scale: (desiredCount) => void update({ desiredCount }),
    setWork(isOn) {
      if (!isOn) return void update({ taskDefinition: off });
      const { taskDefinition } = ecs.api.describeTaskDefinition({ taskDefinition: off });
      const request = isObject(taskDefinition) ? structuredClone(taskDefinition) : {};
      for (const { environment } of filterObjects(request['containerDefinitions'])) {
        const entry = filterObjects(environment).find(({ name }) => name === work?.variable);
        if (entry && work) entry['value'] = work.on;
      }
      update({ taskDefinition: ecs.registerTaskDefinition(request).arn });
    },
  };
}
