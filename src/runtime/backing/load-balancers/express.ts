import { type EcsState, getExpressNames } from '../../../aws/ecs/index.ts';
import type { LoadBalancerRouting } from '../../../aws/elbv2/index.ts';

/**
 * Gives each Express service on a shared load balancer its own proxy, identified by the service's
 * ARN. Its local URL then answers without the endpoint in the Host header.
 */
export function splitExpressRouting(
  routing: LoadBalancerRouting,
  { services }: EcsState,
): readonly LoadBalancerRouting[] {
  const users = Object.values(services).flatMap(({ arn, name, status, express }) =>
    status === 'ACTIVE' && express?.gateway.loadBalancer === routing.id
      ? { arn, name, rule: express.gateway.rule }
      : [],
  );
  if (users.length === 0) return [routing];
  return users.map(({ arn, name, rule }) => ({
    ...routing,
    id: arn,
    name,
    dnsName: getExpressNames(arn).endpoint,
    listeners: routing.listeners.map((listener) => {
      const own = listener.rules.find(({ id }) => id === rule);
      if (own === undefined) return listener;
      const others = listener.rules.slice(0, -1).filter((other) => other !== own);
      return { ...listener, rules: [...others, { ...own, conditions: [] }] };
    }),
  }));
}
