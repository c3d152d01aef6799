// Reduces what an environment reads to a digest that is equal in two copies of a project.

import { computeDigest, isGuess } from '../../../base/common/index.ts';
import { listSpellings, toForwardSlashes } from '../../../base/host/index.ts';
import type { LinkedTarget } from '../../../deploy/planning/parameter-sources.ts';
import { toDeployRequest } from '../../../deploy/project/deploy-request.ts';
import type { LoadedProject } from '../../../deploy/project/load-project.ts';
import { openTemplates } from '../../../deploy/project/open-templates.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { INCLUDE, readsFiles } from '../../../deploy/targets/nested-template.ts';
import { readScenario } from '../../../deploy/targets/targets.ts';
import {
  listChangedFiles,
  type Project,
  type ProjectFiles,
} from '../../../input/discovery/index.ts';
import { prepareGroups } from '../open/prepare-groups.ts';

const DATA_FILE = /\.(json|ya?ml|template|cfn|txt)$/i;

export interface Inputs {
  readonly digest: string;
  mentions(term: string): boolean;
  /** Whether a template has nested stacks or includes files. */
  readonly readsFiles: boolean;
  /** Whether it may name a file outside its directory. */
  readonly leavesDirectory: boolean;
}

function summarizeInputs(text: string): Inputs {
  return {
    digest: computeDigest('sha256', text),
    mentions: (term) => text.includes(term),
    readsFiles: readsFiles(text),
    leavesDirectory: text.includes('../'),
  };
}

/** Gives each stack its own inputs, and those of all stacks that share an account with it. */
export async function describeInputs(
  version: LoadedProject,
  { note, ...request }: CheckRequest,
): Promise<ReadonlyMap<string, Inputs>> {
  const { project, files } = version;
  const { scenario: file, ignore } = toDeployRequest(project, request);
  const scenario = readScenario(file);
  const opened = await openTemplates(project, request, scenario);
  const { groups } = await prepareGroups(opened.groups, version, request, scenario);
  const shorten = createShortener(project);
  const inputs = new Map<string, Inputs>();
  for (const { stacks, borrowed } of groups) {
    const text = JSON.stringify([stacks.map(listInputs), scenario, ignore], shorten);
    const summary = summarizeInputs(text);
    for (const { stackName } of stacks)
      if (!borrowed?.includes(stackName)) inputs.set(stackName, summary);
  }
  for (const { name, template, parametersFile, parameters, unread } of project.stacks) {
    if (inputs.has(name)) continue;
    const texts = [template, parametersFile, unread?.path].map((path) => path && files.read(path));
    inputs.set(name, summarizeInputs(JSON.stringify([name, texts, parameters])));
  }
  return inputs;
}

/** Describes the stacks of an assembly. A template has the hashes of its assets and nested stacks. */
export function describeAssembly(
  stacks: readonly LinkedTarget[],
  { project, files }: LoadedProject,
): string {
  const inputs = stacks.map((one) => [
    one.stackName,
    one.template.text,
    one.parameters,
    one.place,
    one.tags,
    one.profiles,
    one.pipelineDefinitions ?? [],
    one.lookedUp ?? {},
    one.artifact?.dependsOn,
    one.annotations?.map(({ title }) => title) ?? [],
  ]);
  return JSON.stringify(
    [inputs, project.ignore, project.scenario && files.read(project.scenario)],
    createShortener(project),
  );
}

/** Describes one stack, without the files that only a deployment reads. */
export function describeStack(stack: LinkedTarget, version: LoadedProject): string {
  return stack.fromAssembly
    ? describeAssembly([stack], version)
    : JSON.stringify(listInputs(stack), createShortener(version.project));
}

/** Returns a JSON replacer that makes paths relative to the project. */
function createShortener({ directory }: Project): (key: string, value: unknown) => unknown {
  const prefixes = listSpellings(directory).map((path) => `${path}/`);
  const shorten = (path: string) =>
    path.slice(prefixes.find((prefix) => path.startsWith(prefix))?.length);
  return (key, value) =>
    typeof value === 'string' && ['origin', 'file'].includes(key)
      ? shorten(toForwardSlashes(value))
      : value;
}

function listInputs(stack: LinkedTarget): readonly unknown[] {
  const { stackName, template, parameters, place, tags, profiles, origins = {} } = stack;
  return [
    [stackName, { file: template.file }, template.text, parameters, place, tags, profiles],
    [stack.dependsOn, stack.parameterSources, stack.openParameters, stack.previousParameters],
    stack.pipelineDefinitions ?? [],
    Object.keys(origins).filter((key) => isGuess(origins[key])),
    stack.annotations?.map(({ title }) => title),
  ];
}

/**
 * Only a deployment resolves nested templates, included files and the code that it runs. The
 * returned function says whether stacks with some inputs could read a changed file in that way.
 */
export function createIndirectChangeTest(
  base: ProjectFiles,
  head: ProjectFiles,
  { runtime, runFunctions }: CheckRequest,
  isSubdirectory: boolean,
): (inputs: Inputs) => boolean {
  // A build or a given image can differ in any way. Only the services that it affects are started.
  if (runtime === 'docker') return () => true;
  const runsCode = runFunctions === true;
  const isData = (path: string) => DATA_FILE.test(path);
  const has = (path: string, text: string) =>
    [head, base].some((files) => files.read(path)?.includes(text));
  let changed: readonly string[] | undefined;
  return (inputs) => {
    if (!runsCode && !inputs.readsFiles) return false;
    if (isSubdirectory && inputs.leavesDirectory) return true;
    changed ??= listChangedFiles(base, head, (path) => runsCode || isData(path)).filter(
      (path) => has(path, 'Resources') || !has(path, 'ParameterKey'),
    );
    if (runsCode || changed.length === 0) return changed.length > 0;
    return (
      changed.some((path) => has(path, 'Resources')) ||
      head.paths.some((path) => isData(path) && has(path, INCLUDE))
    );
  };
}
