// Lets `explain` choose one stack of a project, and check it. No program of the project runs.

import { devNull } from 'node:os';
import { sep } from 'node:path';
import { toObject, UserError } from '../../base/common/index.ts';
import { join, noteSecrets, readFileSync, relative } from '../../base/host/index.ts';
import { addProjectImages } from '../../deploy/project/group-images.ts';
import {
  discoverFiles,
  type LoadedProject,
  loadEnvironment,
  loadProject,
  selectOnlyEnvironment,
} from '../../deploy/project/load-project.ts';
import { keepStacks } from '../../deploy/project/named-template.ts';
import { listHiddenValues } from '../../deploy/project/sourced-secrets.ts';
import type { CheckRequest } from '../../deploy/requests/index.ts';
import { readScenario, type StackTarget } from '../../deploy/targets/targets.ts';
import { openWorkspace } from '../../deploy/workspace/workspace.ts';
import {
  isModified,
  listAncestors,
  readHistory,
  resolveRevision,
} from '../../input/discovery/index.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { withTemporaryDirectory } from '../stacks/index.ts';
import { resolveArgument } from './load/resolve-argument.ts';
import { openProject } from './open/open-project.ts';
import { checkProject } from './run-check.ts';

/** A root stack with the values that its project gives it. */
export interface CheckableStack {
  readonly target: StackTarget;
  /** Set if the name of the stack selected another environment than the default one. */
  readonly environment: string | undefined;
  /**
   * @param deployed - The parameter values on AWS, which replace those of the project
   * @param base - The commit from which the stack is updated
   */
  check(deployed: StackTarget['parameters'], base?: string): Promise<ResultDocument>;
  /** Returns the target with the Dockerfiles of its images. */
  findImages(): Promise<StackTarget>;
  /** Lists the commits before the last changes of the template, the latest first. */
  listBases(): readonly string[];
}

interface StackRequest extends CheckRequest {
  /** Reads only the template that `directory` names, and no configuration. */
  readonly isolated?: true;
}

interface ProjectStacks {
  readonly stacks: readonly CheckableStack[];
  /** Why each other template or app could not be read. */
  readonly problems: readonly string[];
}

/**
 * @param stackName - Selects the environment that deploys a stack of this name
 * @throws UserError if the project or an option is invalid
 */
export async function openProjectStacks(
  { isolated, ...input }: StackRequest,
  stackName: string | undefined,
): Promise<ProjectStacks> {
  const given = resolveArgument({ ...input, synthesize: false, purpose: { kind: 'explain' } });
  const found = await (isolated ? loadAlone(given) : loadProject(given));
  const environment = await findEnvironment(found, given, stackName);
  const request = environment
    ? { ...given, environment }
    : (selectOnlyEnvironment(found, given) ?? given);
  const loaded =
    request === given ? found : await loadEnvironment(found, request.environment, request);
  noteSecrets(listHiddenValues(loaded));
  const { project } = loaded;
  const { groups, unchecked } = await openProject(
    project,
    request,
    readScenario(request.scenario),
    devNull,
  );
  const stacks = groups.flatMap(({ stacks: targets, app, borrowed = [] }) =>
    targets
      .filter((target) => !borrowed.includes(target.stackName))
      .map(
        (target): CheckableStack => ({
          target,
          environment,
          async findImages() {
            const all = (await addProjectImages(groups, loaded, request)).groups;
            const isOwn = (one: StackTarget) => one.stackName === target.stackName;
            return all.flatMap((group) => group.stacks).find(isOwn) ?? target;
          },
          listBases: () => (app || isolated ? [] : listBases(project.directory, target)),
          async check(deployed, base) {
            const roots = project.stacks.filter(({ name }) => !app && name === target.stackName);
            const part = {
              ...keepStacks(project, roots),
              apps: app ? [app] : [],
              isPartial: true as const,
            };
            const declared = toObject(target.template.body['Parameters']);
            const values = Object.entries({ ...deployed, ...request.parameterOverrides });
            const parameterOverrides = Object.fromEntries(
              values.filter(([name]) => Object.hasOwn(declared, name)),
            );
            const options = { ...request, parameterOverrides };
            const run = (given: CheckRequest, outdir: string) =>
              checkProject(openWorkspace({}), { ...loaded, project: part }, given, outdir);
            const { result } = await (base === undefined
              ? run(options, devNull)
              : withTemporaryDirectory((outdir) => run({ ...options, base }, outdir)));
            return result;
          },
        }),
      ),
  );
  const problems = unchecked.flatMap(
    ({
      origin,
      result: {
        diagnosis: [first],
      },
    }) =>
      first
        ? `${origin}: ${first.title}${first.code === 'APP-NOT-SYNTHESIZED' ? '. Run "cdk synth" first' : ''}`
        : [],
  );
  return { stacks, problems };
}

/** An update usually fails with the change that was made last. */
const BASES_TRIED = 3;

function listBases(directory: string, { template }: StackTarget): readonly string[] {
  try {
    const head = resolveRevision(directory, 'HEAD');
    const path = head.prefix + relative(directory, template.file).replaceAll(sep, '/');
    const earlier = listAncestors(readHistory(head), (one) => one === path);
    return [...(isModified(head, path) ? [head.commit] : []), ...earlier].slice(0, BASES_TRIED);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return []; // The project has no history.
  }
}

/** Prefers the environment that states the name to the only one whose own name is a word of it. */
async function findEnvironment(
  loaded: LoadedProject,
  request: CheckRequest,
  stackName: string | undefined,
): Promise<string | undefined> {
  const deploys = ({ project }: LoadedProject): boolean =>
    project.stacks.some(({ name }) => name === stackName);
  if (stackName === undefined || loaded.project.stacks.length === 0 || deploys(loaded))
    return undefined;
  const all = loaded.project.deployments.map(({ environment }) => environment);
  for (const environment of all)
    if (deploys(await loadEnvironment(loaded, environment, request))) return environment;
  const [only, other] = all.filter((one) =>
    `-${stackName}-`.toLowerCase().includes(`-${one.toLowerCase()}-`),
  );
  return other === undefined ? only : undefined;
}

function loadAlone(request: CheckRequest): Promise<LoadedProject> {
  const { directory = '.', templates: [named = ''] = [] } = request;
  const text = readFileSync(join(directory, named), 'utf8');
  const read = (path: string): string | undefined => (path === named ? text : undefined);
  return discoverFiles(
    { directory, named: [named], paths: [named], unread: new Map(), read },
    request,
  );
}
