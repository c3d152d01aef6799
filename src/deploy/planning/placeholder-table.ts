// Finds one placeholder for each unknown that several stacks or revisions read.

import {
  findFormerNames,
  getValueFormat,
  type PlaceholderTable,
  readPlaceholderTable,
  type StackModel,
  type UnknownValue,
} from '../../input/language/index.ts';
import { parseTemplate } from '../../input/template/index.ts';
import type { StackTarget } from '../targets/targets.ts';
import { getDeclarations } from '../workspace/stored-parameters.ts';

interface StackUnknowns {
  readonly target: StackTarget;
  readonly unknowns: readonly UnknownValue[];
}

/** Whether the stacks have different placeholders for one outside name. */
export function hasDifferentValues(models: readonly StackModel[]): boolean {
  const entries = models.flatMap((model) => Object.entries(readPlaceholderTable(model)));
  const shared = entries.filter(([key, value]) => isShared({ key, value }));
  const last = new Map(shared);
  return shared.some(([key, value]) => last.get(key) !== value);
}

/** Two stacks can use one parameter name for values that must differ, such as priorities. */
function isShared({ key, value }: Pick<UnknownValue, 'key' | 'value'>): boolean {
  return key.startsWith('parameter ')
    ? getValueFormat(value) === ''
    : !key.startsWith('attribute ');
}

/** Returns the targets in their order. One whose placeholders already agree is the same object. */
export function sharePlaceholders(stacks: readonly StackUnknowns[]): readonly StackTarget[] {
  const all = stacks.flatMap(({ target, unknowns }) => unknowns.map((one) => ({ ...one, target })));
  const separate = new Set(all.flatMap((one) => (isShared(one) ? [] : one.key)));
  const groups = new Map<string, typeof all>();
  for (const one of all) {
    const { place, stackName } = one.target;
    const id = [place.accountId, place.region, separate.has(one.key) && stackName, one.key].join(
      ' ',
    );
    groups.set(id, [...(groups.get(id) ?? []), one]);
  }
  const tables = new Map<StackTarget, PlaceholderTable>();
  for (const readers of groups.values()) {
    const common = findCommonValue(readers);
    for (const { target, key, value } of readers)
      if (common !== undefined && common !== value)
        tables.set(target, { ...tables.get(target), [key]: common });
  }
  return stacks.map(({ target }) => {
    if (!tables.has(target)) return target;
    const { substitutions } = target.files;
    const values = { ...substitutions?.values, ...tables.get(target) };
    return { ...target, files: { ...target.files, substitutions: { ...substitutions, values } } };
  });
}

function findCommonValue(readers: readonly UnknownValue[]): string | undefined {
  const values = [...new Set(readers.map(({ value }) => value))];
  const suitsAll = (value: string): boolean => readers.every(({ accepts }) => accepts(value));
  return (
    values.find(suitsAll) ??
    values.map((value) => readers.reduce((text, { fit }) => fit(text), value)).find(suitsAll)
  );
}

/** Names the placeholders that an update could not keep. The resources that read them change too. */
export function describeChangedValues(before: StackModel, after: StackModel): readonly string[] {
  const [old, next] = [readPlaceholderTable(before), readPlaceholderTable(after)];
  return Object.entries(next).flatMap(([key, value]) => {
    // A table omits an attribute that has its usual text.
    const [, logicalId = '', attribute = ''] = /^attribute ([^.]+)\.(.+)$/.exec(key) ?? [];
    const wasRead =
      Object.hasOwn(old, key) ||
      (Object.hasOwn(before.resources, logicalId) &&
        JSON.stringify(before.resources).includes(attribute));
    return wasRead && old[key] !== value
      ? `The ${key.replace(/^ssm/, 'SSM parameter')} gets a new placeholder, because the template does not accept the previous one`
      : [];
  });
}

/** Returns the former name of each renamed parameter, unless the deploy command also gives it another variable. */
export function listRenames(
  { parameters, body }: StackModel,
  target: StackTarget,
): { readonly [name: string]: string } {
  const { template, parameterVariables = {}, deployedAs } = target;
  const declared = getDeclarations(target);
  if (!body || Object.keys(parameters).every((name) => Object.hasOwn(declared, name))) return {};
  const toLetters = (text = ''): string => text.toLowerCase().replace(/[^a-z\d]/g, '');
  const renames = findFormerNames(parseTemplate(body.original, template.file), template);
  const kept = Object.entries(renames).filter(([name, former]) => {
    const [before, after] = [deployedAs?.parameterVariables?.[former], parameterVariables[name]];
    // The variable can be named after the parameter.
    return (
      !before ||
      !after ||
      before === after ||
      toLetters(before).replace(toLetters(former), toLetters(name)) === toLetters(after)
    );
  });
  return Object.fromEntries(kept);
}

/** Gives each renamed parameter the placeholder of its former name. */
export function renamePlaceholders(
  table: PlaceholderTable,
  formerNames: { readonly [name: string]: string },
): PlaceholderTable {
  const renamed = Object.entries(formerNames).flatMap(([name, former]) => {
    const value = table[`parameter ${former}`];
    return value === undefined ? [] : [[`parameter ${name}`, value]];
  });
  return { ...table, ...Object.fromEntries(renamed) };
}
