// Finds the entries under `containers` in the configuration that match no container.

import {
  type ContainerPlace,
  filterObjects,
  getAtPath,
  isEcsServiceType,
  listContainerKeys,
  type SourceSpan,
  suggestName,
} from '../../base/common/index.ts';
import { toFindingTarget } from '../../base/findings/index.ts';
import type { Project } from '../../input/discovery/index.ts';
import type { FindingResult, ResultDocument } from '../../output/result/index.ts';
import { findRootStack, type StackResult, toFindingResult } from '../../output/result/index.ts';
import { selectNamedStacks } from '../targets/stack-labels.ts';
import type { StackTarget } from '../targets/targets.ts';
import { renameKey } from './stack-labels.ts';

const CANDIDATES_SHOWN = 20;

/** Undefined stands for containers whose names are unknown. */
export function listContainerPlaces(
  result: ResultDocument,
  targets: readonly StackTarget[],
): readonly (ContainerPlace | undefined)[] {
  if (result.skippedStacks?.length || result.stacks.some(({ status }) => status === null))
    return [undefined];
  return result.stacks.flatMap((stack) => {
    const { stackName } = findRootStack(stack, result.stacks);
    const target = targets.find((one) => one.stackName === stack.stackName);
    const places = stack.resources.flatMap(({ type, logicalId: service }) =>
      listNames(type, service, stack, target).map((container) =>
        container === undefined ? undefined : { stackName, service, container },
      ),
    );
    // A stack that failed may not have reached its services.
    return stack.verdict === 'stable' || stack.parent !== null ? places : [undefined];
  });
}

/**
 * Reports the entries for a command that deploys only a part of the project. Those that can be for
 * another template or app are left out.
 */
export function listUnusedEntries(
  project: Project,
  { stacks, ...result }: ResultDocument,
  rename: (name: string) => string,
): readonly FindingResult[] {
  const { apps, candidates = [], containerSpans = {} } = project;
  // A crash for want of a test value is the usual effect of a wrong key.
  const places = stacks.flatMap((stack) =>
    stack.services.flatMap(({ logicalId: service, tasks }) =>
      tasks
        .flatMap(({ containers }) => containers)
        .map(({ name: container }) => ({
          stackName: findRootStack(stack, stacks).stackName,
          service: service ?? undefined,
          container,
        })),
    ),
  );
  if (places.length === 0 || result.interrupted) return [];
  const keys = places.flatMap(listContainerKeys);
  const words = new Set([
    ...stacks.flatMap(({ stackName, resources }) => [
      stackName,
      ...resources.map((one) => one.logicalId),
    ]),
    ...candidates.flatMap(({ stack, template }) => [stack.name, ...template.text.split(/[^\w-]+/)]),
    ...project.stacks.map(({ name }) => name),
  ]);
  // The stacks of an app are not known until it runs, and an App Runner container is called app.
  const mayBeElsewhere = (key: string): boolean =>
    apps.length > 0 || key.split('/').every((name) => words.has(name) || name === 'app');
  return Object.entries(containerSpans)
    .filter(([key]) => !keys.includes(renameKey(key, rename)) && !mayBeElsewhere(key))
    .map(([key, span]) => describeUnusedEntry(key, span, places, project));
}

function listNames(
  type: string,
  logicalId: string,
  { services }: StackResult,
  target: StackTarget | undefined,
): readonly (string | undefined)[] {
  if (type === 'AWS::AppRunner::Service') return ['app'];
  if (!isEcsServiceType(type)) return [];
  const tasks = services.filter((one) => one.logicalId === logicalId).flatMap((one) => one.tasks);
  if (tasks.length > 0)
    return tasks.flatMap(({ containers }) => containers.map(({ name }) => name));
  const read = (id: string, ...path: string[]) =>
    getAtPath(target?.template.body ?? {}, ['Resources', id, 'Properties', ...path]);
  const definition = String(read(logicalId, 'TaskDefinition', 'Ref'));
  const names = filterObjects(read(definition, 'ContainerDefinitions')).map(({ Name }) =>
    typeof Name === 'string' ? Name : undefined,
  );
  return names.length > 0 ? names : [undefined];
}

export function describeUnusedEntry(
  key: string,
  span: SourceSpan,
  places: readonly ContainerPlace[],
  { stacks }: Project,
): FindingResult {
  const [label = '', ...rest] = key.split('/');
  const fitting = rest[0] ? selectNamedStacks(stacks, label).map(({ name }) => name) : [];
  const choice =
    fitting[1] && `${label} fits several templates, so use one of ${fitting.join(', ')}. `;
  const candidates = [
    ...new Set(places.map(({ service, container }) => `${service}/${container}`)),
  ];
  const more = candidates.length - CANDIDATES_SHOWN;
  const suggestion = suggestName(key, places.flatMap(listContainerKeys));
  return toFindingResult({
    code: 'SETTING-NOT-USED',
    severity: 'warning',
    stackName: places[0]?.stackName ?? '',
    ...toFindingTarget(span, ['containers', key]),
    logicalId: null,
    title: `The entry containers.${key} matches no container`,
    evidence: [],
    hint: `${choice ?? (suggestion ? `Did you mean ${suggestion}? ` : '')}The services have these containers: ${candidates.slice(0, CANDIDATES_SHOWN).join(', ')}${more > 0 ? ` and ${more} more` : ''}.`,
  });
}
