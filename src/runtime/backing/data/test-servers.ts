// Runs the servers that the configuration gives containers, for databases outside the stacks.

import {
  assertDefined,
  type EnvironmentKey,
  formatServerImage,
  SERVERS,
  TEST_LOGIN,
  type TestServer,
} from '../../../base/common/index.ts';
import {
  BackingError,
  type BackingService,
  type ContainerTask,
  mergeTaskAdditions,
  type TaskAdditions,
  TRUST_VOLUME,
} from '../../containers/index.ts';
import type { World } from '../../world/index.ts';
import { createLineWriter, isStackStopped, listAllStacks, toServerKey } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import type { DataServer } from './data-server.ts';
import { createServerLauncher, untilAborted } from './launcher.ts';
import { listLoginDatabases } from './login-databases.ts';
import { createMailProvider, toRelayKey } from './mail.ts';
import { createLoginWatch } from './refused-logins.ts';
import { describeFailedStart, findConfiguredImage } from './server-images.ts';

export function createTestServerService(context: BackingContext): BackingService {
  const launch = createServerLauncher(context);
  const provideMail = createMailProvider(context);
  const logins = createLoginWatch(context);
  const { world } = context;
  const provide = async (
    task: ContainerTask,
    env: EnvironmentKey,
    container: string,
    given: TestServer,
  ): Promise<TaskAdditions> => {
    const { host } = given;
    const server = describeTestServer(given);
    const stock = formatServerImage(given.engine, given.version);
    const image = task.owner.images[stock] ?? findConfiguredImage(context, stock) ?? stock;
    const key = toServerKey(stock);
    const state = assertDefined(world.docker[env], 'the environment has runtime state');
    const users = new Set(state.testServers?.[key]).add(task.owner.stackName);
    state.testServers = { ...state.testServers, [key]: [...users] };
    try {
      if (server === undefined) return await provideMail(key, image, task, env);
      const loginDatabases =
        server.engine === 'mongo' ? listLoginDatabases(context.values, task) : [];
      const started = await launch(
        { key, server, image, credentials: { ...server, loginDatabases }, names: [host] },
        host,
      );
      if (server.user !== undefined) await logins.add(host, started, task);
      if (task.local?.[container]?.serverVariables) {
        const text = `${host} is an empty test server, in place of the one on AWS`;
        createLineWriter(world, task.spec, `empty ${host}`)({ text, quote: text });
      }
      return {
        provided: [host],
        hosts: [{ hostname: host, address: started.address }],
        assumed: [
          `The server that container ${container} uses on AWS works like an empty ${image}`,
        ],
      };
    } catch (error) {
      if (!(error instanceof BackingError)) throw error;
      const failure = describeFailedStart(context, { stock, image }, error);
      return { unavailable: [{ container, name: host, isRemote: true, ...failure }] };
    }
  };
  return {
    async prepareTask(task, env, signal) {
      const all = Object.entries(task.local ?? {}).flatMap(([container, { servers = [] }]) =>
        servers.map((server) => provide(task, env, container, server)),
      );
      return all.length === 0
        ? {}
        : mergeTaskAdditions(await untilAborted(Promise.all(all), signal));
    },
    drainTask: logins.observe,
    observe: logins.observe,
    // A server keeps its data until the last stack that has used it is deleted.
    listNeeded: () => listKeys(world, false),
    listNeededVolumes: () => listKeys(world, true),
  };
}

/** Lists the servers of the running tasks that this machine can reach. */
export function listTestServerPorts(
  world: World,
  env: EnvironmentKey,
): readonly { readonly server: DataServer; readonly hostPort: number }[] {
  const { tasks = {}, testServerPorts = {} } = world.docker[env] ?? {};
  const servers = Object.values(tasks)
    .flatMap(({ local = {} }) => Object.values(local))
    .flatMap(({ servers: own = [] }) => own.flatMap((one) => describeTestServer(one) ?? []));
  return Object.entries(testServerPorts).flatMap(([key, hostPort]) => {
    const server = servers.find((one) => toServerKey(one.image) === key);
    return server ? { server, hostPort } : [];
  });
}

/** Returns undefined for the mail server. */
function describeTestServer({ engine, version, host, port }: TestServer): DataServer | undefined {
  if (engine === 'mail') return undefined;
  const login = SERVERS[engine].hasLogin ? TEST_LOGIN : undefined;
  return {
    engine,
    image: formatServerImage(engine, version),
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

function listKeys(world: World, isStopped: boolean): readonly string[] {
  const stacks = listAllStacks([world]).filter(
    (stack) => stack.deletedAtMs === null && isStackStopped(world, stack) === isStopped,
  );
  return Object.values(world.docker)
    .flatMap(({ testServers = {} }) => Object.entries(testServers))
    .flatMap(([key, users]) =>
      stacks.some(({ stackName }) => users.includes(stackName))
        ? [key, toRelayKey(key), TRUST_VOLUME]
        : [],
    );
}
