// A CDK app writes its inputs into the templates as literals, so evaluation cannot record their reads.

import { indexOrigins, type Path, type StandIn, toInputKey } from '../../base/common/index.ts';
import type { StackModels } from '../../input/language/index.ts';

type Model = NonNullable<ReturnType<StackModels['get']>>;

/** Lists the values that contain a distinct stand-in, or that equal another. */
export function locateStandIn(standIn: StandIn, node: unknown, path: Path = []): readonly Path[] {
  const { text, isDistinct } = standIn;
  if (!text) return [];
  if (typeof node !== 'object' || node === null)
    return (isDistinct ? String(node).includes(text) : String(node) === text) ? [path] : [];
  return Object.entries(node).flatMap(([key, item]) =>
    locateStandIn(standIn, item, [...path, key]),
  );
}

/** Returns a function that records the stand-ins as inputs of the properties and outputs that have them. */
export function createStandInRecorder(
  standIns: readonly StandIn[],
): (models: StackModels) => StackModels {
  if (standIns.length === 0) return (models) => models;
  const known = new Map<Model, Model>();
  const record = (model: Model): Model => {
    const recorded = known.get(model) ?? addReads(model, standIns);
    known.set(model, recorded);
    return recorded;
  };
  return (models) => new Map([...models].map(([name, model]) => [name, record(model)]));
}

function addReads(model: Model, standIns: readonly StandIn[]): Model {
  const { resources, outputs = {}, origins } = model;
  const reads = standIns.flatMap((standIn) =>
    [
      ...Object.entries(resources).flatMap(([id, { properties }]) =>
        locateStandIn(standIn, properties, ['Resources', id, 'Properties']),
      ),
      ...Object.entries(outputs).flatMap(([name, { value }]) =>
        locateStandIn(standIn, value, ['Outputs', name, 'Value']),
      ),
    ].map((path) => ({ input: toInputKey(standIn.origin), path })),
  );
  const inputs = { ...origins?.inputs, ...indexOrigins(standIns.map(({ origin }) => origin)) };
  return {
    ...model,
    origins: { ...origins, inputs, reads: [...(origins?.reads ?? []), ...reads] },
  };
}
