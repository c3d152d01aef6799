import {
  formatArn,
  getAtPath,
  getUrlSuffix,
  type JsonObject,
  PLACEHOLDER_REGISTRY,
  toObject,
} from '../../../base/common/index.ts';
import { mapInSteps, runSteps } from '../../../base/host/index.ts';
import {
  isListedDependency,
  type LinkedTarget,
} from '../../../deploy/planning/parameter-sources.ts';
import type { StackGroup } from '../../../deploy/project/stack-groups.ts';
import { getDeployedParameters } from '../../../deploy/targets/deployed-targets.ts';
import { expandTarget, getTargetSources } from '../../../deploy/targets/expand-target.ts';
import {
  findReadableSecretPrefix,
  isComputedByDeployment,
  listSecretParameters,
  listStandInImages,
  type ProjectChoice,
  type ProjectFiles,
  type ProjectStack,
} from '../../../input/discovery/index.ts';
import { viewStack } from '../../../input/language/index.ts';

interface Replacement {
  readonly name: string;
  readonly value: string;
  readonly reason: string;
  readonly guessed?: boolean;
  /** Whether the only evidence against the default is that it fails. */
  readonly isDoubted?: boolean;
}

/** Templates rarely have priorities near the maximum, so placeholders count down from it. */
const PRIORITY_MAX = 50_000;

/**
 * Gives placeholders to the parameters whose default only stands in for a pipeline's value.
 *
 * @param world - Of the scenario. A deployed stack keeps its values.
 */
export async function replaceStandInDefaults(
  groups: readonly StackGroup[],
  files: ProjectFiles,
  world: JsonObject = {},
  discovered: readonly ProjectStack[] = [],
): Promise<{ groups: readonly StackGroup[]; choices: readonly ProjectChoice[] }> {
  const choices: ProjectChoice[] = [];
  const steps = mapInSteps(groups, (group) => {
    let count = 0;
    const stacks = group.stacks.map((stack) => {
      const { stackName, parameters, parameterSources } = stack;
      const known = {
        ...getDeployedParameters(world, stackName),
        ...parameters,
        ...parameterSources,
      };
      const priorities = listZeroPriorities(stack).map(({ name, max }) => ({
        name,
        value: String(Math.max(1, max - ++count)),
        reason: 'no listener rule can have its default, 0',
        isDoubted: !isComputedByDeployment(files, stack.template.file, name),
      }));
      const { enabling = [] } = discovered.find(({ name }) => name === stackName) ?? {};
      const replacements = [
        ...listImageReplacements(stack, files),
        ...listEnablingImages(stack, group.app ? [] : enabling),
        ...listSecretReplacements(stack, group),
        ...priorities,
      ].filter(({ name }) => !Object.hasOwn(known, name));
      if (!group.borrowed?.includes(stackName))
        choices.push(...replacements.map((item) => toChoice(stackName, item)));
      return replacements.length === 0 ? stack : applyReplacements(stack, replacements);
    });
    return { ...group, stacks };
  });
  return { groups: await runSteps(steps), choices };
}

function listImageReplacements(
  { stackName, template, parameters, files: own, place: { accountId, region } }: LinkedTarget,
  files: ProjectFiles,
): readonly Replacement[] {
  const ecr = `${accountId}.dkr.ecr.${region}.${getUrlSuffix(region)}`;
  return listStandInImages(files, {
    name: stackName,
    template,
    parameters,
    sources: getTargetSources(own),
  }).map(({ parameter, repository, needsEcr, reason, isDoubted = false }) => ({
    isDoubted,
    name: parameter,
    value: `${needsEcr ? ecr : PLACEHOLDER_REGISTRY}/${repository}:latest`,
    reason,
  }));
}

/** A template often creates its service only once a command passes the image. */
function listEnablingImages(
  { place: { accountId, region } }: LinkedTarget,
  enabling: readonly string[],
): readonly Replacement[] {
  const image = `${accountId}.dkr.ecr.${region}.${getUrlSuffix(region)}/app:latest`;
  return enabling
    .filter((name) => /image|tag$/i.test(name) && !/digest/i.test(name))
    .map((name) => ({
      name,
      value: /(tag|version)$/i.test(name) ? 'latest' : image,
      reason: 'its deploy command passes a value, which switches a service on',
    }));
}

/** A role from another stack often may read only the secrets whose names have a certain prefix. */
function listSecretReplacements(stack: LinkedTarget, group: StackGroup): readonly Replacement[] {
  const toNamed = (target: LinkedTarget) => ({
    ...target,
    name: target.stackName,
    sources: getTargetSources(target.files),
  });
  const secrets = listSecretParameters(toNamed(stack));
  if (secrets.length === 0) return [];
  const [own, ...imported] = [
    stack,
    ...group.stacks.filter((other) => isListedDependency(stack, other)),
  ].map((target) => findReadableSecretPrefix(toNamed(target)));
  const prefix = own ?? imported.find((text) => text !== undefined);
  return secrets
    .filter(({ hasDefault }) => hasDefault || (own === undefined && prefix !== undefined))
    .map(({ name }) => ({
      name,
      value: formatArn('secretsmanager', stack.place, `secret:${prefix ?? ''}${name}-AbCdEf`),
      reason: `a container needs this secret${prefix === undefined ? '' : ', and its name is assumed to fit the policy'}`,
      guessed: prefix !== undefined,
    }));
}

/** If a condition reads the parameter, 0 can mean that there is no rule. */
function listZeroPriorities(stack: LinkedTarget) {
  const { body } = stack.template;
  const used = viewStack(expandTarget(stack))
    .listResources()
    .filter(({ type }) => type === 'AWS::ElasticLoadBalancingV2::ListenerRule')
    .map(({ properties }) => getAtPath(properties, ['Priority', 'Ref']));
  return Object.entries(toObject(body['Parameters'])).flatMap(([name, declaration]) => {
    const { Default, MaxValue = PRIORITY_MAX, AllowedValues } = toObject(declaration);
    const max = Math.min(Number(MaxValue), PRIORITY_MAX);
    const isFree = AllowedValues === undefined && max > 0;
    const isZero = used.includes(name) && String(Default) === '0' && isFree;
    return isZero && !JSON.stringify(body['Conditions'] ?? {}).includes(`"${name}"`)
      ? { name, max }
      : [];
  });
}

function toChoice(stackName: string, { name, reason, guessed }: Replacement): ProjectChoice {
  return {
    kind: 'parameters',
    subject: `${stackName}/${name}`,
    chosen: 'a placeholder',
    reason: `${reason}; set it with --parameter-overrides ${name}=<value>`,
    ...(guessed && { guessed }),
  };
}

function applyReplacements(stack: LinkedTarget, list: readonly Replacement[]): LinkedTarget {
  const values = Object.fromEntries(list.map(({ name, value }) => [name, value]));
  const inventions = list.map(({ name, value }) => ({ kind: 'parameter', name, value }) as const);
  return {
    ...stack,
    parameters: { ...stack.parameters, ...values },
    doubtedDefaults: list.flatMap(({ name, isDoubted }) => (isDoubted ? name : [])),
    invented: [...(stack.invented ?? []), ...Object.values(values)],
    inventions: [...(stack.inventions ?? []), ...inventions],
  };
}

/** Gives the parameters the defaults of their template again. */
export function restoreDefaults(stack: LinkedTarget, names: readonly string[]): LinkedTarget {
  return {
    ...stack,
    parameters: Object.fromEntries(
      Object.entries(stack.parameters).filter(([name]) => !names.includes(name)),
    ),
    inventions: (stack.inventions ?? []).filter(({ name }) => !names.includes(name)),
  };
}
