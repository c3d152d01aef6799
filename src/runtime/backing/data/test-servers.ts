// Runs the servers that the configuration gives containers, for databases outside the stacks.

import { assertDefined, TEST_LOGIN, type TestServer } from '../../../base/common/index.ts';
import {
  BackingError,
  type BackingService,
  type ContainerTask,
  mergeTaskAdditions,
  type TaskAdditions,
} from '../../containers/index.ts';
import type { BackingContext } from '../context.ts';
import { createServerLauncher, untilAborted } from './launcher.ts';
import { type DataServer, selectServerImage } from './servers.ts';
import { TRUST_VOLUME } from './start-server.ts';

/** Containers that name the same engine and version share a server. */
export function createTestServerService(context: BackingContext): BackingService {
  const launch = createServerLauncher(context);
  const keys = new Set<string>();
  const provide = async (
    task: ContainerTask,
    container: string,
    given: TestServer,
  ): Promise<TaskAdditions> => {
    const { host } = given;
    const server = describeTestServer(given);
    const image = task.owner.images[server.image] ?? server.image;
    const key = `test-${server.image.replace(/\W/g, '-')}`;
    keys.add(key).add(TRUST_VOLUME);
    try {
      const { address } = await launch(
        { key, server, image, credentials: server, names: [host] },
        host,
      );
      return {
        provided: [host],
        hosts: [{ hostname: host, address }],
        assumed: [
          `The server that container ${container} uses on AWS works like an empty ${image}`,
        ],
      };
    } catch (error) {
      if (!(error instanceof BackingError)) throw error;
      const hint =
        error.hint ?? `Pull ${image}, or replace it with --image ${server.image}=<image>.`;
      return {
        unavailable: [{ container, name: host, reason: error.message, hint, isRemote: true }],
      };
    }
  };
  return {
    async prepareTask(task, _env, signal) {
      const all = Object.entries(task.local ?? {}).flatMap(([container, { servers = [] }]) =>
        servers.map((server) => provide(task, container, server)),
      );
      return all.length === 0
        ? {}
        : mergeTaskAdditions(await untilAborted(Promise.all(all), signal));
    },
    listNeeded: () => [...keys],
  };
}

function describeTestServer({ engine, version, host, port }: TestServer): DataServer {
  const login = engine === 'redis' || engine === 'valkey' ? undefined : TEST_LOGIN;
  return {
    ...assertDefined(selectServerImage(engine, version), 'every test engine has an image'),
    resource: { type: 'test server', id: host },
    hosts: [host],
    port,
    tls: login ? 'offered' : 'off',
    user: login,
    password: login,
    database: login,
    lacks: [],
  };
}
