import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isTrue } from '../../../analysis/evidence/index.ts';
import {
  getAtPath,
  getMember,
  isError,
  isObject,
  type JsonObject,
  type JsonValue,
  MASK,
  toStringMap,
  UserError,
} from '../../../base/common/index.ts';
import { relative, resolve } from '../../../base/host/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { SAVED_HEADER, type Scenario, serializeScenario } from '../../../input/scenario/index.ts';
import { omitSecrets, parseTemplate } from '../../../input/template/index.ts';

/** Omits NoEcho values, and makes artifact paths relative to the new file. */
export async function saveScenario(
  file: string,
  scenario: Scenario,
  stacks: readonly StackTarget[],
): Promise<void> {
  // AWS reveals the value of a parameter that only the new template declares as NoEcho.
  const omitNoEcho = (stack: JsonValue, name: string): JsonValue => {
    const own = stacks.filter(({ stackName }) => stackName === name);
    const values = getMember(stack, 'parameters');
    return isObject(stack) && isObject(values)
      ? { ...stack, parameters: omitNoEchoValues(values, own) }
      : stack;
  };
  const { world } = scenario;
  const deployed = world['stacks'];
  const paths = Object.entries(toStringMap(world['artifacts'])).map(([url, path]) => [
    url,
    relative(dirname(file), path),
  ]);
  const text = await serializeScenario({
    ...scenario,
    parameters: omitNoEchoValues(scenario.parameters, stacks),
    world: {
      ...world,
      ...(isObject(deployed) && {
        stacks: mapMembers(mapMembers(deployed, omitNoEcho), maskStack),
      }),
      ...(paths.length > 0 && { artifacts: Object.fromEntries(paths) }),
    },
  });
  try {
    writeFileSync(resolve(file), `${SAVED_HEADER} --from-aws. Use it with --scenario.\n${text}`);
  } catch (error) {
    if (!isError(error)) throw error;
    throw new UserError('InvalidOption', `--save-scenario: ${error.message}`, {
      hint: 'Specify a file that you can write to.',
    });
  }
}

function omitNoEchoValues<Value>(
  values: { readonly [name: string]: Value },
  stacks: readonly StackTarget[],
): { [name: string]: Value } {
  const isNoEcho = (name: string) =>
    stacks.some(({ template }) => isTrue(getAtPath(template.body, ['Parameters', name, 'NoEcho'])));
  return Object.fromEntries(Object.entries(values).filter(([name]) => !isNoEcho(name)));
}

function mapMembers(
  object: JsonObject,
  convert: (value: JsonValue, key: string) => JsonValue,
): JsonObject {
  return Object.fromEntries(
    Object.entries(object).map(([key, value]) => [key, convert(value, key)]),
  );
}

function maskStack(stack: JsonValue): JsonValue {
  if (!isObject(stack)) return stack;
  const { template = '', nested } = stack;
  return {
    ...stack,
    template: maskTemplate(template),
    ...(isObject(nested) && { nested: mapMembers(nested, maskTemplate) }),
  };
}

/** GetTemplate returns the declared values of NoEcho parameters. A masked default keeps one optional. */
function maskTemplate(text: JsonValue): JsonValue {
  const { body } = parseTemplate(String(text), 'deployed-template');
  const safe = omitSecrets(body);
  if (safe === body) return text;
  const declarations = Object.entries(safe['Parameters'] as JsonObject).map(
    ([name, declaration]) => {
      const hasDefault = getAtPath(body, ['Parameters', name, 'Default']) !== undefined;
      if (!hasDefault || getMember(declaration, 'Default') !== undefined)
        return [name, declaration];
      // The mask would not meet the type and the constraints.
      const isList = /List/.test(String(getMember(declaration, 'Type')));
      return [
        name,
        { Type: isList ? 'CommaDelimitedList' : 'String', NoEcho: true, Default: MASK },
      ];
    },
  );
  return JSON.stringify({ ...safe, Parameters: Object.fromEntries(declarations) }, null, 1);
}
