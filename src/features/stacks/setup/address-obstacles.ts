// Maps the DNS name that a load balancer of the stacks had on AWS, if the application still has it.

import { type LoadBalancerRouting, listLoadBalancerRouting } from '../../../aws/elbv2/index.ts';
import { filterObjects, toEnvironmentKey } from '../../../base/common/index.ts';
import { findActiveService } from '../../../deploy/outcomes/stack-services.ts';
import { getAccount } from '../../../runtime/world/index.ts';
import { type SetupContainer, toServiceKey } from './containers.ts';
import type { Obstacle, SetupFacts } from './obstacle.ts';

/** Captures the scheme, the host and the name of the load balancer. */
const DNS_NAME =
  /(?:(https?):\/\/)?((?:internal-)?([a-z\d][a-z\d-]{0,31})-[a-z\d]{6,16}\.(?:[a-z\d-]+\.elb|elb\.[a-z\d-]+)\.amazonaws\.com)(?::(\d+))?/gi;

export function listAddressObstacles(facts: SetupFacts): readonly Obstacle[] {
  const { world, containers, logs, testOutput = [] } = facts;
  const errors = [...logs.flatMap(({ lines }) => lines), ...testOutput].join('\n');
  const variables = containers.flatMap(({ definition }) =>
    definition.environment.map(({ value }) => value),
  );
  const configured = containers.flatMap(
    ({ task, definition }) => task.local[definition.name]?.publicUrls ?? [],
  );
  const balanced = containers.flatMap((container) => {
    const { other } = getAccount(world, toEnvironmentKey(container.stack.place));
    return listLoadBalancerRouting(other, (model) => model)
      .filter((routing) => isBehind(facts, container, routing))
      .map((routing) => ({ container, routing }));
  });
  const found = [...`${errors}\n${variables.join('\n')}`.matchAll(DNS_NAME)];
  return found.flatMap(
    ([, scheme = 'http', written = '', name = '', port = '80']): Obstacle | [] => {
      const host = written.toLowerCase();
      const isKnown = [...configured, ...balanced.map(({ routing }) => routing.dnsName ?? '')].some(
        (one) => one.toLowerCase().includes(host),
      );
      const { container, routing } = balanced.find((one) => fitsName(one.routing.name, name)) ?? {};
      const listener = routing?.listeners.find((one) => one.port === Number(port));
      if (
        isKnown ||
        !container ||
        scheme !== 'http' ||
        !/^(HTTP|TCP)$/.test(listener?.protocol ?? '')
      )
        return [];
      const own = container.task.local[container.definition.name]?.publicUrls ?? [];
      const url = `http://${host}${port === '80' ? '' : `:${port}`}`;
      return {
        text: `The application uses ${host}, which seems to be the name of its load balancer on AWS. It can lead to the local one`,
        isGuess: true,
        entries: [
          {
            path: ['containers', toServiceKey(container, containers), 'publicUrls'],
            value: [...own, url],
          },
        ],
      };
    },
  );
}

function isBehind(
  { world }: SetupFacts,
  { service, definition }: SetupContainer,
  { groups }: LoadBalancerRouting,
): boolean {
  const { request = {} } = (service && findActiveService(world, service)) ?? {};
  return filterObjects(request['loadBalancers']).some(
    ({ containerName, targetGroupArn }) =>
      containerName === definition.name && String(targetGroupArn) in groups,
  );
}

/** A generated name starts with parts of the stack's name and of the logical ID, and has a random end. */
function fitsName(own: string, written: string): boolean {
  const [a = [], b = []] = [own, written].map((name) => name.toLowerCase().split('-'));
  if (a.join() === b.join()) return true;
  const isGenerated = [a, b].every(
    (parts) => parts.length > 2 && /^[a-z\d]{12,13}$/.test(parts.at(-1) ?? ''),
  );
  const toStart = (parts: readonly string[]): string => parts.at(-2)?.slice(0, 4) ?? '';
  return isGenerated && toStart(a) === toStart(b);
}
