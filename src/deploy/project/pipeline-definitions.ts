// Gives each stack the task definition files that a pipeline deploys to its services.

import {
  type Environment,
  filterObjects,
  formatChoices,
  type JsonObject,
  PLACEHOLDER_REGISTRY,
  suggestName,
  UserError,
} from '../../base/common/index.ts';
import {
  findEnvironmentName,
  keepBest,
  listTaskDefinitionUses,
  namesEnvironment,
  type ProjectChoice,
  readTaskDefinition,
  type TaskDefinitionUse,
} from '../../input/discovery/index.ts';
import { UNKNOWN } from '../../input/images/index.ts';
import { fillImageGaps, GAP, isImageToken } from '../../input/language/index.ts';
import type { PipelineDefinition } from '../targets/pipeline-definition.ts';
import { toDisplayPath } from '../targets/targets.ts';
import type { LoadedProject } from './load-project.ts';
import {
  type DeclaredService,
  listDeclaredServices,
  matchServices,
  type ServiceMatch,
  selectServices,
} from './match-services.ts';
import { resolveProjectPath } from './open-templates.ts';
import type { StackGroup } from './stack-groups.ts';

interface Candidate extends ServiceMatch {
  readonly use: TaskDefinitionUse;
  readonly contents: ReturnType<typeof readTaskDefinition>;
}

const ADVICE = 'choose under taskDefinitions in overcast-cfn.yml';

export function addPipelineDefinitions(
  groups: readonly StackGroup[],
  version: LoadedProject,
): { readonly groups: readonly StackGroup[]; readonly choices: readonly ProjectChoice[] } {
  const candidates = listCandidates(groups, version);
  if (candidates.length === 0) return { groups, choices: [] };
  const decided = candidates.map((one) => ({ ...one, ...decide(one, candidates, version) }));
  const used = decided.filter(({ choice }) => choice.chosen !== null);
  const define = (stack: StackGroup['stacks'][number]) => {
    const definitions = new Map<string, PipelineDefinition>();
    for (const {
      use,
      contents,
      services: [service],
    } of used.toReversed()) {
      const [stackName, ...path] = service?.id.split('/') ?? [];
      if (stackName !== stack.stackName || typeof contents === 'string') continue;
      definitions.set(path.join('/'), {
        ...contents,
        service: { nestedPath: path.slice(0, -1), logicalId: path.at(-1) ?? '' },
        file: toDisplayPath(resolveProjectPath(version.project, use.path)),
        request: fillImages(contents.request, stack.place),
        replaces: service?.definition,
        listener: service?.controller === 'CODE_DEPLOY' ? use.listener : undefined,
      });
    }
    const pipelineDefinitions = [...definitions.values()];
    return definitions.size === 0 ? stack : { ...stack, pipelineDefinitions };
  };
  // A file that is used needs no entry for its deployments in other environments.
  const choices = decided
    .filter((one) => used.includes(one) || used.every(({ use }) => use.path !== one.use.path))
    .map(({ choice }) => [`${choice.subject} ${choice.chosen}`, choice] as const);
  return {
    groups: groups.map((group) => ({ ...group, stacks: group.stacks.map(define) })),
    choices: [...new Map(choices).values()],
  };
}

function listCandidates(
  groups: readonly StackGroup[],
  version: LoadedProject,
): readonly Candidate[] {
  const { project, files } = version;
  if (groups.length === 0 || project.taskDefinitions?.length === 0) return [];
  const templates = [...(project.candidates ?? []), ...groups.flatMap(({ stacks }) => stacks)];
  const found = listTaskDefinitionUses(
    files,
    templates.map(({ template }) => template),
  );
  if (found.length === 0 && project.taskDefinitions === undefined) return [];
  const services = listDeclaredServices(groups, version);
  const discovered = found.map((use) => {
    const contents = readTaskDefinition(use, files);
    const request = typeof contents === 'string' ? {} : contents.request;
    return { use, contents, ...matchServices(use, request, services) };
  });
  return (
    project.taskDefinitions?.map(({ file, service }) => {
      // The pipeline's own edits of the file still apply.
      const own = discovered.filter(({ use }) => use.path === file);
      const named = selectServices(service, services);
      const [best] = keepBest(
        own,
        (one) =>
          Number(one.services.some((other) => named.includes(other))) * 4 +
          rateEnvironment(one.use, version),
      );
      const stated = best?.use ?? {
        path: file,
        replaced: [],
        reimaged: [],
        label: '',
        renders: [],
      };
      const use = { source: 'the configuration', ...stated, obstacle: undefined };
      const contents = readTaskDefinition(use, files);
      return { use, contents, services: named, score: 1, evidence: '' };
    }) ?? discovered
  );
}

/** Is positive if a deployment names the checked environment, and negative if it names another. */
function rateEnvironment(use: TaskDefinitionUse, { project }: LoadedProject): number {
  const { environment } = project;
  if (environment === undefined) return 0;
  for (const text of [use.path, `${use.service} ${use.cluster}`, use.label, use.source]) {
    if (namesEnvironment(text, environment)) return 1;
    if (findEnvironmentName(text) !== undefined) return -1;
  }
  return 0;
}

function decide(
  candidate: Candidate,
  all: readonly Candidate[],
  version: LoadedProject,
): { readonly choice: ProjectChoice } {
  const { use, contents, services, evidence } = candidate;
  const isConfigured = version.project.taskDefinitions !== undefined;
  const base = { kind: 'task-definition', subject: use.path } as const;
  const decline = (reason: string, alternatives?: readonly string[]) => ({
    choice: { ...base, chosen: null, reason, ...(alternatives && { alternatives }) },
  });
  const fit = (one: Candidate) => (isConfigured ? 0 : rateEnvironment(one.use, version));
  const [service, other] = services;
  if (typeof contents === 'string') return decline(contents);
  if (fit(candidate) < 0) return decline(`it is not for ${version.project.environment}`);
  if (service === undefined) return decline(`no checked service fits; ${ADVICE}`);
  if (other !== undefined)
    return decline(
      `several services fit; ${ADVICE}`,
      services.map(({ id }) => id),
    );
  const rivals = all.filter((one) => one.services.length === 1 && one.services[0] === service);
  const best = keepBest(keepBest(rivals, fit), ({ score }) => score);
  const paths = [...new Set(best.map((one) => one.use.path))];
  if (!best.includes(candidate)) return decline(`${paths.join(', ')} fits ${service.id} better`);
  if (paths.length > 1) return decline(`several files fit ${service.id}; ${ADVICE}`, paths);
  const reason = isConfigured
    ? 'listed in the configuration'
    : `${use.source} deploys it, and the ${evidence} matches`;
  return { choice: { ...base, chosen: service.id, reason } };
}

/** An image that only the pipeline knows gets a name that no container of a template has. */
function fillImages(request: JsonObject, place: Environment): JsonObject {
  const containers = filterObjects(request['containerDefinitions']).map((container) => {
    const { image = UNKNOWN, name } = container;
    const written = String(image);
    if (!written.includes(UNKNOWN) && !isImageToken(written)) return container;
    const label =
      String(name)
        .toLowerCase()
        .match(/[a-z\d]+/g)
        ?.join('-') ?? 'image';
    const repository = written.replace(/^[^/]*\/|[:@][^/]*$/g, '');
    const isNamed = written.includes('/') && !repository.includes(UNKNOWN);
    const filled = isNamed && fillImageGaps(written.replaceAll(UNKNOWN, GAP), label, place);
    return { ...container, image: filled || `${PLACEHOLDER_REGISTRY}/${label}:pipeline` };
  });
  return containers.length === 0 ? request : { ...request, containerDefinitions: containers };
}

/** @throws UserError `InvalidOption` unless each configured name selects one service of its own */
export function validateConfiguredServices(
  groups: readonly StackGroup[],
  version: LoadedProject,
): void {
  const { taskDefinitions = [] } = version.project;
  if (taskDefinitions.length === 0 || groups.length === 0) return;
  const services = listDeclaredServices(groups, version);
  const ids = services.map(({ id }) => id);
  const taken = new Set<DeclaredService>();
  for (const { service: name, span } of taskDefinitions) {
    const reject = (message: string, hint: string) =>
      new UserError('InvalidOption', message, { hint, span });
    const selected = selectServices(name, services);
    const [service, other] = selected;
    if (service === undefined) {
      const similar = suggestName(name, [...ids, ...ids.map((id) => id.replace(/.*\//, ''))]);
      throw reject(
        `The project has no ECS service named ${name}`,
        similar ? `Did you mean "${similar}"?` : `Use one of: ${formatChoices(name, ids)}.`,
      );
    }
    if (other !== undefined) {
      const hint = `Use one of: ${selected.map(({ id }) => id).join(', ')}.`;
      throw reject(`Several services are named ${name}`, hint);
    }
    if (taken.has(service)) {
      const hint = 'Remove one of the entries, or list each under its own environment.';
      throw reject(`Service ${name} has several task definition files`, hint);
    }
    taken.add(service);
  }
}
