// Masks the output of containers in the copy of a world that is saved. The running command diagnoses the true text.

import { COMMAND_SUFFIX, RUN_SUFFIX } from '../../../aws/ecs/index.ts';
import { listResourcesOfType } from '../../../aws/resources/index.ts';
import { getSecretString } from '../../../aws/secretsmanager/index.ts';
import {
  isDistinctive,
  isObject,
  type JsonObject,
  type JsonValue,
  mapStrings,
  maskOutput,
  maskValues,
  mayNameSecret,
  memoizeWeakly,
  parseObject,
} from '../../../base/common/index.ts';
import { noteSecrets } from '../../../base/host/index.ts';
import type { Variable, VariableMasks } from '../../variables/index.ts';
import type { World } from '../../world/index.ts';
import type { SensitiveValues } from '../sensitive-values.ts';

/** The fields of tasks that have or quote a container's output. */
const OUTPUT_FIELD = /^(logTail|healthOutput|onlyHere|localProblem)$/;
const EVENT_FIELD = /^(errors|text|hint)$/;

const secretsOfWorlds = new WeakMap<World, SensitiveValues>();

/** Notes the secrets that the containers of a world get, and can therefore print. */
export function noteContainerSecrets(world: World, known: SensitiveValues): void {
  secretsOfWorlds.set(world, known);
}

const passwordsOfWorlds = new WeakMap<World, Set<string>>();

/** Notes the password of a database that a container or a test gets. */
export function notePassword(worlds: readonly World[], password: string): void {
  // A program can put a URL in another one.
  const forms = [
    password,
    encodeURIComponent(password),
    encodeURIComponent(encodeURIComponent(password)),
  ];
  if (isDistinctive(password)) noteSecrets(forms);
  for (const world of worlds)
    passwordsOfWorlds.set(world, new Set([...(passwordsOfWorlds.get(world) ?? []), ...forms]));
}

const getVariableMasks = memoizeWeakly((_: World) => new Map<string, VariableMasks>());

/** Notes a variable with a secret, or of an environment file, that a container has. */
export function noteVariable(
  worlds: readonly World[],
  { name, value }: Variable,
  masks: VariableMasks,
): void {
  noteSecrets(masks.values);
  for (const world of worlds) getVariableMasks(world).set(`${name}=${value}`, masks);
}

export function hasNotedVariable(worlds: readonly World[], { name, value }: Variable): boolean {
  return worlds.every((world) => getVariableMasks(world).has(`${name}=${value}`));
}

/** @param data - The world, or records of its operations */
export function maskSavedOutput<Data extends object>(data: Data, world: World): Data {
  if (world.kind === 'simulation') return data;
  const values = listSecretValues(world);
  const unsaved = listRunTasks(world);
  const text = JSON.stringify(data, function (this: JsonObject, key, value: JsonValue) {
    if (
      unsaved.size > 0 &&
      isObject(value) &&
      [key, value['task'], value['id']].some((id) => unsaved.has(id))
    )
      return omitOutput(value, values);
    const isOutput = (this['type'] === 'only-here' ? EVENT_FIELD : OUTPUT_FIELD).test(key);
    return isOutput ? mapStrings(value, (line) => maskOutput(line, values)) : value;
  });
  return JSON.parse(text);
}

/** A task of `run` can print a password that nobody else knows, such as one that it generates. */
function listRunTasks({ accounts }: World): ReadonlySet<unknown> {
  const tasks = Object.values(accounts).flatMap(({ ecs }) =>
    Object.values({ ...ecs.tasks, ...ecs.stoppedTasks }),
  );
  return new Set(
    tasks.flatMap(({ id, standalone }) =>
      [RUN_SUFFIX, COMMAND_SUFFIX].some((end) => standalone?.startedBy?.endsWith(end)) ? id : [],
    ),
  );
}

/** The user's command can have the same password, and only a task that has not stopped needs it. */
function omitOutput(task: JsonObject, values: readonly string[]): JsonValue {
  const isStopped = task['lastStatus'] === 'STOPPED';
  return JSON.parse(JSON.stringify(task), (key, value: JsonValue) => {
    if (/^(logTail|errors)$/.test(key) || (isStopped && key === 'containerOverrides')) return [];
    return OUTPUT_FIELD.test(key) ? mapStrings(value, (line) => maskOutput(line, values)) : value;
  });
}

/** Lists the passwords in the secrets of the stacks. */
export function listStoredPasswords({ accounts }: World): readonly string[] {
  const stored = Object.values(accounts).flatMap(({ other }) =>
    listResourcesOfType(other, 'AWS::SecretsManager::Secret').flatMap(
      ([arn]) => getSecretString(other, arn) ?? [],
    ),
  );
  const passwords = stored.flatMap((text) =>
    Object.entries(parseObject(text) ?? { secret: text }).flatMap(([key, value]) =>
      mayNameSecret(key) ? String(value) : [],
    ),
  );
  return passwords.filter(isDistinctive);
}

/** Also masks the secrets that the stacks have generated, which a test can read from the emulator. */
export function maskContainerOutput(lines: readonly string[], world: World): readonly string[] {
  const values = [...listSecretValues(world), ...listStoredPasswords(world)];
  return lines.map((line) => maskRest(world, maskOutput(line, values)));
}

/**
 * Masks the short secrets of all containers, because no later step can tell them from other words.
 *
 * @param masksAll - Also masks the long ones, for output that is not diagnosed
 */
export function maskPrinted(world: World, text: string, masksAll: boolean): string {
  if (masksAll) return maskRest(world, maskValues(text, listSecretValues(world)));
  // A short secret inside a long one must not keep a later step from finding the long one.
  const nesting = [...getVariableMasks(world).values()]
    .flatMap(({ values }) => values)
    .filter((value) => text.includes(value) && maskRest(world, value) !== value);
  return maskRest(world, maskValues(text, nesting));
}

function maskRest(world: World, text: string): string {
  return [...getVariableMasks(world).values()].reduce((rest, one) => one.maskRest(rest), text);
}

function listSecretValues(world: World): readonly string[] {
  return [
    ...listGivenValues(secretsOfWorlds.get(world) ?? { hidden: {}, secrets: {} }),
    ...listParts([...(passwordsOfWorlds.get(world) ?? [])]),
    ...listParts([...getVariableMasks(world).values()].flatMap(({ values }) => values)),
  ];
}

export function listGivenValues({ hidden, secrets }: SensitiveValues): readonly string[] {
  return listParts([...Object.values(hidden), ...Object.values(secrets)]);
}

function listParts(values: readonly string[]): readonly string[] {
  return values
    .flatMap((value) => [
      value,
      ...(value[0] === '{' ? Object.values(parseObject(value) ?? {}) : []),
    ])
    .flatMap((value) => (typeof value === 'string' ? value.split('\n') : []))
    .filter(isDistinctive);
}
