// The parameter values that the configuration states for a template, without a guess of its environment.

import { join } from '../../base/host/index.ts';
import {
  findOnlyEnvironment,
  type NamedValues,
  type Project,
  type ProjectConfig,
  type ProjectStack,
  readProjectConfig,
} from '../../input/discovery/index.ts';
import { resolveTarget } from '../targets/resolve-target.ts';

interface Subject {
  /** The stacks that the project makes of the template. Empty for a CDK app. */
  readonly stacks: readonly Pick<ProjectStack, 'name' | 'template'>[];
  /** An entry with another name than the command states is another stack. */
  readonly stackName: string | undefined;
  readonly app: string | undefined;
}

/**
 * Returns those of the default environment. Without one, it returns those of the top level, and
 * those on which all environments agree.
 *
 * @throws UserError if the configuration or a parameters file is invalid
 */
export function readStatedValues({ directory }: Project, subject: Subject): NamedValues {
  const config = readProjectConfig(directory, {});
  if (config === undefined) return {};
  const { environment, environments } = config;
  const isOpen = environment === undefined && (environments[1] ?? findOnlyEnvironment(directory));
  const others = (isOpen ? environments : []).flatMap((name) =>
    listValues(directory, readProjectConfig(directory, { environment: name }), subject),
  );
  return { ...keepShared(listValues(directory, config, subject)), ...keepShared(others) };
}

/** Lists the values of each stack that a configuration makes of the template. */
function listValues(
  directory: string,
  config: ProjectConfig | undefined,
  { stacks, stackName: wanted, app }: Subject,
): readonly NamedValues[] {
  const { parameters: shared, stacks: entries = {}, apps = {} } = config?.settings ?? {};
  if (app !== undefined) return [{ ...shared, ...apps[app]?.parameters }];
  const own = Object.entries(entries).filter(
    ([name, { template }]) =>
      (wanted ?? name) === name &&
      stacks.some((one) => (template ? one.template === template : one.name === name)),
  );
  if (own.length === 0) return [shared ?? {}];
  return own.map(([stackName, { parametersFile: file, parameters = {} }]) => {
    const parametersFile = file && join(directory, file);
    const all = {
      ...resolveTarget({ stackName, parametersFile }).values.parameters,
      ...shared,
      ...parameters,
    };
    // The others are outputs of other stacks.
    return Object.fromEntries(
      Object.entries(all).filter((one): one is [string, string] => typeof one[1] === 'string'),
    );
  });
}

function keepShared([first = {}, ...others]: readonly NamedValues[]): NamedValues {
  return Object.fromEntries(
    Object.entries(first).filter(([name, value]) => others.every((one) => one[name] === value)),
  );
}
