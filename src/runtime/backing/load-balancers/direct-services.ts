// Gives a constant URL to the project's services that no local load balancer serves, and to those that an
// API finds in Cloud Map. The port of a task changes with it.

import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import { type EnvironmentKey, filterObjects } from '../../../base/common/index.ts';
import { passesProbe, toBackingKey } from '../../containers/index.ts';
import {
  findProjectImage,
  findServiceStack,
  getAccount,
  getContainerSettings,
  isStackStopped,
} from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { listIntegrationTargets } from '../public-urls/apis.ts';
import { routeAllRequests } from './apprunner.ts';
import { findInterface, omitEarlierVersions, type ProxyPlan } from './plan.ts';

/** @param balanced - The target groups that have a proxy */
export function planServiceProxies(
  { world, home, host, prefersNewTasks = false }: BackingContext,
  balanced: readonly string[],
): readonly ProxyPlan[] {
  return (Object.keys(world.docker) as EnvironmentKey[]).flatMap((env) => {
    const { ecs, other: store } = getAccount(world, env);
    const integrated = listIntegrationTargets(store);
    return Object.values(ecs.services).flatMap(
      ({ arn, status, deployments: [primary] }): ProxyPlan | [] => {
        const stack = findServiceStack(world, arn);
        const { publish, images, usesProject } = getContainerSettings(world, stack);
        if (!stack || status !== 'ACTIVE' || !primary) return [];
        const { loadBalancers, serviceRegistries } = primary.revision.settings;
        const registered = filterObjects(serviceRegistries).filter(({ registryArn }) =>
          integrated.includes(String(registryArn)),
        );
        const isBehindApi = registered.length > 0 && !host.cluster;
        const targets = isBehindApi ? registered : filterObjects(loadBalancers);
        const isBalanced = targets.some(
          (one) => one['loadBalancerName'] || balanced.includes(String(one['targetGroupArn'])),
        );
        if (!isBehindApi && (isBalanced || !usesProject)) return [];
        const { containerDefinitions: containers = [], networkMode } =
          ecs.taskDefinitions[primary.revision.taskDefinition] ?? {};
        const own = containers.filter((one) => isBehindApi || findProjectImage(world, stack, one));
        const front =
          containers.find(({ name }) => name === targets[0]?.['containerName']) ??
          own.find(findPort);
        const port = findPort(front);
        if (own.length === 0 || !front || !port || networkMode === 'host') return [];
        const { logicalId = arn } =
          Object.values(stack.resources).find(({ physicalId }) => physicalId === arn) ?? {};
        const tasks = Object.values(world.docker[env]?.tasks ?? {}).filter(
          ({ spec, phase }) => spec.owner === arn && phase === 'up',
        );
        // One new task gets requests early. Until it listens, the proxy tries another.
        const early = tasks.find(
          (task) =>
            ecs.tasks[task.spec.task]?.phase === 'running' &&
            task.spec.containers.every((one) => !one.healthCheck || passesProbe(task, one.name)),
        );
        const healthy = tasks.flatMap((task) => {
          const { task: id, containers: running } = task.spec;
          const isServing = task === early || ecs.tasks[id]?.phase === 'counting';
          const at = isServing && findInterface(task, front.name);
          return at
            ? {
                group: arn,
                at,
                port: Number(
                  registered[0]?.['containerPort'] ??
                    registered[0]?.['port'] ??
                    findPort(running.find(({ name }) => name === front.name)) ??
                    port,
                ),
              }
            : [];
        });
        return {
          isPaused: isStackStopped(world, stack),
          ...routeAllRequests(arn, 'HTTP', port),
          innerListeners: [routeAllRequests(arn, 'HTTPS', 443), routeAllRequests(arn, 'HTTP', 80)]
            .flatMap(({ listeners }) => listeners)
            .filter((one) => one.port !== port && !host.cluster),
          registries: registered.map(({ registryArn }) => String(registryArn)),
          name: logicalId,
          noun: 'ECS service',
          dnsName: undefined,
          publish,
          images,
          key: toBackingKey('service', arn),
          env,
          stackId: stack.stackId,
          seed: `${home.folder} ${stack.stackName} ${logicalId}`,
          hostnames: [],
          // Without a health check, nothing shows that a new task listens.
          healthy: omitEarlierVersions(
            { world, prefersNewTasks },
            env,
            healthy,
            (id) =>
              ecs.tasks[id]?.phase === 'counting' ||
              containers.some(({ healthCheck }) => healthCheck),
          ),
        };
      },
    );
  });
}

function findPort(container: ContainerDefinition | undefined): number | undefined {
  return container?.portMappings.find(({ protocol }) => protocol === 'tcp')?.containerPort;
}
