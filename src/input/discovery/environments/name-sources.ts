// Decides which environment each parameter file, SAM section and deploy command is for.

import type { CommandSettings } from '../deploy/command-settings.ts';
import { isExample } from '../parameter-files.ts';
import type { StackSettings } from '../parameter-values.ts';
import {
  findEnvironmentName,
  findEnvironmentWord,
  getStem,
  isGeneralWord,
  isSameName,
  keepBest,
  listOwnWords,
  namesEnvironment,
  splitWords,
} from '../path-words.ts';
import type { JobEnvironments } from './jobs.ts';
import { isEnvironmentKey, nameValue } from './selectors.ts';

const COMPARED_MAX = 20;
const NAME_WORDS_MAX = 3;

/** Whether a source is neither an example nor a test. */
export function isDeployable({ match, label }: StackSettings): boolean {
  return match === 'command' || (match !== 'taskcat' && !isExample(label));
}

/** Returns the environment that a source passes as a parameter. */
export function findPassedName({ entries }: StackSettings): string | undefined {
  return [...entries].flatMap(
    ([key, value]) => (value && isEnvironmentKey(key) && nameValue(value)) || [],
  )[0];
}

export function nameFiles(all: readonly StackSettings[]): readonly StackSettings[] {
  const getText = ({ label, match }: StackSettings) =>
    match === 'samconfig' ? label : label.replace(/\.\w+$/, '');
  const deployable = all.filter(isDeployable);
  const words = new Map(all.map((one) => [one, findEnvironmentWord(one.label)]));
  return all.map((one) => {
    const usual = words.get(one);
    const peers = deployable.filter((other) => other !== one && other.template === one.template);
    if (usual !== undefined) {
      // `prod-eu.json` and `prod-us.json` are two deployments.
      const twins = peers.filter(
        (other) => other.match === one.match && words.get(other) === usual,
      );
      const variant = findVariant(getText(one), twins.map(getText));
      return {
        ...one,
        environment: variant ? [...new Set([usual, ...splitWords(variant)])].join('-') : usual,
      };
    }
    const stem = splitWords(getStem(one.template));
    const own = splitWords(getText(one))
      .filter((word) => !stem.includes(word) && !isGeneralWord(word))
      .join('-');
    if (one.match === 'samconfig') return { ...one, environment: own || undefined };
    const passed = findPassedName(one);
    const variant = findVariant(getText(one), peers.map(getText));
    const fitting = [passed, findEnvironmentName(own), variant].find(
      (name) => name && namesEnvironment(own, name),
    );
    return { ...one, environment: peers.length > 0 ? fitting : findEnvironmentName(own) };
  });
}

/** @param jobs - By the position of the command */
export function nameCommands(
  all: readonly CommandSettings[],
  jobs: readonly JobEnvironments[],
): readonly CommandSettings[] {
  return all.map((one) => {
    const peers = all.filter((other) => other !== one && other.template === one.template);
    const { label, configEnv, deployment } = one;
    const job = jobs[deployment.position];
    const findDistinct = (get: (source: CommandSettings) => string | undefined) => {
      const name = get(one);
      const differs = peers.some((other) => !isSameName(get(other) ?? name, name));
      return differs || findEnvironmentName(name ?? '') === name ? name : undefined;
    };
    // Two stacks of a template can also be two services, unless one of them names an environment.
    const findBesideUsual = (get: (source: CommandSettings) => string) =>
      findVariant(get(one), peers.map(get), (other) => findEnvironmentWord(other) === other);
    const isAlone = peers.every((other) => other.deployment.entry !== deployment.entry);
    const passed = findDistinct(findPassedName);
    const getDeclared = (source: CommandSettings) => jobs[source.deployment.position]?.own;
    // `prod-eu` and `prod-us` are two deployments.
    const findTwin = (get: (source: CommandSettings) => string | undefined) => {
      const name = get(one) ?? '';
      const usual = findEnvironmentWord(name);
      const isTwin = (other = name) => other !== name && findEnvironmentWord(other) === usual;
      return usual && peers.map(get).some(isTwin) ? name : undefined;
    };
    const environment =
      findTwin(getDeclared) ??
      findTwin(findPassedName) ??
      (passed && namesEnvironment(label, passed) && !findEnvironmentWord(passed)
        ? passed
        : undefined) ??
      (isAlone ? findEnvironmentName : findEnvironmentWord)(one.stackName ?? '') ??
      findEnvironmentWord(label) ??
      (configEnv && !isGeneralWord(configEnv) && !namesEnvironment(one.template, configEnv)
        ? nameValue(configEnv)
        : undefined) ??
      passed ??
      findDistinct(getDeclared) ??
      job?.options.find((name) => namesEnvironment(label, name)) ??
      findBesideUsual(({ stackName = '' }) => stackName) ??
      findBesideUsual(({ source }) => source) ??
      (isAlone && peers.length > 0 ? findEnvironmentName(label) : undefined);
    return { ...one, environment };
  });
}

/** Finds the words that a text has where a similar one has others, such as `blue` in `web-blue`. */
function findVariant(
  text: string,
  others: readonly string[],
  accepts: (other: string) => boolean = () => true,
): string | undefined {
  const words = splitWords(text);
  const isName = (part: readonly string[]) =>
    part.length <= NAME_WORDS_MAX &&
    listOwnWords(part.join(' ')).some((word) => !isGeneralWord(word));
  const variants = others.slice(0, COMPARED_MAX).flatMap((other) => {
    const [a, b] = [[...words], [...splitWords(other)]];
    for (const end of [0, -1])
      while (a.length > 0 && a.at(end) === b.at(end))
        for (const part of [a, b]) part.splice(end, 1);
    return isName(a) && isName(b) && accepts(b.join('-')) ? [a.join('-')] : [];
  });
  return keepBest(variants, ({ length }) => length)[0];
}
