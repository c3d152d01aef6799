// The ways to run a CDK app that the commands of a project describe.

import {
  type AppInput,
  isSameInput,
  type Supplied,
  toNamedValues,
} from '../../../../deploy/project/supplied.ts';
import {
  type AppCommand,
  isSelectorName,
  type NamedValues,
  type ProjectApp,
} from '../../../../input/discovery/index.ts';

export interface Variant extends Supplied {
  /** The file of the command. Undefined for `cdk.json` alone. */
  readonly file?: string;
}

const VARIANTS_MAX = 5;
const REGION_VARIABLE = /^(CDK_DEFAULT|AWS|AWS_DEFAULT)_REGION$/;

/**
 * Lists the preferred deployment, then the app as `cdk.json` runs it, then the other commands. A
 * command that contradicts a value of the user is for another deployment, and is left out.
 * All of them run the selected stage.
 */
export function listVariants(
  { commands = [], variables: configured, entry, selector, stage }: ProjectApp,
  context: NamedValues,
): readonly Variant[] {
  const variables = { ...configured, ...process.env };
  const agrees = (own: NamedValues, given: NodeJS.ProcessEnv) =>
    Object.entries(own).every(
      ([name, value]) => REGION_VARIABLE.test(name) || (given[name] ?? value) === value,
    );
  const isSelector = (one: AppInput) => !!selector && !!stage && isSameInput(one, selector);
  const origin = `from ${stage?.file ?? (stage?.isRequested ? '--environment' : "the app's source")}`;
  const isOpen =
    selector && (selector.kind === 'context' ? context : variables)[selector.name] === undefined;
  const fixed =
    isOpen && stage?.value
      ? [{ ...selector, value: stage.value, origin, isStandIn: false, isFixed: true }]
      : [];
  const fitting = commands.filter(
    (one) =>
      (stage && !stage.isRequested) ||
      (agrees(one.context, { ...context, ...toNamedValues(fixed, 'context') }) &&
        agrees(one.variables, { ...variables, ...toNamedValues(fixed, 'variable') })),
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
    return {
      file,
      app,
      values: [...fixed, ...values.filter((one) => !isSelector(one))],
      paths: [],
    };
  };
  const first = fitting.find(({ deploys, app }) => deploys && (entry || app === undefined));
  const others = fitting.toSorted((a, b) => Number(!a.app) - Number(!b.app));
  // Without a selector, only its commands run a stage.
  const plain =
    stage && !selector && fitting.length > 0
      ? []
      : [{ app: entry && commands[0]?.app, values: fixed, paths: [] }];
  const all = [...(first ? [toVariant(first)] : []), ...plain, ...others.map(toVariant)];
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
  const [first] = variants;
  const fixed = first?.values.filter(({ isFixed }) => isFixed) ?? [];
  const values = supplied.values
    .filter((one) => !fixed.some((own) => isSameInput(one, own)))
    .map((one) => changes.find((own) => isSameInput(one, own)) ?? one);
  const app = variants.some((one) => one.app === supplied.app) ? supplied.app : first?.app;
  return { ...supplied, app, values: [...fixed, ...values] };
}

/** The Region of the user wins, whichever variable holds it. */
function hasRegion(given: NodeJS.ProcessEnv): boolean {
  return Object.keys(given).some((name) => REGION_VARIABLE.test(name));
}
