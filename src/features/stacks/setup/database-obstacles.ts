// Proposes a database or cache for the containers that lack the address of one.

import { indexEndpoints } from '../../../aws/ecs/index.ts';
import {
  createTestServer,
  DATA_HOST,
  findServerName,
  formatDatabaseReference,
  SERVERS,
  type TestServer,
  toEnvironmentKey,
} from '../../../base/common/index.ts';
import { showsSymptom } from '../../../base/messages/index.ts';
import {
  getSecretName,
  parseValueFrom,
} from '../../../runtime/backends/containers/secret-reference.ts';
import {
  chooseServer,
  formatServerValue,
  isAddressVariable,
  readServerVariable,
  readTestServer,
  type ServerVariable,
} from '../../../runtime/containers/index.ts';
import { createEcsContext } from '../../../runtime/world/index.ts';
import type { SetupContainer } from './containers.ts';
import type { ConfigEntry } from './format-entry.ts';
import { type Obstacle, type SetupFacts, selectOutput } from './obstacle.ts';
import { listProjectDatabases, type ProjectDatabase } from './project-databases.ts';

type Kind = ServerVariable['kind'];

export function listDatabaseObstacles(facts: SetupFacts): readonly Obstacle[] {
  const databases = listProjectDatabases(facts);
  return [
    ...facts.containers.flatMap((container) =>
      (['database', 'documents', 'cache'] as const).flatMap(
        (kind) => findOpenAddress(facts, container, kind, databases) ?? [],
      ),
    ),
    ...listUnreadAddresses(facts, databases),
  ];
}

/** Whether a container has the address of a database, or a variable for one. */
export function usesDatabase({
  values,
  definition: { environment, secrets },
}: SetupContainer): boolean {
  return (
    [...values.values()].some((value) => /\.rds\.amazonaws\./.test(value)) ||
    [...environment, ...secrets].some(({ name }) => readServerVariable(name)?.kind === 'database')
  );
}

function findOpenAddress(
  facts: SetupFacts,
  container: SetupContainer,
  kind: Kind,
  databases: readonly ProjectDatabase[],
): Obstacle | undefined {
  const { definition, standIns, values, stack } = container;
  const variables = [...definition.environment, ...definition.secrets]
    .flatMap(({ name }) => readServerVariable(name) ?? [])
    .filter((one) => one.kind === kind);
  const hosts = [
    ...indexEndpoints(createEcsContext(facts.world, toEnvironmentKey(stack.place))).keys(),
  ];
  const isLocal = ({ name }: ServerVariable): boolean =>
    hosts.some((host) => values.get(name)?.toLowerCase().includes(host));
  const isOpen = (one: ServerVariable): boolean =>
    !isLocal(one) &&
    (standIns.some(({ variable }) => variable === one.name) ||
      DATA_HOST.test(values.get(one.name) ?? ''));
  const output = selectOutput(facts, container);
  const addresses = variables.filter(isAddressVariable);
  const open = addresses.filter(isOpen);
  // A login that was made up twice differs from that of its server.
  const isRejected = output.some((line) => showsSymptom(line, 'rejected-login'));
  if (open.length === 0 && !(isRejected && addresses.some(isLocal) && variables.some(isOpen)))
    return undefined;
  const shown = findServerName(
    [...variables.flatMap(({ name }) => [name, facts.hints.findScheme(name)]), ...output].join(' '),
  );
  const fitting = selectDatabases(databases, kind, shown);
  const [database] = fitting;
  const engine = database?.engine ?? chooseServer(kind, shown);
  const read = database ? createReferrer(database, kind) : readTestServer(createTestServer(engine));
  // The template's own names and ports suit its own database.
  const replaced = variables
    .filter(({ part }) => part !== 'name' || database?.hasName !== false)
    .filter(
      (one) => !database || isOpen(one) || (open[0] && ['user', 'password'].includes(one.part)),
    );
  const lacksName = kind === 'database' && database?.hasName === false;
  const formatValue = (one: ServerVariable): string => {
    const written = String(definition.environment.find(({ name }) => name === one.name)?.value);
    const scheme = /^jdbc:\w+(?=:\/\/)/.exec(written)?.[0] ?? facts.hints.findScheme(one.name);
    const value = formatServerValue(one, engine, read, scheme);
    return lacksName ? addCreatedSchema(value, written) : value;
  };
  const entries = replaced.map((one) => toEntry(container, one, formatValue(one)));
  const names = (open.length > 0 ? open : replaced).map(({ name }) => name).join(', ');
  const lack = `Container ${definition.name} has no local value for ${names}`;
  const isForeseen = container.service === undefined && output.length === 0;
  const needsName = lacksName && entries.some(({ value }) => String(value).endsWith('/'));
  if (database)
    return {
      text: `${lack}. It can use ${describeDatabase(database)}${needsName ? '. The template creates no schema there, so create yours in a preStart, and add its name to the URL' : ''}`,
      isGuess: true,
      isForeseen,
      entries,
    };
  return {
    text: `${lack}, and no deployed stack has ${kind === 'documents' ? 'a DocumentDB cluster' : `a ${kind}`}. An empty ${engine} can run in its place${facts.isPartial ? '. If another stack of the app has the database, deploy that stack too instead' : ''}`,
    isGuess: shown !== engine,
    isForeseen,
    entries: [toServerEntry(container, engine), ...entries],
  };
}

/**
 * The JDBC drivers of MySQL and MariaDB can create the schema that somebody creates by hand on AWS.
 *
 * @param written - The URL in the task definition
 */
function addCreatedSchema(url: string, written: string): string {
  const [, name] = /^jdbc:.*:\d+\/(\w+)(\?|$)/.exec(written) ?? [];
  return name && /^jdbc:(mysql|mariadb):.*\/$/.test(url)
    ? `${url}${name}?createDatabaseIfNotExist=true`
    : url;
}

/** A later list replaces an earlier one, so it repeats the servers that the container has. */
export function toServerEntry(
  { key, task, definition }: SetupContainer,
  engine: TestServer['engine'],
): ConfigEntry {
  const { servers = [] } = task.local[definition.name] ?? {};
  const listed = servers.map((one) => [one.engine, one.version ?? []].flat().join(':'));
  return { path: ['containers', key, 'servers'], value: [...listed, engine] };
}

/** A whole secret or parameter outside the stacks is written once for all containers. */
function toEntry(
  { key, definition, standIns }: SetupContainer,
  { name }: ServerVariable,
  value: string,
): ConfigEntry {
  const { valueFrom } = definition.secrets.find((one) => one.name === name) ?? {};
  const secret = valueFrom === undefined ? undefined : parseValueFrom(valueFrom);
  const isOutside = standIns.some(
    (one) => one.variable === name && one.dependency?.placeholder?.kind === 'secret',
  );
  const isStable = standIns.every((one) => one.variable !== name || one.kind === 'secret');
  return secret && !secret.key && isOutside && isStable && value.includes('{{')
    ? { path: ['secrets', getSecretName(secret)], value }
    : { path: ['containers', key, 'environment', name], value };
}

/** An application can read its address through an SDK. */
function listUnreadAddresses(
  { missingValues }: SetupFacts,
  databases: readonly ProjectDatabase[],
): readonly Obstacle[] {
  return missingValues.flatMap(({ kind, name }): Obstacle | [] => {
    if (kind === 'path') return [];
    const variable = readServerVariable(name.replace(/\W/g, '_'));
    const [database] = variable
      ? selectDatabases(databases, variable.kind, findServerName(name))
      : [];
    const text = `The application reads the ${kind} ${name}, which no stack has`;
    if (!variable || !database)
      return { text, entries: [{ path: ['secrets', name], value: '<test value>', isOpen: true }] };
    const value = formatServerValue(
      variable,
      database.engine,
      createReferrer(database, variable.kind),
    );
    return {
      text: `${text}. It can name ${describeDatabase(database)}`,
      isGuess: true,
      entries: [{ path: ['secrets', name], value }],
    };
  });
}

function createReferrer(
  { name, hasName }: ProjectDatabase,
  kind: Kind,
): Parameters<typeof formatServerValue>[2] {
  return (part) =>
    (kind === 'cache' && part === 'user') || (part === 'name' && !hasName)
      ? undefined
      : formatDatabaseReference({ resource: name, part });
}

function describeDatabase({ name, file }: ProjectDatabase): string {
  return file ? `${name} of ${file}` : name;
}

function selectDatabases(
  all: readonly ProjectDatabase[],
  kind: Kind,
  shown: TestServer['engine'] | undefined,
): readonly ProjectDatabase[] {
  const own = all.filter(
    ({ engine }) =>
      SERVERS[engine].kind === kind || (kind === 'database' && SERVERS[engine].hasLogin),
  );
  const isShown = ({ engine }: ProjectDatabase): number =>
    2 * Number(findServerName(engine) === shown) + Number(SERVERS[engine].kind === kind);
  return own.toSorted((a, b) => isShown(b) - isShown(a));
}
