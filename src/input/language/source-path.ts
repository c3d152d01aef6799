import {
  getAtPath,
  getOwnMember,
  isObject,
  type JsonValue,
  type Path,
} from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import { parseIntrinsic } from './intrinsics/functions.ts';
import type { StackModel } from './model.ts';

interface TemplateNode {
  readonly value: JsonValue | undefined;
  readonly path: Path;
}

/**
 * Maps a model path to a template path, accounting for selected Fn::If branches and list items
 * removed by AWS::NoValue. Explicit Fn::If steps are preserved.
 */
export function toSourcePath(
  { body }: Pick<Template, 'body'>,
  conditions: StackModel['conditions'],
  path: Path,
): Path {
  let at: TemplateNode = { value: body, path: [] };
  for (const step of path) {
    const chosen = step === 'Fn::If' ? at : followBranches(at, conditions);
    at = Array.isArray(chosen.value)
      ? findItem(chosen, Number(step), conditions)
      : { value: getOwnMember(chosen.value, String(step)), path: [...chosen.path, step] };
  }
  return followBranches(at, conditions).path;
}

/**
 * Returns a function that maps the template path of a function call to the model path of the value
 * that it produces or is a part of. An item that AWS::NoValue removes has the index `-`.
 */
export function createModelPathMapper(
  { body }: Pick<Template, 'body'>,
  conditions: StackModel['conditions'],
): (path: Path) => Path {
  const cache = new Map<readonly JsonValue[], Path>();
  const listPositions = (list: readonly JsonValue[]): Path => {
    let count = 0;
    const positions =
      cache.get(list) ??
      list.map((value) =>
        isNoValue(followBranches({ value, path: [] }, conditions).value) ? '-' : count++,
      );
    cache.set(list, positions);
    return positions;
  };
  return (path) => {
    const steps: (string | number)[] = [];
    let value: JsonValue | undefined = body;
    for (let index = 0; index < path.length; index += 1) {
      const step = path[index] ?? '';
      if (step === 'Fn::If') {
        index += 1;
        value = getAtPath(value, [step, path[index] ?? 0]);
        continue;
      }
      if (step === 'Ref' || String(step).startsWith('Fn::')) break;
      steps.push((Array.isArray(value) ? listPositions(value)[Number(step)] : undefined) ?? step);
      value = getAtPath(value, [step]);
    }
    return steps;
  };
}

function followBranches(at: TemplateNode, conditions: StackModel['conditions']): TemplateNode {
  const call = parseIntrinsic(at.value ?? null);
  if (call?.name !== 'Fn::If' || !Array.isArray(call.argument)) return at;
  const branch = conditions[String(call.argument[0])] === false ? 2 : 1;
  const path = [...at.path, call.name, branch];
  return followBranches({ value: call.argument[branch], path }, conditions);
}

function findItem(
  list: TemplateNode,
  index: number,
  conditions: StackModel['conditions'],
): TemplateNode {
  const items = Array.isArray(list.value) ? list.value : [];
  const included = items
    .map((value, position): TemplateNode => ({ value, path: [...list.path, position] }))
    .filter((item) => !isNoValue(followBranches(item, conditions).value));
  return included[index] ?? { value: undefined, path: [...list.path, index] };
}

function isNoValue(value: JsonValue | undefined): boolean {
  return isObject(value) && value['Ref'] === 'AWS::NoValue';
}
