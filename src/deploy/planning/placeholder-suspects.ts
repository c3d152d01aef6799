import { isGuess, type LogicalId } from '../../base/common/index.ts';
import {
  type Finding,
  hasTrait,
  joinQuotedValues,
  omitSuffixes,
} from '../../base/findings/index.ts';
import {
  type PlaceholderChoice,
  type StackModel,
  type TracedInput,
  traceValue,
} from '../../input/language/index.ts';
import { isRetainedConflict, toDependenceKey, traceFinding } from '../origins/trace-finding.ts';
import { findRootName, type Survey } from './placeholder-survey.ts';

/**
 * How close a choice is to an error: in a `value` that the error rests on or quotes, in a
 * `condition` that selects such a value, or in a `neighbor` of the failed resource.
 */
type Proximity = 'value' | 'condition' | 'neighbor';

/** Shorter values, such as `80`, occur in messages by chance. */
const QUOTED_LENGTH_MIN = 4;

const PROXIMITIES: readonly Proximity[] = ['value', 'condition', 'neighbor'];

/** A choice that can have caused an error. */
export interface Suspect {
  readonly choice: PlaceholderChoice;
  readonly error: Finding;
  readonly proximity: Proximity;
  /** The keys of the dependences that are disproved if the error occurs with each value. */
  readonly decides: readonly string[];
  /** The stack that has the choice, and its index. */
  readonly survey: Survey;
  readonly position: number;
}

/** Lists the closest first. A trial with another value decides, so a wrong suspicion costs only time. */
export function listSuspects(
  errors: readonly Finding[],
  surveys: readonly Survey[],
): readonly Suspect[] {
  // Another name would only avoid the retained or replaced resource, which the real name will not.
  const all = errors
    .filter(
      (error) =>
        !isRetainedConflict(error) &&
        error.cause?.detail?.outgoing === undefined &&
        !isRejectedOption(error),
    )
    .flatMap((error) => findSuspects(error, surveys));
  return PROXIMITIES.flatMap((level) => all.filter(({ proximity }) => proximity === level));
}

function findSuspects(error: Finding, surveys: readonly Survey[]): readonly Suspect[] {
  const { logicalId, where } = error;
  const targets = surveys.map(({ target }) => target);
  const root = findRootName(error.stackName, targets);
  const models = new Map(surveys.flatMap((survey) => [...survey.listChoices().models]));
  const stackName = findSurveyedName(
    error,
    surveys.find(({ target }) => target.stackName === root),
  );
  const read = traceFinding({ ...error, stackName }, models);
  const hasOneGuess = read.filter(({ origin }) => isGuess(origin)).length === 1;
  const neighbors = listNeighbors([logicalId, where?.path[1]], models.get(stackName));
  const relevant = hasTrait(error.code, 'before-start') ? omitInertReads(models) : models;
  const near = [
    ...neighbors.flatMap((id) => traceValue(relevant, stackName, ['Resources', id])),
    ...traceValue(models, stackName, ['Absent']),
  ];
  const text = joinQuotedValues(error);
  return surveys.flatMap((survey, position) =>
    survey.listChoices().choices.flatMap((choice): Suspect | [] => {
      const { input, value, isWritten, isClosed } = choice;
      const isOwn = survey.target.stackName === root;
      const isChoice = (one: TracedInput): boolean =>
        one.input === input && findRootName(one.stackName, targets) === survey.target.stackName;
      const direct = read.filter(isChoice);
      const keys = direct.map((one) => toDependenceKey(error, one));
      const suspect = { choice, error, survey, position };
      const isQuoted = isOwn && value.length >= QUOTED_LENGTH_MIN && text.includes(value);
      // Two values may have to change together.
      if (isQuoted || direct.some(({ isCondition }) => !isCondition))
        return { ...suspect, proximity: 'value', decides: isClosed && hasOneGuess ? keys : [] };
      if (isWritten) return [];
      if (direct.length > 0) return { ...suspect, proximity: 'condition', decides: keys };
      // Without a resource, any condition can have caused the error.
      const isNear = (isOwn && neighbors.length === 0) || near.some(isChoice);
      return isNear ? { ...suspect, proximity: 'neighbor', decides: [] } : [];
    }),
  );
}
const INERT_PROPERTY =
  /^Properties\/(DesiredCount|ContainerDefinitions\/[^/]+\/(Environment|Command))(\/|$)/;

function omitInertReads(models: ReadonlyMap<string, StackModel>): ReadonlyMap<string, StackModel> {
  return new Map(
    [...models].map(([name, model]) => {
      const { inputs = {}, reads: all = [] } = model.origins ?? {};
      const reads = all.filter(({ path }) => !INERT_PROPERTY.test(path.slice(2).join('/')));
      return [name, { ...model, origins: { inputs, reads } }];
    }),
  );
}

/** A nested stack has a provisional name until it is deployed. */
function findSurveyedName({ stackName, restsOn }: Finding, root: Survey | undefined): string {
  if (root === undefined || root.models.has(stackName) || restsOn !== undefined) return stackName;
  const names = [...root.models.keys()];
  return (
    names.findLast((name) => omitSuffixes(name) === omitSuffixes(stackName)) ??
    names.findLast((name) => stackName.startsWith(`${name}-`)) ??
    stackName
  );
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
function isRejectedOption({ where }: Finding): boolean {
  return OPTIONAL_PROPERTIES.includes(where?.path.at(-1));
}
