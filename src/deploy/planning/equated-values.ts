// An unknown value that takes the place of another value is not known to differ from it.

import {
  isGuess,
  isObject,
  isSecretName,
  type JsonValue,
  type Origin,
  type Path,
} from '../../base/common/index.ts';
import { type StackModel, traceValue } from '../../input/language/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { getRegistry } from '../workspace/transaction.ts';
import type { Survey } from './placeholder-survey.ts';

/** An unknown, and the value with which it leaves a property as it is. */
export interface Equation {
  /** The root stack. */
  readonly stackName: string;
  readonly unknown: Origin;
  readonly value: string;
  /** The unknown that the other version has there, if any. */
  readonly other: Origin | undefined;
  /** The version that has `unknown` in that place. */
  readonly version: 'base' | 'head';
}

interface Difference {
  readonly path: Path;
  readonly texts: readonly [base: string, head: string];
}

/**
 * Lists the equations that avoid a replacement or the change of an export. Two unknowns that both
 * versions have are taken to differ, because the change chooses one over the other.
 */
export function listEquations(base: Survey, head: Survey): readonly Equation[] {
  const equations = new Map<string, Equation>();
  for (const [stackName, model] of head.models) {
    for (const { path, texts } of listChangedValues(base.models.get(stackName), model)) {
      const [old, next] = [base, head].map(({ models, unknowns }) =>
        traceValue(models, stackName, path).flatMap(({ origin, isCondition }) =>
          origin &&
          isGuess(origin) &&
          !isCondition &&
          unknowns.some(({ key }) => key === toKey(origin))
            ? origin
            : [],
        ),
      ) as [Origin[], Origin[]];
      const sides = [
        { version: 'head', own: next, others: old, survey: head, rival: base, texts },
        {
          version: 'base',
          own: old,
          others: next,
          survey: base,
          rival: head,
          texts: texts.toReversed(),
        },
      ] as const;
      const found = sides.flatMap(
        ({ version, own, others, survey, rival, texts: [wanted = '', text = ''] }) => {
          const omitShared = (all: Origin[], rest: Origin[]) =>
            all.filter((one) => !rest.some((another) => toKey(another) === toKey(one)));
          const [other] = omitShared(others, own);
          return omitShared(own, others).flatMap((unknown): Equation | [] => {
            const key = toKey(unknown);
            const isChosen = other !== undefined && rival.unknowns.some((one) => one.key === key);
            const value = solve(text, wanted, unknown.value ?? '');
            const { fit } = survey.unknowns.find((one) => one.key === key) ?? {};
            return isChosen || isSecretName(unknown.name) || !value || fit?.(value) !== value
              ? []
              : { stackName: head.target.stackName, unknown, value, other, version };
          });
        },
      );
      const [first] = found;
      if (first && !equations.has(toKey(first.unknown))) equations.set(toKey(first.unknown), first);
    }
  }
  return [...equations.values()];
}

/** Returns the same object for a stack without an equation. */
export function applyEquations(target: StackTarget, equations: readonly Equation[]): StackTarget {
  const own = equations.filter(({ stackName }) => stackName === target.stackName);
  if (own.length === 0) return target;
  const equated = Object.fromEntries(own.map(({ unknown, value }) => [toKey(unknown), value]));
  const substitutions = { ...target.files.substitutions, equated };
  return { ...target, files: { ...target.files, substitutions } };
}

function toKey({ input, name }: Origin): string {
  return `${input} ${name}`;
}

/** Returns what a placeholder, or one item of it, must be for `text` to become `wanted`. */
function solve(text: string, wanted: string, placeholder: string): string | undefined {
  const part = [placeholder, ...placeholder.split(',')].find((one) => one && text.includes(one));
  if (part === undefined) return undefined;
  const [prefix, suffix] = [
    text.slice(0, text.indexOf(part)),
    text.slice(text.indexOf(part) + part.length),
  ];
  if (!wanted.startsWith(prefix) || !wanted.endsWith(suffix)) return undefined;
  const middle = wanted.slice(prefix.length, wanted.length - suffix.length);
  return middle && placeholder.replace(part, () => middle);
}

/** A new revision of a task definition costs nothing, and its values can be secret. */
function listChangedValues(
  before: StackModel | undefined,
  after: StackModel,
): readonly Difference[] {
  const properties = Object.values(after.resources).flatMap(({ logicalId, type, properties }) => {
    const old = before?.resources[logicalId];
    const facts = getRegistry().facts(type);
    if (old?.type !== type || facts === undefined || type === 'AWS::ECS::TaskDefinition') return [];
    const fixed = [...facts.createOnly, ...facts.conditionalCreateOnly].map(
      (pointer) => pointer.replace(/^\/(properties\/)?/, '').split('/')[0],
    );
    return listDifferences(old.properties, properties, [
      'Resources',
      logicalId,
      'Properties',
    ]).filter(({ path }) => fixed.includes(String(path[3])));
  });
  const exports = Object.entries(after.outputs).flatMap(([name, { value, exportName }]) =>
    exportName
      ? listDifferences(before?.outputs[name]?.value, value, ['Outputs', name, 'Value'])
      : [],
  );
  return [...properties, ...exports];
}

function listDifferences(
  old: JsonValue | undefined,
  next: JsonValue | undefined,
  path: Path,
): readonly Difference[] {
  const [before, after] = [old, next].map(toText);
  if (before !== undefined && after !== undefined)
    return before === after ? [] : [{ path, texts: [before, after] }];
  if (Array.isArray(old) && Array.isArray(next))
    return next.flatMap((item, index) => listDifferences(old[index], item, [...path, index]));
  if (!isObject(old) || !isObject(next)) return [];
  return Object.keys(next).flatMap((key) => listDifferences(old[key], next[key], [...path, key]));
}

/** A list of texts is compared as a whole, because one parameter can supply it. */
function toText(value: JsonValue | undefined): string | undefined {
  const items = [value].flat();
  return items.every((one) => one !== undefined && typeof one !== 'object')
    ? items.join(',')
    : undefined;
}
