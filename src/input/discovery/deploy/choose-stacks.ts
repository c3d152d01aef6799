// Combines the deploy commands of a template with its other settings.

import { getAtPath, type Origin, toObject } from '../../../base/common/index.ts';
import type { Template } from '../../template/index.ts';
import { type ChosenSettings, chooseSettings, narrowSettings } from '../choose-settings.ts';
import type { ProjectChoice, StackDeployment } from '../model.ts';
import { isUnfilled, type StackSettings } from '../parameter-values.ts';
import { isSameName, keepBest } from '../path-words.ts';
import { inferPlace } from '../stack-places.ts';
import type { CommandSettings } from './command-settings.ts';

export interface ChosenStack extends ChosenSettings {
  readonly deployment?: StackDeployment;
}

/**
 * Returns the settings of each stack that is deployed from a template. There are several if one
 * file deploys it under several names for the same environment.
 */
export function chooseStacks(
  template: Template,
  allFiles: readonly StackSettings[],
  fromCommands: readonly CommandSettings[],
  environment: string | undefined,
): readonly ChosenStack[] {
  const fromFiles = environment === undefined ? keepSelected(allFiles, fromCommands) : allFiles;
  // A command that leaves the service off only prepares for another one.
  const commands = fromCommands.filter((one) =>
    fromCommands.every((other) => other.score <= one.score || !isSameEnvironment(one, other)),
  );
  const complete = commands.filter(({ hasValues, unread }) => hasValues || unread);
  const usable = fromFiles.some(({ unread }) => !unread || unread.errorAt);
  const rivals = usable || complete.length > 0 ? complete : commands;
  const sources = new Set(rivals.map(({ source }) => source));
  const candidates = [...fromFiles.filter(({ source }) => !sources.has(source)), ...rivals];
  const first = chooseSettings(template, candidates, environment);
  const own = commands.find((one) => one === first.settings);
  if (own === undefined) return [addCommand(template, first, commands, candidates, environment)];
  const siblings = rivals.filter(
    (one) =>
      (one.deployment.file === own.deployment.file ||
        one.deployment.entry === own.deployment.entry) &&
      isSameEnvironment(one, own) &&
      one.stackName !== undefined &&
      one.stackName !== own.stackName &&
      own.stackName !== undefined,
  );
  const others = siblings.filter(
    (one) => one === siblings.find(({ stackName }) => stackName === one.stackName),
  );
  const rest = candidates.filter((other) => !siblings.some((one) => one === other));
  return [own, ...others].map((one) => {
    const chosen = chooseSettings(template, one === own ? rest : [one], environment);
    // `sam deploy` takes the options that it lacks from its configuration.
    const configs = fromFiles.filter(({ match }) => match === 'samconfig');
    const [config] = narrowSettings(configs, one.configEnv ?? environment ?? 'default').best;
    const stackName = chosen.stackName ?? config?.stackName;
    const fields = { ...chosen.fields, ...inferPlace({}, one.region ?? config?.region) };
    return addDeployment(template, { ...chosen, stackName, fields }, one.deployment);
  });
}

/** If all commands select an environment of the SAM configuration, omits the others. */
function keepSelected(
  settings: readonly StackSettings[],
  commands: readonly CommandSettings[],
): readonly StackSettings[] {
  const isSelected = ({ source }: StackSettings) =>
    commands.some(({ configEnv }) => source.endsWith(` [${configEnv}]`));
  const isDecided = settings.some(isSelected) && commands.every(({ configEnv }) => configEnv);
  return isDecided
    ? settings.filter((one) => one.match !== 'samconfig' || isSelected(one))
    : settings;
}

/** The values come from a file. A command for the same environment adds what the file lacks. */
function addCommand(
  template: Template,
  chosen: ChosenSettings,
  commands: readonly CommandSettings[],
  candidates: readonly StackSettings[],
  environment: string | undefined,
): ChosenStack {
  const { settings } = chosen;
  const wanted = environment ?? settings?.environment;
  const [fitting] = keepBest(narrowSettings(commands, wanted).best, ({ score }) => score);
  const isRival = fitting !== undefined && candidates.includes(fitting) && settings !== undefined;
  const command = fitting ?? commands[0];
  if (command === undefined) return chosen;
  // Which output goes where is the same in each environment.
  if (fitting === undefined || (isRival && !isSameEnvironment(fitting, settings)))
    return addDeployment(template, chosen, command.deployment);
  const added = [...command.entries].flatMap(([name, value]) =>
    value !== null &&
    (!command.hasValues && settings !== undefined
      ? getAtPath(template.body, ['Parameters', name]) !== undefined && !isUnfilled(value)
      : command.switches.includes(name) && !Object.hasOwn(chosen.values, name))
      ? [[name, value] as const]
      : [],
  );
  const origins = added.map(
    ([name]): Origin => ({ kind: 'discovered', input: 'parameter', name, source: command.source }),
  );
  const values = Object.fromEntries(added);
  const { fields } = chosen;
  const completed: ChosenSettings = {
    ...chosen,
    stackName: chosen.stackName ?? command.stackName,
    values: { ...chosen.values, ...values },
    fields: {
      ...inferPlace({}, command.region),
      ...fields,
      ...(added.length > 0 && {
        parameters: { ...fields.parameters, ...values },
        origins: [...(fields.origins ?? []), ...origins],
      }),
    },
  };
  return addDeployment(template, completed, command.deployment);
}

/** A default that the command replaces with an unknown value is only a guess. */
function addDeployment(
  { body }: Template,
  chosen: ChosenSettings,
  deployment: StackDeployment,
): ChosenStack {
  const isOpen = (name: string) => !Object.hasOwn(chosen.values, name);
  const guesses = listGuessedDefaults(body, { ...chosen, deployment }).map(
    (name): Origin => ({ kind: 'assumed', input: 'parameter', name, source: deployment.file }),
  );
  const enabling = deployment.enabling.filter(isOpen);
  const { fields } = chosen;
  return {
    ...chosen,
    deployment,
    fields: {
      ...fields,
      ...(guesses.length > 0 && { origins: [...(fields.origins ?? []), ...guesses] }),
      ...(enabling.length > 0 && { enabling }),
      ...(deployment.kept.length > 0 && { keptParameters: deployment.kept }),
      ...(Object.keys(deployment.variables ?? {})[0] && {
        parameterVariables: deployment.variables ?? {},
      }),
    },
  };
}

function listGuessedDefaults(
  body: Template['body'],
  { deployment, values }: ChosenStack,
): readonly string[] {
  return Object.keys(toObject(body['Parameters'])).filter(
    (name) =>
      (deployment?.computed.includes(name) ||
        (deployment?.hasUnreadValues && !Object.hasOwn(deployment.outputs, name))) &&
      !Object.hasOwn(values, name) &&
      getAtPath(body, ['Parameters', name, 'Default']) !== undefined,
  );
}

/** Names the defaults that stand in for what the command passes. */
export function describeUnreadValues(
  { body, file }: Template,
  stack: ChosenStack,
): readonly ProjectChoice[] {
  const { deployment } = stack;
  const names = listGuessedDefaults(body, stack);
  if (deployment === undefined || names.length === 0) return [];
  const reason = `a guess: the defaults of ${names.join(', ')} are assumed, because the command's values are not read; set them under "parameters" in overcast-cfn.yml`;
  return [{ kind: 'parameters', subject: file, chosen: deployment.file, reason, guessed: true }];
}

function isSameEnvironment(a: StackSettings, b: StackSettings): boolean {
  return isSameName(a.environment, b.environment);
}
