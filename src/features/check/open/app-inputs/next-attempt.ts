// Chooses what to supply to a CDK app after it failed.

import type { Environment } from '../../../../base/common/index.ts';
import {
  type AppInput,
  isSameInput,
  type SuppliedValue,
} from '../../../../deploy/project/supplied.ts';
import type { Miss } from '../../../../deploy/targets/cdk/observer.ts';
import { type AppHints, isSelectorName } from '../../../../input/discovery/index.ts';
import {
  canSupply,
  isEssential,
  listNamed,
  listRequired,
  listUnset,
  mentions,
  removeRepeats,
} from './find-suspects.ts';
import { judgeNeed, listDemanded } from './source-reads.ts';
import { isSwitchName, suggestValues, toCamelCase } from './suggest-values.ts';

const SERVICE_CODE = /(Fargate|Ec2|Cfn)Service\b|apprunner/i;
const SERVICE_SWITCH =
  /^((deploy|enable|create|with|include)[_-]?(ecs|fargate|app|services?|compute)+|(ecs|fargate|services?)[_-]?enabled)$/i;

export interface Evidence {
  /** The app's error. */
  readonly error: string;
  readonly misses: readonly Miss[];
  readonly hints: AppHints;
  readonly environment: Environment;
  /** Whether the user or the project's settings give the input a value. */
  isGiven(input: AppInput): boolean;
}

/** Lists the inputs that the error is about, or else those that it can be about. */
export function listBlamed(
  values: readonly SuppliedValue[],
  evidence: Evidence,
): readonly AppInput[] {
  const { error, misses, hints } = evidence;
  const isOpen = (input: AppInput) => canSupply(input) && !evidence.isGiven(input);
  const named = [...listNamed(error, misses, hints.source), ...listRejected(values, error)].filter(
    isOpen,
  );
  const unnamed = [
    ...listRequired(misses, hints.source),
    ...values.filter(({ isStandIn }) => isStandIn),
  ];
  return removeRepeats(named.length > 0 ? named : unnamed.filter(isOpen));
}

/**
 * Supplies as little as possible, because an unset input can mean that a feature is off. What the
 * error names comes first, and a value that it rejects is replaced.
 *
 * @returns undefined if nothing is left to try
 */
export function chooseNextValues(
  values: readonly SuppliedValue[],
  evidence: Evidence,
): readonly SuppliedValue[] | undefined {
  const { error, misses, hints } = evidence;
  const { source } = hints;
  const isNew = (input: AppInput) =>
    canSupply(input) && !evidence.isGiven(input) && !values.some((one) => isSameInput(one, input));
  const add = (inputs: readonly AppInput[], concerned: readonly AppInput[]) => {
    const added = removeRepeats(inputs.filter(isNew)).flatMap((input) => {
      const isConcerned = concerned.some((one) => isSameInput(one, input));
      const [first] = suggestValues(
        input,
        hints,
        isConcerned ? selectText(error, input, concerned) : '',
        evidence.environment,
      );
      return first ? { ...input, ...first } : [];
    });
    return added.length > 0 ? [...values, ...added] : undefined;
  };
  const replace = (suspects: readonly SuppliedValue[]) => {
    const next = values.map((one) =>
      suspects.includes(one) ? replaceValue(one, selectText(error, one, suspects), evidence) : one,
    );
    return next.some((one, index) => one !== values[index]) ? next : undefined;
  };
  const required = listRequired(misses, source).filter(isNew);
  const essential = required.filter((input) => isEssential(input, source));
  const all = listNamed(error, misses, source).filter(isNew);
  // A message can offer several ways to pass one value, and mention inputs that have defaults.
  const needed = all.filter((input) => required.some((one) => isSameInput(one, input)));
  const named = needed.length > 0 ? needed : all;
  // Where reads cannot be observed, they cannot be answered either.
  const isObserved = misses.some((one) => one.isOwn && named.some(({ name }) => name === one.name));
  const siblings = isObserved || named.length === 0 ? [] : listDemanded(source, named);
  const suggested = required.filter(({ kind, name }) =>
    hints.suggest(kind, name).some(({ isStandIn }) => !isStandIn),
  );
  const selectors = values.filter(({ name, isFixed }) => !isFixed && isSelectorName(name));
  const likely = [...essential, ...suggested];
  return (
    (named.length > 0 ? add([...named, ...siblings, ...essential], named) : undefined) ??
    replace(listRejected(values, error)) ??
    add(
      likely,
      likely.filter(({ name }) => isSelectorName(name)),
    ) ??
    add(required, required.slice(-1)) ??
    replace(selectors.slice(-1))
  );
}

/**
 * Chooses a value while the app reads an unset input, so that it need not fail for each.
 *
 * @param proven - The inputs that errors have asked for
 * @param isGenerous - Also supplies an input unless the source shows that it is optional
 */
export function chooseAnswer(
  input: AppInput,
  { hints, environment, isGiven }: Evidence,
  proven: readonly AppInput[],
  isGenerous: boolean,
): SuppliedValue | undefined {
  const { name } = input;
  // A function can look for `vpcId` in the context, and then for the variable `VPC_ID`.
  const spellings = [
    name,
    name.replace(/(?<=[a-z\d])(?=[A-Z])|\W/g, '_').toUpperCase(),
    toCamelCase(name),
  ];
  const kind = input.kind === 'context' ? 'variable' : 'context';
  if (!canSupply(input) || spellings.some((one) => isGiven({ kind, name: one }))) return undefined;
  const need = judgeNeed(name, hints.source, proven);
  // A computed context key usually names an object, for which no text can stand in.
  const isText = input.kind === 'variable' || mentions(hints.source, name);
  const isGuessed = need === 'unknown' && isGenerous && isText && !isSwitchName(name);
  const [first] =
    need === 'required' || isGuessed ? suggestValues(input, hints, '', environment) : [];
  return first && { ...input, ...first };
}

/**
 * An app can create its service only for a configuration, an image or a switch that the deployment
 * passes. Returns undefined if the app missed no such input.
 *
 * @param computed - The names to which the project's commands give values that are not known
 */
export function chooseServiceValues(
  values: readonly SuppliedValue[],
  { misses, hints, environment }: Evidence,
  computed: readonly string[],
): readonly SuppliedValue[] | undefined {
  if (!SERVICE_CODE.test(hints.source)) return undefined;
  const required = listRequired(misses, hints.source).map(({ name }) => name);
  const unset = listUnset(misses, hints.source).filter((one) => one.isOwn && canSupply(one));
  const added = removeRepeats(unset).flatMap((input) => {
    const { name } = input;
    if (SERVICE_SWITCH.test(name))
      return { ...input, value: 'true', origin: 'a stand-in', isStandIn: true };
    const isNeeded = required.includes(name) && (isSelectorName(name) || /image/i.test(name));
    const [first] =
      isNeeded || computed.includes(name) ? suggestValues(input, hints, '', environment) : [];
    return first ? { ...input, ...first } : [];
  });
  return added.length > 0 ? [...values, ...added] : undefined;
}

/** Lists the supplied values that the error names or quotes. */
export function listRejected(
  values: readonly SuppliedValue[],
  error: string,
): readonly SuppliedValue[] {
  const isQuoted = ({ name, value }: SuppliedValue) =>
    isSelectorName(name)
      ? /\b(unknown|invalid|unsupported|no|not)\b/i.test(error) && mentions(error, value)
      : value.length > 7 && error.includes(value);
  return values.filter((one) => !one.isFixed && (mentions(error, one.name) || isQuoted(one)));
}

/** In an error about several inputs, the line with its name describes one. In JSON, a later line does. */
function selectText(error: string, { name }: AppInput, concerned: readonly AppInput[]): string {
  if (concerned.length === 1) return error;
  const lines = error.split('\n');
  const isJsonPath = (index: number) => lines[index]?.trim() === `"${name}"`;
  return lines.filter((line, index) => mentions(line, name) || isJsonPath(index - 2)).join('\n');
}

function replaceValue(
  old: SuppliedValue,
  error: string,
  { hints, environment }: Evidence,
): SuppliedValue {
  const rejected = [...(old.rejected ?? []), old.value];
  const next = suggestValues(old, hints, error, environment).find(
    ({ value }) => !rejected.includes(value),
  );
  return next ? { ...old, ...next, rejected } : old;
}
