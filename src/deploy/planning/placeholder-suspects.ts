import type { LogicalId } from '../../base/common/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import {
  type PlaceholderChoice,
  type StackModel,
  type TracedInput,
  traceValue,
} from '../../input/language/index.ts';
import { traceFinding } from '../origins/trace-finding.ts';

/**
 * How close a choice is to an error: in a `value` that the error rests on or quotes, in a
 * `condition` that selects such a value, or in a `neighbor` of the failed resource.
 */
export type Proximity = 'value' | 'condition' | 'neighbor';

/** Shorter values, such as `80`, occur in messages by chance. */
const QUOTED_LENGTH_MIN = 4;

/**
 * Returns a function that says whether a choice can have caused an error. A trial with another value
 * decides, so a wrong suspicion costs only time.
 *
 * @param error - Its `stackName` is the key of its stack in `models`
 */
export function createProximityTest(
  error: Finding,
  models: ReadonlyMap<string, StackModel>,
): (choice: PlaceholderChoice, isOwnStack: boolean) => Proximity | undefined {
  const { stackName, logicalId, where, title, evidence } = error;
  const model = models.get(stackName);
  const read = traceFinding(error, models);
  const neighbors = listNeighbors([logicalId, where?.path[1]], model);
  const near = [
    ...neighbors.flatMap((id) => traceValue(models, stackName, ['Resources', id])),
    ...traceValue(models, stackName, ['Absent']),
  ];
  const text = [title, ...evidence.map((item) => item.text)].join('\n');
  return ({ input, value, isWritten }, isOwnStack) => {
    const isChoice = (traced: TracedInput): boolean => traced.input === input;
    const direct = read.find(isChoice);
    const isQuoted = isOwnStack && value.length >= QUOTED_LENGTH_MIN && text.includes(value);
    if (isQuoted || (direct && !direct.isCondition)) return 'value';
    if (isWritten) return undefined;
    if (direct) return 'condition';
    // Without a resource, any condition can have caused the error.
    return (isOwnStack && neighbors.length === 0) || near.some(isChoice) ? 'neighbor' : undefined;
  };
}

/** The resources, those that use them, and the dependencies of both. */
function listNeighbors(ids: readonly unknown[], model: StackModel | undefined): readonly string[] {
  const all = Object.values(model?.resources ?? {});
  const users = all.filter(({ logicalId, dependsOn }) =>
    [logicalId, ...dependsOn].some((id) => ids.includes(id)),
  );
  const found = new Set<LogicalId>(users.map(({ logicalId }) => logicalId));
  for (const id of found) for (const next of model?.resources[id]?.dependsOn ?? []) found.add(next);
  return [...found];
}

/** Nobody has to supply these, so an empty default means "not set" and is what gets deployed. */
const OPTIONAL_PROPERTIES: readonly unknown[] = ['WorkingDirectory', 'StartCommand'];

/** Whether a service rejected an optional property, which a generated value would only hide. */
export function isRejectedOption({ where }: Finding): boolean {
  return OPTIONAL_PROPERTIES.includes(where?.path.at(-1));
}
