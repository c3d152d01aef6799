// Lists the values to try for an input of a CDK app.

import { type Environment, isSecretName } from '../../../../base/common/index.ts';
import type { AppInput } from '../../../../deploy/project/supplied.ts';
import {
  type AppHints,
  isSelectorName,
  type Suggestion,
} from '../../../../input/discovery/index.ts';
import { generateCandidates } from '../../../../input/language/index.ts';
import { findConversion } from './source-reads.ts';

/** The stand-in for the name of a file. The app finds it empty. */
export const EMPTY_FILE = 'dist/placeholder.txt';
const ACCOUNT_NAME = /account_?(id|number|no)?$/i;
const REGION_NAME = /region(_?name)?$/i;
const SWITCH_NAME =
  /^(is|has|use|enable|disable|skip|create|with|no|force|allow)[A-Z]|(Enabled|Disabled|Only|Debug)$/;
/** Introduces the valid values, as in `Expected one of: dev, prod`. */
const CHOICES =
  /(?:one of|either|must be|expected|(?:valid|allowed|available|supported|possible)(?: \w+)?(?: are|:)|options:|choose from)(?: one of)?:?\s*([[({<]?["'`]?[\w-]+["'`]?(?:(?:,? or |, ?| ?\| ?)["'`]?[\w-]+["'`]?)+)/i;

/** Returns the part of the environment that a name asks for. */
export function findEnvironmentField(name: string): keyof Environment | undefined {
  if (REGION_NAME.test(name)) return 'region';
  return ACCOUNT_NAME.test(name) && !/service_?account/i.test(name) ? 'accountId' : undefined;
}

export function isSwitchName(name: string): boolean {
  return SWITCH_NAME.test(toCamelCase(name));
}

/** @param error - The app's error, if it concerns this input */
export function suggestValues(
  { kind, name }: AppInput,
  hints: AppHints,
  error: string,
  environment: Environment,
): readonly Suggestion[] {
  const field = findEnvironmentField(name);
  if (field !== undefined) {
    const origin = field === 'region' ? 'the Region of the check' : 'the account of the check';
    return [{ value: environment[field], origin, isStandIn: false }];
  }
  const known = hints.suggest(kind, name);
  const choices = listChoices(name, error);
  const isSelector = isSelectorName(name);
  const byName = isSelector ? ['dev', 'prod'] : listStandIns(name, environment);
  const byType = {
    number: byName.find((value) => /^\d+$/.test(value)) ?? '1',
    boolean: 'false',
    json: '{}',
  };
  const type = findConversion(name, hints.source);
  const generated = type ? [byType[type], ...byName] : byName;
  return [
    ...known.filter(({ value }) => choices.includes(value)),
    ...known.filter(({ isStandIn }) => !isStandIn && choices.length < 2),
    ...choices.map((value) => ({ value, origin: "from the app's error", isStandIn: !isSelector })),
    ...known,
    ...generated.map((value) => ({ value, origin: 'a stand-in', isStandIn: true })),
  ].filter(({ value }) => !hints.selectsOther(name, value));
}

/** Lists values of the form that the name implies. The later ones are for an app that rejects it. */
export function listStandIns(name: string, env: Environment): readonly string[] {
  const camel = toCamelCase(name);
  if (isSwitchName(name)) return ['false', 'true'];
  if (/(?<!pro)file(path)?$/i.test(camel)) return [EMPTY_FILE];
  // The app can use a path as an asset, which must then be a missing one.
  if (/(dir|directory|folder|(?<!health\w*|base|url)path)$/i.test(camel))
    return ['dist/placeholder'];
  // Apps often require a minimum length.
  if (isSecretName(camel)) return [`Placeholder1${'0'.repeat(28)}`, '{}'];
  const usage = {
    name: camel.replace(/efsId$/i, 'FileSystemId'),
    selections: [],
    items: 0,
    keys: [],
  };
  const context = { usage, seed: camel, ordinal: 0, item: 0, env, zones: [] };
  const [typed = '', second] = generateCandidates('String', context);
  const slug = camel.replace(/[A-Z]/g, '-$&').toLowerCase();
  const general = `placeholder-${slug}`.slice(0, 32).replace(/-$/, '');
  const isGeneral = /tag$/i.test(camel) || second === typed || second === typed.replaceAll('-', '');
  // Related names, such as a zone and a host in it, must agree.
  const domain = /(zone|domain|host)(name)?$/i.test(camel) && !/availability/i.test(camel);
  const first = domain ? 'placeholder.example.com' : isGeneral ? general : typed;
  return [...new Set([first, '1', `https://${general}.example.com`, '{}'])];
}

function listChoices(name: string, error: string): readonly string[] {
  const key = RegExp.escape(name);
  const assigned = new RegExp(`\\b${key}=["'<[({]?([\\w.:/@|-]*\\w)`).exec(error)?.[1] ?? '';
  const isPlace = !assigned.includes('|') && new RegExp(`\\b${key}=["']?[<[({]`).test(error);
  const listed = CHOICES.exec(error.replaceAll('\\"', '"'))?.[1]?.match(/[\w-]+/g) ?? [];
  return [...(isPlace ? [] : assigned.split('|')), ...listed].filter(
    (value) =>
      !/^(|or|undefined|null|None|value|string|number|boolean|received|got|but|x+|your.*)$/i.test(
        value,
      ),
  );
}

export function toCamelCase(name: string): string {
  const text = name === name.toUpperCase() ? name.toLowerCase() : name;
  return text.replace(/[^a-zA-Z\d]+(.?)/g, (_, letter: string) => letter.toUpperCase());
}
