import {
  getMember,
  getOwnMember,
  isGuess,
  isObject,
  type JsonObject,
  type JsonValue,
  toInputKey,
  toStringMap,
} from '../../base/common/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { parseTemplate } from '../../input/template/index.ts';
import { keepDeclaredParameters } from './base-targets.ts';
import { pickStackFacts } from './deployed-resources.ts';
import { restoreCharacters } from './lost-characters.ts';
import { findNestedTemplate } from './nested-template.ts';
import type { StackTarget } from './targets.ts';

// Converts the `world.stacks` of a scenario to the inputs of a base.

export function findDeployedStack(world: JsonObject, stackName: string): JsonValue | undefined {
  return getOwnMember(world['stacks'], stackName);
}

export function getDeployedParameters(world: JsonObject, stackName: string) {
  return toStringMap(getMember(findDeployedStack(world, stackName), 'parameters'));
}

export function readOwnName(deployed: JsonValue | undefined): Pick<StackTarget, 'ownName'> {
  const ownName = getMember(deployed, 'name');
  return typeof ownName === 'string' ? { ownName } : {};
}

/** Drops each guessed parameter value for which the deployed stack has a real one. */
export function preferDeployedValues<Target extends StackTarget>(
  target: Target,
  world: JsonObject,
): Target {
  const { stackName, parameters, origins = {} } = target;
  const toKey = (name: string) => toInputKey({ input: 'parameter', name });
  const guessed = Object.keys(getDeployedParameters(world, stackName))
    .map(toKey)
    .filter((key) => isGuess(origins[key]));
  if (guessed.length === 0) return target;
  return {
    ...target,
    parameters: Object.fromEntries(
      Object.entries(parameters).filter(([name]) => !guessed.includes(toKey(name))),
    ),
    origins: Object.fromEntries(Object.entries(origins).filter(([key]) => !guessed.includes(key))),
  };
}

/**
 * Returns the deployed version of a stack. AWS does not reveal NoEcho values, so the given ones are
 * taken as unchanged.
 *
 * @throws UserError if the template is invalid
 */
export function openDeployedTarget(head: StackTarget, deployed: JsonValue): StackTarget {
  const { stackName, place, fromAssembly, lookedUp, artifact } = head;
  const text = restoreCharacters(String(getMember(deployed, 'template')), head.template);
  return keepDeclaredParameters({
    stackName,
    ...readOwnName(deployed),
    place,
    fromAssembly,
    ...(lookedUp && { lookedUp }),
    ...(artifact && { artifact: { id: artifact.id, dependsOn: artifact.dependsOn } }),
    template: parseTemplate(text, `deployed/${stackName}`),
    parameters: { ...head.parameters, ...toStringMap(getMember(deployed, 'parameters')) },
    tags: toStringMap(getMember(deployed, 'tags')),
    files: { folder: head.files.folder, assets: {}, world: {} },
  });
}

export interface DeployInputs {
  readonly stacks: readonly StackTarget[];
  readonly scenario: Scenario;
}

/** Provides the deployed nested templates for the URLs that have no local file. */
export function addDeployedTemplates(
  { stacks, scenario }: DeployInputs,
  deployed: readonly JsonValue[],
): DeployInputs {
  const nested = deployed
    .flatMap((stack) => Object.entries(toStringMap(getMember(stack, 'nested'))))
    .filter(([url]) => stacks.every(({ files }) => findNestedTemplate(url, files) === undefined))
    .map(([url, text], index) => ({ url, text, file: `deployed/nested-${index + 1}` }));
  const { artifacts: local } = scenario.world;
  const artifacts = {
    ...Object.fromEntries(nested.map(({ url, file }) => [url, file])),
    ...(isObject(local) && local),
  };
  const world = { ...scenario.world, ...(nested.length > 0 && { artifacts }) };
  const changed = Object.fromEntries(nested.map(({ file, text }) => [file, text]));
  return {
    scenario: { ...scenario, world },
    stacks: stacks.map((stack) => ({
      ...stack,
      files: { ...stack.files, world, ...(nested.length > 0 && { changed }) },
    })),
  };
}

/**
 * The base is known to be deployed, even if an image, a route or a permission has been removed
 * since. It therefore gets only the facts that it needs, and SSM values as they were at the time.
 */
export function toBaseScenario(scenario: Scenario, deployed: readonly JsonValue[]): Scenario {
  const { exports = {}, instances, ssm, missing, create_times = {}, vpc_cidr } = scenario.world;
  const earlier = deployed.flatMap((stack) => Object.entries(toStringMap(getMember(stack, 'ssm'))));
  const values = earlier.map(([name, value]) => {
    const type = getMember(getOwnMember(ssm, name), 'type');
    return [name, type === 'StringList' ? { type, value } : value];
  });
  return {
    ...scenario,
    images: {},
    world: {
      exports,
      create_times,
      recreated: pickStackFacts(scenario.world, ['resources']),
      ...keepDefaultStrategies(scenario.world),
      ...(vpc_cidr !== undefined && { vpc_cidr }),
      ...(instances !== undefined && { instances }),
      ssm: { ...(isObject(ssm) && ssm), ...Object.fromEntries(values) },
      ...((missing !== undefined || instances === undefined) && { missing: {} }),
    },
  };
}

/** A deployed service may use a capacity provider that its cluster no longer has. */
function keepDefaultStrategies({ clusters }: JsonObject): JsonObject {
  if (!isObject(clusters)) return {};
  const entries = Object.entries(clusters).map(([name, cluster]) => [
    name,
    { default_strategy: getMember(cluster, 'default_strategy') ?? [] },
  ]);
  return { clusters: Object.fromEntries(entries) };
}
