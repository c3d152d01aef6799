import { describeServiceRouting } from '../../../aws/apprunner/index.ts';
import type { LoadBalancerRouting } from '../../../aws/elbv2/index.ts';
import type { EnvironmentKey } from '../../../base/common/index.ts';
import { toBackingKey } from '../../containers/index.ts';
import {
  findServiceStack,
  getAccount,
  getContainerSettings,
  isStackStopped,
} from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import type { ProxyPlan } from './plan.ts';

/** App Runner's limit for a request, which the proxy applies as an idle timeout. */
export const REQUEST_TIMEOUT_SECONDS = 120;

/** Plans a proxy for every App Runner service that runs an image, with or without a stack. */
export function planAppRunnerProxies({ world, home }: BackingContext): readonly ProxyPlan[] {
  return (Object.keys(world.docker) as EnvironmentKey[]).flatMap((env) => {
    const { apprunner, other: store } = getAccount(world, env);
    return Object.values(apprunner?.services ?? {}).flatMap((service): ProxyPlan | [] => {
      const { arn, name, url, status, instances } = service;
      const hasRun = world.docker[env]?.loadBalancers?.some(
        ({ resources }) => resources[0] === arn,
      );
      if (status === 'DELETED' || (instances.length === 0 && !hasRun)) return [];
      const stack = findServiceStack(world, arn);
      const { publish, images } = getContainerSettings(world, stack);
      const { hostnames, port, instances: serving } = describeServiceRouting(store, service);
      const logicalId = Object.values(stack?.resources ?? {}).find(
        ({ physicalId }) => physicalId === arn,
      )?.logicalId;
      return {
        ...routeAllRequests(arn, 'HTTPS', 443),
        name,
        noun: 'App Runner service',
        dnsName: url,
        publish,
        images,
        key: toBackingKey('app-runner', arn),
        env,
        stackId: stack?.stackId,
        seed: `${home.folder} ${stack?.stackName ?? env} ${logicalId ?? name}`,
        hostnames,
        isPaused: isStackStopped(world, stack),
        healthy: serving.map((task) => ({ group: arn, at: { task }, port })),
      };
    });
  });
}

/** The service's ARN serves as the ID of its only rule and target group. */
export function routeAllRequests(
  id: string,
  protocol: 'HTTP' | 'HTTPS',
  port: number,
): Omit<LoadBalancerRouting, 'name' | 'dnsName'> {
  const action = { type: 'forward', groups: [{ group: id, weight: 1 }] } as const;
  return {
    id,
    idleTimeoutSeconds: REQUEST_TIMEOUT_SECONDS,
    listeners: [{ protocol, port, rules: [{ id, conditions: [], action }] }],
    groups: { [id]: { usesTls: false, usesHttp2: false, usesProxyProtocol: false } },
    omitted: [],
  };
}
