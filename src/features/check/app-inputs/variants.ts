// The ways to run a CDK app that the commands of a project describe.

import {
  type AppCommand,
  isSelectorName,
  type NamedValues,
  type ProjectApp,
} from '../../../input/discovery/index.ts';
import { isSameInput, type Supplied } from './supplied.ts';

export interface Variant extends Supplied {
  /** The file of the command. Undefined for `cdk.json` alone. */
  readonly file?: string;
}

const VARIANTS_MAX = 5;
const REGION_VARIABLE = /^(CDK_DEFAULT|AWS|AWS_DEFAULT)_REGION$/;
const PLAIN: Variant = { values: [], paths: [] };

/**
 * Lists the preferred deployment, then the app as `cdk.json` runs it, then the other commands. A
 * command that contradicts a value of the user is for another deployment, and is left out.
 */
export function listVariants(
  { commands = [], variables: configured }: ProjectApp,
  context: NamedValues,
): readonly Variant[] {
  const variables = { ...configured, ...process.env };
  const agrees = (own: NamedValues, given: NodeJS.ProcessEnv) =>
    Object.entries(own).every(
      ([name, value]) => REGION_VARIABLE.test(name) || (given[name] ?? value) === value,
    );
  const fitting = commands.filter(
    (one) => agrees(one.context, context) && agrees(one.variables, variables),
  );
  const toVariant = (command: AppCommand): Variant => {
    const { file, app, deploys } = command;
    const list = (kind: 'context' | 'variable', own: NamedValues, given: NodeJS.ProcessEnv) =>
      Object.entries(own)
        .filter(
          ([name]) =>
            given[name] === undefined && !(REGION_VARIABLE.test(name) && hasRegion(given)),
        )
        .map(([name, value]) => ({
          kind,
          name,
          value,
          origin: `from ${file}`,
          isStandIn: !deploys,
          ...(command.sourced?.some((part) => value.includes(part)) && { isSourced: true }),
        }));
    const values = [
      ...list('context', command.context, context),
      ...list('variable', command.variables, variables),
    ];
    return { file, app, values, paths: [] };
  };
  const first = fitting.find(({ deploys, app }) => deploys && app === undefined);
  const others = fitting.toSorted((a, b) => Number(!a.app) - Number(!b.app));
  const all = [...(first ? [toVariant(first)] : []), PLAIN, ...others.map(toVariant)];
  const keys = all.map(({ app, values }) =>
    JSON.stringify([app, values.map(({ name, value }) => [name, value])]),
  );
  return all.filter((_, index) => keys.indexOf(keys[index] ?? '') === index).slice(0, VARIANTS_MAX);
}

/**
 * Gives a base the values of its own version of a command, so that a changed value is an update.
 * The command must select the same configuration.
 */
export function useOwnValues(supplied: Supplied, variants: readonly Variant[]): Supplied {
  const listChanges = ({ values }: Variant) =>
    values.filter((own) =>
      supplied.values.some((one) => isSameInput(one, own) && one.value !== own.value),
    );
  const versions = variants
    .filter(
      ({ app, file }) =>
        app === supplied.app && supplied.values.some(({ origin }) => origin === `from ${file}`),
    )
    .filter(({ values }) => values.length > 0)
    .map(listChanges)
    .filter((changes) => !changes.some(({ name }) => isSelectorName(name)));
  const [changes = []] = versions.toSorted((a, b) => a.length - b.length);
  const values = supplied.values.map((one) => changes.find((own) => isSameInput(one, own)) ?? one);
  return { ...supplied, values };
}

/** The Region of the user wins, whichever variable holds it. */
function hasRegion(given: NodeJS.ProcessEnv): boolean {
  return Object.keys(given).some((name) => REGION_VARIABLE.test(name));
}
