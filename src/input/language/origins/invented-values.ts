// Tells invented values from real ones, for code that sees values without their paths.

import type { StackModel, StackOrigins } from '../model.ts';
import type { Scope } from '../scope.ts';
import { getModelValue, type StackModels, traceInput } from './trace.ts';

/** The values in one task definition or service that were invented. */
export interface InventedContainerValues {
  /** Whole values other than ports, and the placeholders that their text identifies. */
  readonly invented: readonly string[];
  readonly inventedPorts: readonly number[];
}

/**
 * Lists the placeholders that their text identifies. A number, an allowed value and text that the
 * template contains can have another source. They are validated like real values.
 */
export function listPlaceholderTexts(
  { template: { body }, inputs, parameters, sections }: Scope,
  origins: StackOrigins | undefined,
): readonly string[] {
  const supplied = inputs.invented ?? [];
  const read = new Set(
    origins?.reads.flatMap(({ input, isCondition }) => (isCondition ? [] : input)),
  );
  const all = Object.entries(origins?.inputs ?? {}).filter(([, { kind }]) => kind === 'invented');
  if (all.length === 0 && supplied.length === 0) return [];
  const isInvented = (name: string, value: string | readonly string[]) =>
    origins?.inputs[`parameter ${name}`]?.kind === 'invented' ||
    [String(value), ...String(value).split(',')].some((text) => supplied.includes(text));
  const [passed, real] = [true, false].map((wanted) =>
    [...parameters]
      .filter(([name, { value }]) => isInvented(name, value) === wanted)
      .flatMap(([, { value }]) => [String(value), ...String(value).split(',')]),
  );
  const written = JSON.stringify([body['Resources'], body['Mappings'], real]);
  const isDistinct = (text: string) => Number.isNaN(Number(text)) && !written.includes(text);
  const generated = all
    .filter(([key]) => read.has(key))
    .filter(([, { name }]) => sections.parameters.get(name)?.allowedValues === undefined)
    .flatMap(([, { value = '' }]) => [value, ...value.split(',')]);
  // The other supplied texts, such as the CDK's dummy values, are in the template by design.
  const kept = supplied.filter((text) => !passed?.includes(text) || isDistinct(text));
  return [...new Set([...kept, ...generated.filter(isDistinct)])].filter(Boolean);
}

/** Lists all invented values of a stack, whether or not their text identifies them. */
export function listInventedValues({
  invented = [],
  origins,
}: Pick<StackModel, 'invented' | 'origins'>): readonly string[] {
  const generated = Object.values(origins?.inputs ?? {}).flatMap(({ kind, value }) =>
    kind === 'invented' && value !== undefined ? value : [],
  );
  return [...new Set([...invented, ...generated])].filter(Boolean);
}

/**
 * Finds the invented values that decide how the containers of a resource behave.
 *
 * @param logicalId - A service, whose task definition and target groups count too, or a task definition
 */
export function findInventedContainerValues(
  models: StackModels,
  stackName: string,
  logicalId: string,
): InventedContainerValues {
  const model = models.get(stackName);
  const invented = [...(model?.invented ?? [])];
  const inventedPorts: number[] = [];
  if (model?.origins === undefined) return { invented, inventedPorts };
  const used = (model.resources[logicalId]?.dependsOn ?? []).filter((id) =>
    /::(TaskDefinition|TargetGroup)$/.test(model.resources[id]?.type ?? ''),
  );
  for (const { input, path, isCondition } of model.origins.reads) {
    if (isCondition || ![logicalId, ...used].includes(String(path[1]))) continue;
    const value = getModelValue(model, path);
    if (typeof value !== 'string') continue;
    const inputs = traceInput(models, stackName, input);
    if (!inputs.some((one) => one.origin?.kind === 'invented' && !one.isCondition)) continue;
    if (String(path.at(-1)).endsWith('Port')) inventedPorts.push(Number(value));
    else if (path.at(-1) !== 'Image') invented.push(value);
  }
  return { invented, inventedPorts };
}
