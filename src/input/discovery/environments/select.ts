// Gives a project the stacks and the selecting values of one environment.

import { getAtPath, type Origin } from '../../../base/common/index.ts';
import { listSpecificSettings } from '../choose-settings.ts';
import type { ChosenStack } from '../deploy/choose-stacks.ts';
import { findEnvironmentName, isSameName, listSpellings, namesEnvironment } from '../path-words.ts';
import type { RootTemplate } from '../root-templates.ts';
import { markBorrowers } from './borrowed.ts';
import { listSources } from './list-deployments.ts';
import {
  DEFAULT_ENVIRONMENT,
  findValue,
  listSelectors,
  nameValue,
  type Selector,
} from './selectors.ts';
import type { NamedSurvey } from './survey.ts';

type Stack = RootTemplate & ChosenStack;

interface Selection {
  readonly environment: string;
  /** All environments of the project. */
  readonly names: readonly string[];
  /** Whether the user named it. Otherwise, only parameters without any value are set. */
  readonly isNamed: boolean;
  readonly survey: NamedSurvey;
}

/** Omits the templates of other environments. One whose path names none can still be a dependency. */
export function omitOtherEnvironments(
  survey: NamedSurvey,
  environment: string | undefined,
): readonly RootTemplate[] {
  const { roots } = survey;
  if (environment === undefined) return roots;
  const specific = roots.filter(
    ({ path, environment: own }) =>
      (own && (namesEnvironment(path, environment) || namesEnvironment(environment, own))) ||
      listSpecificSettings(listSources(survey, path), environment).some(
        ({ match }) => !own || (match !== 'place' && match !== 'keys'),
      ),
  );
  const isStated = specific.some(({ isChecked }) => isChecked);
  const kept = roots.flatMap((root) => {
    if (specific.includes(root)) return root;
    if (root.environment !== undefined) return [];
    const sources = listSources(survey, root.path);
    const selectors = listSelectors(root.template);
    const isOther =
      (isStated && sources.length > 0 && sources.every((one) => one.environment)) ||
      (environment !== DEFAULT_ENVIRONMENT &&
        selectors.length > 0 &&
        selectors.every(
          ({ isClosed, values }) => isClosed && findValue(values, environment) === undefined,
        ));
    return isOther ? { ...root, isChecked: false } : root;
  });
  return kept.some(({ isChecked }) => isChecked) ? kept : roots;
}

/** Whether the project has a template only for other environments. */
export function isForOtherEnvironments(
  survey: NamedSurvey,
  path: string,
  environment: string,
): boolean {
  const sources = listSources(survey, path);
  if (listSpecificSettings(sources, environment).length > 0) return false;
  const own = findEnvironmentName(path);
  return own === undefined
    ? sources.length > 0 && sources.every((one) => one.environment)
    : environment !== DEFAULT_ENVIRONMENT &&
        !namesEnvironment(environment, own) &&
        !namesEnvironment(path, environment);
}

/** Returns the project's spelling of a name, or undefined if the name selects nothing. */
export function resolveEnvironment(
  name: string,
  names: readonly string[],
  survey: NamedSurvey,
): string | undefined {
  const listed =
    names.find((one) => isSameName(one, name)) ?? names.find((one) => namesEnvironment(one, name));
  if (listed !== undefined) return listed;
  const checked = survey.roots.filter(({ isChecked }) => isChecked);
  const isUsual = findEnvironmentName(name) === name.toLowerCase();
  const isSelected = ({ path, template, environment }: RootTemplate): boolean => {
    const sources = listSources(survey, path);
    const fitting = listSpecificSettings(sources, name).filter(({ label }) =>
      namesEnvironment(label, name),
    );
    if (fitting.length > 0)
      return isUsual || fitting.length < sources.length || findEnvironmentName(name) !== undefined;
    if (findEnvironmentName(name) !== undefined && namesEnvironment(path, name)) return true;
    const isGeneral =
      !environment && (sources.length === 0 || sources.some((one) => !one.environment));
    return (
      isUsual &&
      isGeneral &&
      listSelectors(template).some(({ isClosed, values, accepts }) =>
        isClosed ? findValue(values, name) !== undefined : accepts(name),
      )
    );
  };
  return checked.some(isSelected) ? name : undefined;
}

/** Returns the environment of the stacks that were chosen without a name, if they agree on one. */
export function findDefaultEnvironment(
  stacks: readonly Stack[],
  names: readonly string[],
  survey: NamedSurvey,
): string | undefined {
  const find = (name: string | undefined) => names.find((one) => isSameName(one, name));
  const stated = stacks.flatMap(({ path, environment, settings, template, values }) => {
    const rivals = listSources(survey, path).flatMap((one) => one.environment ?? []);
    const [selected] = listSelectors(template).flatMap(
      ({ name, defaultValue }) => find(nameValue(values[name] ?? defaultValue)) ?? [],
    );
    const isGeneral = rivals.some((name) => selected === undefined || isSameName(name, selected));
    return (
      find(settings?.environment) ??
      find(environment) ??
      (isGeneral ? DEFAULT_ENVIRONMENT : (selected ?? []))
    );
  });
  if (stated.length > 0)
    return find(stated.find((one) => stated.every((other) => namesEnvironment(one, other))));
  const closed = stacks
    .flatMap(({ template }) => listSelectors(template))
    .filter(({ isClosed }) => isClosed);
  return closed[0]?.values
    .flatMap((value) => find(nameValue(value)) ?? [])
    .find((name) => closed.every(({ values }) => findValue(values, name) !== undefined));
}

/** Sets the parameter that selects the environment in each stack that has one. */
export function setSelectors<One extends Stack>(
  stacks: readonly One[],
  selection: Selection,
): readonly One[] {
  // The default of another environment must not be checked under this name.
  const isNamed =
    selection.isNamed || stacks.some((stack) => stack.isChecked && hasOtherDefault(stack));
  const selected = stacks.map((stack): One => {
    const values = Object.fromEntries(
      listSelectors(stack.template).flatMap((selector) => {
        const value = chooseValue(selector, stack, stacks, { ...selection, isNamed });
        return value === undefined || value === stack.values[selector.name]
          ? []
          : [[selector.name, value] as const];
      }),
    );
    const names = Object.keys(values);
    if (names.length === 0) return stack;
    const { fields, deployment } = stack;
    const isOther = (name: string) => !names.includes(name);
    const source = `environment ${selection.environment}`;
    // The other values of a general source were written for the environment that it passes.
    const isBorrowed = names.some(
      (name) => !isSameName(stack.values[name] ?? values[name], values[name]),
    );
    const own = (fields.origins ?? []).map(
      (one): Origin => (isBorrowed ? { ...one, kind: 'assumed' } : one),
    );
    const origins = [
      ...[...own, ...listGuesses(stack, selection.survey)].filter(({ name }) => isOther(name)),
      ...names.map((name): Origin => ({ kind: 'discovered', input: 'parameter', name, source })),
    ];
    return {
      ...stack,
      values: { ...stack.values, ...values },
      fields: {
        ...fields,
        parameters: { ...fields.parameters, ...values },
        origins,
        ...(fields.enabling && { enabling: fields.enabling.filter(isOther) }),
      },
      ...(deployment && {
        deployment: { ...deployment, computed: deployment.computed.filter(isOther) },
      }),
    };
  });
  const borrowing = selected.filter((one, at) => one !== stacks[at]);
  return markBorrowers(selected, borrowing, selection);
}

function hasOtherDefault({ template, values, settings }: Stack): boolean {
  return listSelectors(template).some(({ name, defaultValue = '' }) => {
    const other = values[name] === undefined && findEnvironmentName(defaultValue);
    return other && !namesEnvironment(settings?.environment ?? other, other);
  });
}

/** If only other environments have a source, the defaults that they replace are guesses. */
function listGuesses(
  { path, template, settings, fields }: Stack,
  survey: NamedSurvey,
): readonly Origin[] {
  const sources = settings ? [] : listSources(survey, path);
  const replaced = new Map(
    sources.flatMap(({ entries, source }) =>
      [...entries.keys()].map((name) => [name, source] as const),
    ),
  );
  return [...replaced]
    .filter(([name]) => getAtPath(template?.body, ['Parameters', name, 'Default']) !== undefined)
    .filter(([name]) => !fields.origins?.some((one) => one.name === name))
    .map(([name, source]) => ({ kind: 'assumed', input: 'parameter', name, source }));
}

function chooseValue(
  selector: Selector,
  stack: Stack,
  stacks: readonly Stack[],
  { environment, names, isNamed }: Selection,
): string | undefined {
  const { name, values, isClosed, defaultValue } = selector;
  const getStated = (one: Stack) => (one.settings?.environment ? one.values[name] : undefined);
  const current = stack.values[name] ?? defaultValue;
  const isDecided =
    !isNamed ||
    environment === DEFAULT_ENVIRONMENT ||
    stack.environment !== undefined ||
    getStated(stack) !== undefined ||
    (stack.settings?.environment !== undefined &&
      stack.settings.match === 'command' &&
      stack.deployment?.kept.includes(name));
  if ((current !== undefined && isDecided) || stack.deployment?.outputs[name]) return undefined;
  const [stated] = stacks.flatMap((one) => getStated(one) ?? []);
  if (isClosed) return findValue(values, environment) ?? values.find((one) => one === stated);
  const isEnvironment = (text: string) =>
    findEnvironmentName(text) === text.toLowerCase() || names.some((one) => isSameName(one, text));
  // Such a parameter can also hold the name of a product or of another stack.
  if (current && !selector.isDecisive && !isEnvironment(current)) return undefined;
  // Export names often contain the value, so all stacks get the same spelling.
  const spellings = stacks
    .flatMap(({ template }) => listSelectors(template))
    .toSorted((a, b) => Number(b.isClosed) - Number(a.isClosed))
    .flatMap((one) => (one.name === name && (isNamed || one.isClosed) ? one.values : []));
  const known = findValue(
    [
      ...(selector.isDecisive && isNamed ? values : []),
      ...(stated && isNamed ? [stated] : []),
      ...spellings,
    ],
    environment,
  );
  if (known !== undefined || !isNamed || environment === DEFAULT_ENVIRONMENT) return known;
  const written = [environment, ...listSpellings(environment), environment.toUpperCase()];
  return stated ?? (isEnvironment(environment) ? written.find(selector.accepts) : undefined);
}
