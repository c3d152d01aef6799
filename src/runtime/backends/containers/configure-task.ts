// Applies the entries under `containers` in the configuration to a task.

import type {
  ContainerDefinition,
  WorkloadOwner,
  WorkloadSpec,
} from '../../../aws/task-runtime/index.ts';
import {
  type ContainerEntries,
  type ContainerEntry,
  getOwnMember,
  type LocalSettings,
  listContainerKeys,
  listDatabaseReferences,
  mergeContainerEntries,
} from '../../../base/common/index.ts';
import { revealVariables } from '../../backing/index.ts';
import {
  type AddressSetting,
  type ConfiguredTask,
  type ContainerStackOptions,
  digestSetting,
  readServerVariable,
  type SecretResolver,
  selectImage,
} from '../../containers/index.ts';
import { classifyVariable } from '../../variables/index.ts';
import { findServiceStack, findStackResource, type World } from '../../world/index.ts';
import { listFileVariables, namesOutsideHost } from './environment-files.ts';
import type { GivenVariableReader } from './given-values.ts';
import { getSecretName, parseValueFrom } from './secret-reference.ts';
import { listSidecars, listVendorContainers } from './sidecars.ts';

export interface TaskConfiguration {
  readonly world: World;
  readonly entries: ContainerEntries;
  /** Must not invent secrets. */
  readonly values: SecretResolver;
  readonly settings?: LocalSettings | undefined;
  /** What is added to the entries of each container, by its name. */
  readonly additions?: ContainerEntries;
  readonly listGiven?: GivenVariableReader;
  /** Receives the names of the variables that get a test value, and of those that do not. */
  note?(text: string): void;
}

export function configureTask(
  { world, entries, values, settings, additions = {}, listGiven, note }: TaskConfiguration,
  spec: WorkloadSpec,
  owner: ContainerStackOptions,
): ConfiguredTask {
  const place = locateService(world, spec);
  // The owner only selects the account, which a task definition's ARN does as well.
  const holder = spec.owner ?? (spec.taskDefinition as string as WorkloadOwner);
  const failsOnAws = (valueFrom: string) => {
    const value = values.secret(holder, valueFrom);
    return typeof value !== 'string' && value.isMade === true;
  };
  const { kept, ...latest } = owner;
  const isOwn = (one: ContainerDefinition): boolean =>
    selectImage({ owner: latest }, one).source !== 'pulled';
  const sidecars = listSidecars(world, spec, isOwn);
  const hasOwnImage = spec.containers.some((one) => one.essential && isOwn(one));
  const companions = hasOwnImage ? listVendorContainers(world, spec, isOwn) : [];
  const all = spec.containers.map((definition) => {
    const { name } = definition;
    const keys = listContainerKeys({ ...place, container: name });
    const found = keys.filter((key) => Object.hasOwn(entries, key));
    const configured = found
      .map((key) => entries[key])
      .reduce<ContainerEntry>(mergeContainerEntries, {});
    const added = Object.hasOwn(additions, name) ? additions[name] : undefined;
    const entry = mergeContainerEntries(configured, added);
    const preStartLine = found.flatMap((key) => settings?.preStartLines[key] ?? []).at(-1);
    const standIn = isOwn(definition) ? undefined : entry.image;
    const given = listGiven?.(spec, definition, entry) ?? [];
    if (given.length > 0)
      note?.(
        `Container ${name} gets ${given.join(', ')} from your options, which outrank its test values`,
      );
    const environment = Object.fromEntries(
      Object.entries(entry.environment ?? {}).filter(([variable]) => !given.includes(variable)),
    );
    const { used, ...variables } = setTestValues(definition, { environment }, failsOnAws);
    const serverVariables = used.filter((one) => Object.hasOwn(added?.environment ?? {}, one));
    const own = Object.entries(environment).filter(([one]) => !serverVariables.includes(one));
    const sentences = [
      ...describeValues(
        name,
        own.map(([one]) => one),
        used,
      ),
      ...(serverVariables[0] ? [describeAddedServer(name, serverVariables)] : []),
    ];
    for (const text of sentences) note?.(text);
    const { omitted, ...loaded } = addFileVariables({ world, values }, spec, {
      ...definition,
      ...variables,
    });
    const written = found.flatMap((key) =>
      used.map((variable) => ({ key, variable, value: entries[key]?.environment?.[variable] })),
    );
    const addressSettings = listAddressSettings(loaded, configured, written, settings?.secrets);
    return {
      definition: loaded,
      // The most specific entry decides, so a suggestion must extend that one.
      local: {
        key: found.at(-1) ?? name,
        testVariables: used,
        ...(serverVariables.length > 0 && { serverVariables }),
        ...(addressSettings.length > 0 && { addressSettings }),
        ...(omitted.length > 0 && { omittedVariables: omitted }),
        ...(entry.preStart && { preStart: entry.preStart }),
        ...(preStartLine && { preStartLine }),
        ...(standIn && { image: standIn }),
        ...(entry.servers && { servers: entry.servers }),
        ...(entry.publicUrls && { publicUrls: entry.publicUrls }),
        ...(entry.rdsBundle && { rdsBundle: entry.rdsBundle }),
        ...(!standIn && sidecars.includes(name) && { isSidecar: true as const }),
        ...(companions.includes(definition) && { isCompanion: true as const }),
      },
      assumed: [...sentences, ...describeEntry(definition, entry, standIn)],
    };
  });
  return {
    spec: { ...spec, containers: all.map(({ definition }) => definition) },
    local: Object.fromEntries(all.map(({ definition, local }) => [definition.name, local])),
    ...(world.holdsServices && { isProbed: true }),
    ...(isFirstTask(world, spec) && { isFirst: true }),
    assumed: all.flatMap(({ assumed }) => assumed),
  };
}

/** @param written - The test values of each entry, the most specific last */
function listAddressSettings(
  { secrets }: ContainerDefinition,
  { servers = [] }: ContainerEntry,
  written: readonly { key: string; variable: string; value: string | undefined }[],
  given: LocalSettings['secrets'] = {},
): readonly AddressSetting[] {
  const own = new Map(
    written.flatMap(({ key, variable, value }) =>
      value ? [[variable, [`containers.${key}.environment.${variable}`, value]] as const] : [],
    ),
  );
  const shared = secrets
    .map(({ valueFrom }) => getSecretName(parseValueFrom(valueFrom)))
    .map((name) => [`secrets.${name}`, String(getOwnMember(given, name))] as const);
  return [...own.values(), ...shared]
    .filter(
      ([, value]) =>
        listDatabaseReferences(value).some(({ part }) => part === 'url' || part === 'host') ||
        servers.some(({ engine, host }) => engine !== 'mail' && value.includes(host)),
    )
    .map(([path, value]) => ({ path, digest: digestSetting(path, value) }));
}

/** A one-off task has the entries of a service with the same task definition. */
/** If an early start makes this task fail, the next one has the timing of AWS. */
function isFirstTask({ accounts }: World, { owner, task }: WorkloadSpec): boolean {
  const tasks = Object.values(accounts).flatMap((one) => Object.values(one?.ecs.tasks ?? {}));
  const [first] = tasks.filter(({ service }) => service !== null && service === owner);
  return first?.id === task;
}

function locateService(world: World, spec: WorkloadSpec) {
  const owner =
    spec.owner ??
    findStackResource(
      world,
      ({ properties }) => properties['TaskDefinition'] === spec.taskDefinition,
    )?.resource.physicalId ??
    spec.taskDefinition;
  const stack = findServiceStack(world, owner as WorkloadOwner);
  const root = stack && (world.engine.stacks[stack.rootId ?? stack.stackId] ?? stack);
  const service = Object.values(stack?.resources ?? {}).find((one) => one.physicalId === owner);
  return { stackName: root?.stackName, service: service?.logicalId };
}

/** A test value never supplies what the container would lack on AWS. */
function setTestValues(
  { environment, secrets, unread }: ContainerDefinition,
  { environment: given = {} }: ContainerEntry,
  failsOnAws: (valueFrom: string) => boolean,
) {
  const isSet = (name: string) => [...environment, ...secrets].some((one) => one.name === name);
  const replaced = Object.entries(given)
    .map(([name, value]) => ({ name, value }))
    .filter(({ name }) => isSet(name) || unread.includes('environmentFiles'))
    .filter(({ name }) => !secrets.some((one) => one.name === name && failsOnAws(one.valueFrom)));
  const used = replaced.map(({ name }) => name);
  const isKept = ({ name }: { readonly name: string }) => !used.includes(name);
  return {
    used,
    environment: [...environment.filter(isKept), ...replaced],
    secrets: secrets.filter(isKept),
  };
}

/** The task definition and the test values outrank an environment file. */
function addFileVariables(
  { world, values }: Pick<TaskConfiguration, 'world' | 'values'>,
  spec: WorkloadSpec,
  definition: ContainerDefinition,
): ContainerDefinition & { readonly omitted: readonly string[] } {
  const { environment, secrets, unread } = definition;
  if (!unread.includes('environmentFiles')) return { ...definition, omitted: [] };
  const { variables, isComplete } = listFileVariables(world, spec, definition.name);
  if (variables.length === 0) return { ...definition, omitted: [] };
  const added = variables.filter(({ name }) =>
    [...environment, ...secrets].every((one) => one.name !== name),
  );
  // A password must not complete the address of a live server that the task definition has.
  const liveKinds = revealVariables(values, spec, {
    ...definition,
    environment: environment.filter((one) =>
      spec.containers.some((own) => own.environment.includes(one)),
    ),
  })
    .filter(({ name, value }) => namesOutsideHost([world], name, value))
    .flatMap(({ name }) => readServerVariable(name)?.kind ?? []);
  const passed = revealVariables(values, spec, { ...definition, environment: [], secrets: added })
    .map(({ name, value }) => ({
      name,
      isGiven: values.givenKeys?.includes(name),
      ...classifyVariable(name, value),
    }))
    .filter(
      ({ name, isGiven, secrets: parts }) =>
        isGiven || !(parts[0] && liveKinds.some((kind) => kind === readServerVariable(name)?.kind)),
    );
  const readable = passed.map(({ name }) => name);
  const omitted = added.flatMap(({ name }) => (readable.includes(name) ? [] : name));
  return {
    ...definition,
    secrets: [...secrets, ...added.filter(({ name }) => readable.includes(name))],
    unread: unread.filter(
      (field) => field !== 'environmentFiles' || !isComplete || omitted.length > 0,
    ),
    omitted,
  };
}

function describeAddedServer(name: string, variables: readonly string[]): string {
  return `Container ${name} gets an empty test server in ${variables.join(', ')}, because no stack has its database or cache (to turn that off, give it servers: [])`;
}

function describeValues(name: string, wanted: readonly string[], set: readonly string[]) {
  const used = set.filter((variable) => wanted.includes(variable));
  const unused = wanted.filter((variable) => !used.includes(variable));
  return [
    used.length > 0 &&
      `Container ${name} gets test values for ${used.join(', ')}, so the real ones are not checked`,
    unused.length > 0 &&
      `Container ${name} gets no test value for ${unused.join(', ')}, which its task definition does not provide on AWS either`,
  ].filter((text) => typeof text === 'string');
}

function describeEntry(
  { name, image }: ContainerDefinition,
  { preStart, image: wanted }: ContainerEntry,
  standIn: string | undefined,
): readonly string[] {
  return [
    preStart?.task === undefined &&
      preStart &&
      `On AWS, the deployment does what the preStart command of container ${name} does, before the service starts`,
    standIn &&
      `Image ${image} of container ${name} works like ${standIn}, which the configuration runs in its place`,
    wanted !== standIn &&
      `Container ${name} runs its own build or the image of --image, and not the configured ${wanted}`,
  ].filter((text) => typeof text === 'string');
}
