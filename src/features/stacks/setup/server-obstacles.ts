// Proposes an image with a PostgreSQL extension, Amazon's RDS bundle, and an inbox.

import { createTestServer, DATA_HOST, formatServerImage } from '../../../base/common/index.ts';
import { showsSymptom } from '../../../base/messages/index.ts';
import { listMailHosts } from '../../../runtime/backing/index.ts';
import {
  findMissingExtension,
  formatServerValue,
  isAddressVariable,
  listNamedStandIns,
  readServerVariable,
  readTestServer,
  TRUST_PATH,
} from '../../../runtime/containers/index.ts';
import type { SetupContainer } from './containers.ts';
import { toServerEntry, usesDatabase } from './database-obstacles.ts';
import { type Obstacle, type SetupFacts, selectOutput } from './obstacle.ts';
import { listProjectDatabases } from './project-databases.ts';

/** Both build on the stock image of the same major version. Sources: pgvector/pgvector, postgis/docker-postgis. */
const EXTENSIONS = [
  { name: 'pgvector', sign: /vector/, format: (major: number) => `pgvector/pgvector:pg${major}` },
  {
    name: 'PostGIS',
    sign: /postgis/,
    format: (major: number) => `postgis/postgis:${major}-${major < 18 ? '3.5' : '3.6'}`,
  },
] as const;

/** @param taken - The other obstacles, which can add a server */
export function listServerObstacles(
  facts: SetupFacts,
  taken: readonly Obstacle[],
): readonly Obstacle[] {
  const added = taken.flatMap(({ entries = [] }) => entries);
  const hasNewServer = added.some(
    ({ path, value }) => path.at(-1) === 'servers' && [value].flat().includes('postgres'),
  );
  const hasReference = added.some(({ value }) => String(value).includes('{{database:'));
  return [
    ...(findExtensionObstacle(facts, hasNewServer) ?? []),
    ...facts.containers.flatMap((one) => findBundleObstacle(facts, one, hasReference) ?? []),
    ...facts.containers.flatMap((one) => findMailObstacle(facts, one) ?? []),
  ];
}

function findExtensionObstacle(
  facts: SetupFacts,
  hasNewServer: boolean,
): readonly [Obstacle] | undefined {
  const { containers, hints, logs, servers } = facts;
  const shown = findMissingExtension([
    ...logs.flatMap(({ lines }) => lines),
    ...(facts.testOutput ?? []),
  ]);
  const [composed] = hints.extensionImages;
  const extension = EXTENSIONS.find(({ sign }) => sign.test(shown ?? composed?.image ?? ''));
  if (extension === undefined || (!shown && !containers.some(usesDatabase))) return undefined;
  const configured = containers
    .flatMap(({ task }) => Object.values(task.local))
    .flatMap(({ servers: own = [] }) =>
      own.map(({ engine, version }) => formatServerImage(engine, version)),
    );
  const stocks = [
    ...servers.inUse,
    ...listProjectDatabases(facts).map(({ image }) => image),
    ...configured,
    ...(hasNewServer ? [formatServerImage('postgres')] : []),
  ].filter((image, index, all) => image.startsWith('postgres:') && all.indexOf(image) === index);
  const open = stocks.filter((stock) => servers.replacements[stock] === undefined);
  if (open.length === 0) {
    const [stock] = stocks;
    if (!shown || stock === undefined) return undefined;
    return [
      {
        text: `${servers.replacements[stock]}, which runs in place of ${stock}, lacks ${extension.name}. Name an image that has every extension`,
      },
    ];
  }
  const need = shown
    ? `The application needs ${extension.name}`
    : `${composed?.file} runs PostgreSQL with ${extension.name}`;
  const entries = open.map((stock) => ({
    path: ['serverImages', stock],
    value: extension.format(Number(stock.split(':')[1])),
  }));
  return [
    {
      text: `${need}, which ${open.join(' and ')} lacks. Another image can open the same data`,
      isGuess: !shown,
      entries,
    },
  ];
}

const BUNDLE_OPTION =
  /(?:tlsCAFile|sslrootcert|ssl_?ca(?:_certs)?|sslcert)=([\w./%-]+\.(?:pem|crt))\b/i;
const BUNDLE_VARIABLE = /(^|_)(CA|CAFILE|SSLROOTCERT|BUNDLE)(_|$)/i;

function findBundleObstacle(
  facts: SetupFacts,
  container: SetupContainer,
  hasReference: boolean,
): Obstacle | undefined {
  const { key, definition, task, values } = container;
  const isClient =
    [...values.values()].some((value) => DATA_HOST.test(value)) ||
    (hasReference && usesDatabase(container));
  const isShown = selectOutput(facts, container).some((line) =>
    showsSymptom(line, 'untrusted-certificate'),
  );
  if (task.local[definition.name]?.rdsBundle || !isClient || (!container.service && !isShown))
    return undefined;
  const named = [...values].flatMap(([name, value]) => {
    const isPath = BUNDLE_VARIABLE.test(name) && /^[\w./-]+\.(pem|crt)$/.test(value);
    const path = isPath ? value : BUNDLE_OPTION.exec(value)?.[1]?.replace(/%2f/gi, '/');
    return path && !path.startsWith(TRUST_PATH) ? { path, file: name } : [];
  });
  const [found] = [...named, ...facts.hints.bundles];
  const path = ['containers', key, 'rdsBundle'];
  if (found)
    return {
      text: `Container ${definition.name} verifies its database with Amazon's bundle, as ${found.file} shows. The local authority can be added to that file`,
      isGuess: true,
      isForeseen: !isShown,
      entries: [{ path, value: found.path }],
    };
  if (!isShown) return undefined;
  return {
    text: `Container ${definition.name} rejects the certificate of its database. If its image has Amazon's RDS bundle, fill in the path. Without that bundle, it fails on AWS too`,
    entries: [{ path, value: '<path in the container>', isOpen: true }],
  };
}

function findMailObstacle(facts: SetupFacts, container: SetupContainer): Obstacle | undefined {
  const { key, definition, task, values, standIns, stack } = container;
  const { servers = [] } = task.local[definition.name] ?? {};
  const variables = [...definition.environment, ...definition.secrets]
    .flatMap(({ name }) => readServerVariable(name) ?? [])
    .filter(({ kind }) => kind === 'mail');
  const output = selectOutput(facts, container);
  const isShown = output.some((line) => showsSymptom(line, 'unsent-mail'));
  const isNamed = listNamedStandIns(standIns, output).some(({ variable }) =>
    variables.some(({ name }) => name === variable),
  );
  if (!isShown && (variables.length === 0 || !container.service)) return undefined;
  const hosts = listMailHosts(stack.place.region);
  const replaced = variables.filter((one) =>
    isAddressVariable(one)
      ? !hosts.some((host) => values.get(one.name)?.includes(host))
      : one.part === 'port' && standIns.some(({ variable }) => variable === one.name),
  );
  const hasInbox = servers.some(({ engine }) => engine === 'mail');
  if (hasInbox && replaced.length === 0) return undefined;
  const read = readTestServer(createTestServer('mail'));
  return {
    text: `Container ${definition.name} sends mail. A local inbox can keep it`,
    isGuess: !isShown,
    isForeseen: !isShown && !isNamed,
    entries: [
      ...(hasInbox ? [] : [toServerEntry(container, 'mail')]),
      ...replaced.map((one) => ({
        path: ['containers', key, 'environment', one.name],
        value: formatServerValue(one, 'mail', read),
      })),
    ],
  };
}
