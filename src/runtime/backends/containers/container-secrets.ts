// Finds the secrets among the values that a container really has, so that a command can mask what it was not given.

import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import { isDistinctive, memoizeWeakly, parseObject } from '../../../base/common/index.ts';
import type { ContainerTask, GivenValues } from '../../containers/index.ts';
import {
  classifyVariable,
  createSecretMasks,
  parseFileReference,
  type Variable,
} from '../../variables/index.ts';
import { listAllStacks, type World } from '../../world/index.ts';
import { concealFileVariable } from './environment-files.ts';
import { listStoredPasswords, noteVariable } from './saved-output.ts';

const PLACEHOLDER = /\{\{(?:resolve|database):[^{}]+\}\}/;

/** The values that containers were found to have from `--secrets-file` or NoEcho parameters. */
export const getFoundSecrets = memoizeWeakly((_: World) => new Set<string>());

/** Whether a container can have a value that its definition does not show. */
export function mayHaveSecrets(definition: ContainerDefinition): boolean {
  const { secrets, environment, entryPoint, command } = definition;
  const texts = [...environment.map(({ value }) => value), ...entryPoint, ...command];
  return secrets.length > 0 || texts.some((text) => PLACEHOLDER.test(text));
}

/**
 * Masks the secrets of a container in all that the command shows or saves. They stay in memory.
 *
 * @param invented - The placeholders that it has, which are no secrets
 */
export function concealContainerValues(
  worlds: readonly World[],
  task: ContainerTask,
  definition: ContainerDefinition,
  actual: GivenValues,
  invented: readonly string[] = [],
): void {
  if (!mayHaveSecrets(definition)) return;
  const read = (name: string): string =>
    actual.environment.findLast((one) => one.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';
  const variables: Variable[] = [];
  for (const { name, valueFrom } of definition.secrets)
    if (!parseFileReference(valueFrom)) variables.push({ name, value: read(name) });
    else if (read(name)) concealFileVariable(worlds, { name, value: read(name) });
  for (const { name, value: written } of definition.environment)
    variables.push(...listFilledParts(written, read(name)).map((value) => ({ name, value })));
  for (const field of ['entryPoint', 'command'] as const)
    for (const [index, written] of definition[field].entries())
      for (const value of listFilledParts(written, actual[field][index] ?? ''))
        variables.push({ name: 'command', value });
  const placeholders = (task.dependencies?.unavailable ?? []).map((one) => one.placeholder?.value);
  const open = JSON.stringify([invented, placeholders]);
  concealValues(worlds, variables, task.secretsDigest !== '', open);
}

/**
 * A value that the state does not have came from `--secrets-file` or a NoEcho parameter. Of the
 * others, only the generated passwords are secret.
 *
 * @param hasFile - Whether `--secrets-file` can have given any of them
 * @param open - JSON with further values that are no secrets
 */
export function concealValues(
  worlds: readonly World[],
  variables: readonly Variable[],
  hasFile: boolean,
  open = '',
): void {
  const stacks = listAllStacks(worlds);
  const mayBeGiven =
    hasFile ||
    stacks.some(({ model }) => Object.values(model.parameters).some(({ noEcho }) => noEcho));
  const written = open + JSON.stringify(stacks.map(({ resources }) => resources));
  const accounts = worlds.flatMap((world) => Object.values(world.accounts));
  const saved = written + JSON.stringify(accounts.map(({ other, ssm }) => [other, ssm]));
  const isIn = (json: string, value: string): boolean =>
    json.includes(JSON.stringify(value).slice(1, -1));
  const generated = worlds.flatMap(listStoredPasswords).filter((one) => !isIn(written, one));
  for (const variable of variables) {
    const { name, value } = variable;
    const members = Object.values(parseObject(value) ?? {}).filter(
      (one) => typeof one === 'string',
    );
    const parts = [value, ...members].flatMap((one) => [one, ...one.split('\n')]);
    const given =
      mayBeGiven && !isIn(saved, value)
        ? [...parts.filter(isDistinctive), ...classifyVariable(name, value).secrets]
        : [];
    const secrets = [
      ...given.filter((one) => !isIn(saved, one)),
      ...generated.filter((one) => value.includes(one) || value.includes(encodeURIComponent(one))),
    ];
    for (const world of worlds) for (const one of given) getFoundSecrets(world).add(one);
    if (secrets.length > 0) noteVariable(worlds, variable, createSecretMasks(variable, secrets));
  }
}

/** Returns what a text has in place of its placeholders. */
function listFilledParts(written: string, actual: string): readonly string[] {
  const [first = '', ...literals] = written.split(PLACEHOLDER);
  if (literals.length === 0 || actual === written) return [];
  if (!actual.startsWith(first)) return [actual];
  let rest = actual.slice(first.length);
  return literals.flatMap((literal, index) => {
    const isLast = index === literals.length - 1;
    if (literal === '' && !isLast) return [];
    // A part can contain the text that follows it, so each possible end counts.
    const ends = isLast ? [rest.length - literal.length] : listPositions(rest, literal);
    const parts = ends.map((end) => rest.slice(0, end));
    rest = rest.slice((ends[0] ?? 0) + literal.length);
    return parts;
  });
}

function listPositions(text: string, part: string): readonly number[] {
  const positions: number[] = [];
  for (let at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1)) positions.push(at);
  return positions;
}
