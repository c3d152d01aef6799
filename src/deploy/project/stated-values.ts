// The parameter values that the configuration states for a template, without a guess of its environment.

import { isGuess } from '../../base/common/index.ts';
import { join } from '../../base/host/index.ts';
import {
  findDefaultName,
  findOnlyEnvironment,
  type NamedValues,
  type ProjectConfig,
  type ProjectStack,
  readProjectConfig,
} from '../../input/discovery/index.ts';
import { resolveTarget } from '../targets/resolve-target.ts';
import type { LoadedProject } from './load-project.ts';
import { loadEnvironment } from './load-project.ts';
import { toProjectValues } from './open-templates.ts';
import { resolveStackKeys } from './stack-labels.ts';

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
export async function readStatedValues(
  loaded: LoadedProject,
  subject: Subject,
): Promise<NamedValues> {
  const { project } = loaded;
  const { directory } = project;
  const config = readProjectConfig(directory, {});
  if (config === undefined) return {};
  const list = async (one: ProjectConfig | undefined) =>
    one ? listValues(loaded, resolveStackKeys(one, project), subject) : [];
  const { environment, environments } = config;
  const isOpen = environment === undefined && (environments[1] ?? findOnlyEnvironment(directory));
  const others: NamedValues[] = [];
  for (const name of isOpen ? environments : [])
    others.push(...(await list(readProjectConfig(directory, { environment: name }))));
  return { ...keepShared(await list(config)), ...keepShared(others) };
}

/** Lists the values of each stack that a configuration makes of the template. */
async function listValues(
  loaded: LoadedProject,
  config: ProjectConfig,
  { stacks, stackName: wanted, app }: Subject,
): Promise<readonly NamedValues[]> {
  const { parameters: shared, stacks: entries = {}, apps = {} } = config.settings;
  if (app !== undefined) return [{ ...shared, ...apps[app]?.parameters }];
  const own = Object.entries(entries).filter(
    ([name, { template }]) =>
      (wanted ?? name) === name &&
      stacks.some((one) => (template ? one.template === template : one.name === name)),
  );
  if (own.length === 0) return [shared ?? {}];
  const values: NamedValues[] = [];
  for (const [stackName, { parametersFile: file, parameters = {}, valuesFrom }] of own) {
    const parametersFile = file && join(loaded.project.directory, file);
    const all = {
      ...(valuesFrom && (await readSourcedValues(loaded, config, stackName))),
      ...resolveTarget({ stackName, parametersFile }).values.parameters,
      ...shared,
      ...parameters,
    };
    // The others are outputs of other stacks.
    const texts = Object.entries(all).filter(
      (one): one is [string, string] => typeof one[1] === 'string',
    );
    values.push(Object.fromEntries(texts));
  }
  return values;
}

/** A source under `valuesFrom` can deploy several environments. Unless one is selected, all must agree. */
async function readSourcedValues(
  loaded: LoadedProject,
  config: ProjectConfig,
  stackName: string,
): Promise<NamedValues> {
  const { directory, deployments } = loaded.project;
  const selected = config.environment ?? findDefaultName(directory, undefined);
  const names =
    selected || !deployments[0] ? [selected] : deployments.map((one) => one.environment);
  const values: NamedValues[] = [];
  for (const name of names) {
    const { project } = await loadEnvironment(loaded, name, { directory });
    const stack = project.stacks.find((one) => one.name === stackName);
    if (stack === undefined) continue;
    const projectValues = toProjectValues(project, stack);
    const guessed = (stack.origins ?? []).filter(isGuess).map((one) => one.name);
    const found = Object.entries(resolveTarget({ stackName, projectValues }).values.parameters);
    values.push(Object.fromEntries(found.filter(([key]) => !guessed.includes(key))));
  }
  return keepShared(values);
}

function keepShared([first = {}, ...others]: readonly NamedValues[]): NamedValues {
  return Object.fromEntries(
    Object.entries(first).filter(([name, value]) => others.every((one) => one[name] === value)),
  );
}
