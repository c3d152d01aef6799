import { posix } from 'node:path';
import { getMember, type Origin } from '../../base/common/index.ts';
import type { Template } from '../template/index.ts';
import type { NamedValues, ProjectChoice, ProjectStack } from './model.ts';
import { isExample } from './parameter-files.ts';
import {
  clearEmptyDefaults,
  MATCH_KINDS,
  type StackSettings,
  selectValues,
} from './parameter-values.ts';
import {
  findEnvironmentName,
  findEnvironmentWord,
  getStem,
  isSameName,
  keepBest,
  namesEnvironment,
  orderEnvironment,
} from './path-words.ts';
import { inferPlace } from './stack-places.ts';

export interface ChosenSettings {
  readonly fields: Omit<ProjectStack, 'name' | 'template'>;
  readonly values: NamedValues;
  readonly stackName?: string | undefined;
  readonly choice?: ProjectChoice;
  readonly settings?: StackSettings;
}

const MATCH_REASONS: { readonly [match in StackSettings['match']]: string } = {
  samconfig: 'the SAM configuration of the template',
  'git-sync': 'it names the template',
  name: 'its name and keys fit the template',
  place: 'its place and keys fit the template',
  keys: 'no other template nearby declares all its keys',
  taskcat: 'a taskcat test of the template',
  command: 'its deploy command sets them',
};
const NAMES_SHOWN_MAX = 5;

/** Chooses one of the ways to deploy a template, and says which and why. */
export function chooseSettings(
  template: Template,
  candidates: readonly StackSettings[],
  environment: string | undefined,
): ChosenSettings {
  if (candidates.length === 0) return { fields: {}, values: {} };
  // A template such as `service-dev.yml` is for one environment.
  const isStated =
    environment !== undefined &&
    listSpecificSettings(candidates, environment).some((one) => one.match !== 'place');
  const own = isStated ? undefined : findEnvironmentWord(getStem(template.file));
  const real = candidates.filter(
    ({ label, source, match, unread }) =>
      (match === 'taskcat' || !isExample(match === 'command' ? posix.basename(source) : label)) &&
      (!unread || unread.errorAt),
  );
  const { best, rule } = narrowSettings(real, own ?? environment);
  const [chosen] = keepBest(best, ({ match }) => -MATCH_KINDS.indexOf(match));
  const sources = new Set(candidates.map(({ source }) => source));
  const alternatives = [...sources].filter((source) => source !== chosen?.source);
  const describe = (reason: string): ProjectChoice => ({
    kind: 'parameters',
    subject: template.file,
    chosen: chosen?.source ?? null,
    ...(alternatives.length > 0 && { alternatives }),
    reason,
  });
  if (chosen === undefined) {
    const unusable = candidates.some(({ unread }) => unread)
      ? 'none can be read'
      : 'example files are not used';
    const reason = real.length === 0 ? unusable : `none is for ${own ?? environment}`;
    return { fields: {}, values: {}, choice: describe(reason) };
  }
  const { unread } = chosen;
  if (unread) {
    const reason = real.length > 1 ? rule : MATCH_REASONS[chosen.match];
    return { fields: { unread }, values: {}, choice: describe(reason), settings: chosen };
  }
  const { values, unfilled, undeclared } = selectValues(
    clearEmptyDefaults(chosen.entries, template.body),
    getMember(template.body, 'Parameters'),
  );
  const reasons = [
    real.length > 1 ? rule : MATCH_REASONS[chosen.match],
    ...(best.length > 1 ? ['the first that fits best'] : []),
    ...listNames('not filled in', unfilled),
    ...listNames('not declared', undeclared),
  ];
  const isWhole = unfilled.length + undeclared.length === 0;
  const given =
    isWhole && chosen.file !== undefined
      ? { parametersFile: chosen.file }
      : Object.keys(values).length > 0 && { parameters: values };
  const origins = Object.keys(values).map(
    (name): Origin => ({ kind: 'discovered', input: 'parameter', name, source: chosen.source }),
  );
  return {
    fields: {
      ...given,
      ...inferPlace(values, chosen.region),
      ...(origins.length > 0 && { origins }),
    },
    values,
    stackName: chosen.stackName,
    settings: chosen,
    ...((chosen.entries.size > 0 || chosen.match !== 'command' || alternatives.length > 0) && {
      choice: describe(reasons.join('; ')),
    }),
  };
}

/** Keeps the candidates for the environment, or else for the one that is preferred. */
export function narrowSettings<Settings extends StackSettings>(
  candidates: readonly Settings[],
  environment: string | undefined,
): { best: readonly Settings[]; rule: string } {
  if (environment !== undefined) {
    const best = listSpecificSettings(candidates, environment);
    if (best.length > 0) return { best, rule: `it is for ${environment}` };
  }
  const general = candidates.filter((item) => rank(item) < 0);
  if (environment !== undefined) return { best: general, rule: `none is for ${environment}` };
  const hint = '(select another with --environment)';
  const defaults = general.filter(({ match }) => match !== 'taskcat' && match !== 'keys');
  if (defaults.length > 0) {
    const best = keepBest(defaults, ({ label, match }) =>
      Number(match === 'command' || /\bdefault$/.test(label)),
    );
    return { best, rule: `it is the default ${hint}` };
  }
  const best = keepBest(candidates, (item) =>
    rank(item) < 0 ? Number.MIN_SAFE_INTEGER : -rank(item),
  );
  return {
    best,
    rule: `${general.length === candidates.length ? 'several fit' : 'closest to production'} ${hint}`,
  };
}

/** Prefers the sources with exactly that name. One for `prod` also serves `prod-eu`. */
export function listSpecificSettings<Settings extends StackSettings>(
  candidates: readonly Settings[],
  name: string,
): readonly Settings[] {
  const score = ({ environment, label }: Settings): number => {
    if (isSameName(environment, name)) return 3;
    const isPart = environment !== undefined && namesEnvironment(name, environment);
    const isRival = environment !== undefined && findEnvironmentName(name) === name;
    return Number(isPart) + Number(namesEnvironment(isRival ? environment : label, name));
  };
  return keepBest(
    candidates.filter((one) => score(one) > 0),
    score,
  );
}

function rank({ environment }: StackSettings): number {
  return environment === undefined ? -1 : orderEnvironment(environment);
}

function listNames(title: string, names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  const more = names.length - NAMES_SHOWN_MAX;
  return [
    `${title}: ${names.slice(0, NAMES_SHOWN_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`,
  ];
}
