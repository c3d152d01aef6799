import { isObject, type JsonValue } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { parseIntrinsic } from '../intrinsics/functions.ts';
import { parseSub, parseSubArgument } from '../intrinsics/sub-parser.ts';
import { descend, type LinkedPath } from '../linked-path.ts';
import type { ParameterUses } from '../parameters/references.ts';

/** Scans an untransformed template, without validating it, to guide placeholder generation. */
export function findParameterUses(
  { body }: Template,
  names: ReadonlyMap<string, unknown>,
): ParameterUses {
  const uses = new Map<string, LinkedPath[]>();
  const recordUse = (name: string, at: LinkedPath) => {
    if (!names.has(name)) return;
    const paths = uses.get(name);
    if (paths === undefined) uses.set(name, [at]);
    else paths.push(at);
  };
  const visit = (value: JsonValue, at: LinkedPath): void => {
    if (Array.isArray(value)) {
      value.forEach((item, index) => {
        visit(item, descend(at, index));
      });
      return;
    }
    if (!isObject(value)) return;
    for (const name of getReferencedNames(value))
      recordUse(name, descend(at, Object.keys(value)[0] ?? ''));
    for (const [key, member] of Object.entries(value)) visit(member, descend(at, key));
  };
  visit(body, undefined);
  return uses;
}

/** Excludes references in nested functions. */
export function getReferencedNames(value: JsonValue): readonly string[] {
  const call = parseIntrinsic(value);
  if (call?.name === 'Ref') return typeof call.argument === 'string' ? [call.argument] : [];
  const text = call?.name === 'Fn::Sub' ? parseSubArgument(call.argument)?.text : undefined;
  if (text === undefined) return [];
  return parseSub(text).pieces.flatMap((piece) => (piece.type === 'variable' ? piece.name : []));
}
