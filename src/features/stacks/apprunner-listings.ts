/** Shows App Runner services in the listing of ECS services. */
import { toServiceView } from '../../aws/apprunner/index.ts';
import type { JsonObject } from '../../base/common/index.ts';
import type { StateReader } from '../../deploy/workspace/reader.ts';
import { buildListenerResults } from '../../output/result/index.ts';

function listStates({ worlds, environments }: StateReader) {
  return environments.flatMap((key) =>
    worlds.map((world) => ({ world, key, state: world.accounts[key]?.apprunner })),
  );
}

export function describeAppRunnerServices(reader: StateReader): JsonObject[] {
  return listStates(reader).flatMap(({ world, key, state }) =>
    Object.values(state?.services ?? {})
      .filter(({ status }) => status !== 'DELETED')
      .map((service) => {
        const { arn, name, url, status, instances } = service;
        const { activeImage, operations } = toServiceView(service, world.nowMs);
        const proxies = world.docker[key]?.loadBalancers ?? [];
        const own = proxies.filter(({ resources }) => resources.includes(arn));
        const [listener] = buildListenerResults(own, {}).listeners ?? [];
        const count = (...statuses: string[]) =>
          instances.filter((instance) => statuses.includes(instance.status)).length;
        return {
          serviceName: name,
          serviceArn: arn,
          status,
          runningCount: count('healthy'),
          pendingCount: count('starting', 'checking'),
          image: activeImage,
          operations: operations.map(({ id, type, status }) => ({ id, type, status })),
          serviceUrl: url,
          ...(listener && { localUrl: listener.url }),
        };
      }),
  );
}
