// Stacks that are deployed together share a record, so each report also has the others' assumptions.

import { memoize } from '../../../../base/common/index.ts';
import { flattenResults, type StackReport } from '../../../../deploy/documents/result-document.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';

export interface ReportedStack {
  readonly stack: StackTarget;
  readonly report: StackReport;
}

/** An ordinary word or a number can be part of any sentence. */
const ORDINARY = /^([A-Z]?[a-z]*|[A-Z]+|[^A-Za-z]+)$/;
const GENERATED = /^(.+)-\w+-\w{12,13}$/;
const namesByResult = new WeakMap<object, ReadonlySet<string>>();

/**
 * Tests whether an assumption names something that only the replaced stacks had, and nothing that only
 * the kept ones have. In doubt, it stays.
 */
export function createObsolescenceTest(
  replaced: readonly ReportedStack[],
  kept: readonly ReportedStack[],
): (assumption: string) => boolean {
  const has = (stacks: readonly ReportedStack[], name: string): boolean =>
    stacks.some(
      (one) => getNames(one).has(name) || GENERATED.exec(name)?.[1] === one.stack.stackName,
    );
  return memoize((text: string) => {
    const names = text.split(/[,.:;)"]*(?:\s|$)[("]*/).filter((word) => !ORDINARY.test(word));
    return (
      names.some((name) => has(replaced, name) && !has(kept, name)) &&
      !names.some((name) => has(kept, name) && !has(replaced, name))
    );
  });
}

/** Collects the values, logical IDs and physical IDs of a stack, and their segments. */
function getNames({ stack, report }: ReportedStack): ReadonlySet<string> {
  const { result, nestedModels, compiled } = report;
  const known = namesByResult.get(result);
  if (known !== undefined) return known;
  const names = new Set<string>();
  const visit = (value: unknown): void => {
    if (typeof value === 'object') Object.values(value ?? {}).forEach(visit);
    else if (typeof value === 'string' && !names.has(value))
      for (const name of [value, ...value.split(/[/:]/)]) names.add(name);
  };
  for (const model of [compiled?.model, ...(nestedModels?.values() ?? [])])
    visit([
      model?.parameters,
      model?.imports,
      Object.values(model?.resources ?? {}).map((one) => one.properties),
    ]);
  for (const { stackName, resources } of flattenResults([report])) visit([stackName, resources]);
  visit(compiled?.inventions ?? stack.template.body);
  namesByResult.set(result, names);
  return names;
}
