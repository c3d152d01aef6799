import {
  type ContainerEntries,
  type LocalSettings,
  toObject,
  UserError,
} from '../../base/common/index.ts';
import { existsSync, join } from '../../base/host/index.ts';
import { readContextSubnets } from '../../input/assembly/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { FindingResult, ResultDocument } from '../../output/result/index.ts';
import type { StackSource } from '../../runtime/world/index.ts';
import type { DeployRequest } from '../requests/index.ts';
import type { SetupProject } from '../requests/setup-project.ts';
import type { CdkSynthesis } from './cdk/synthesize.ts';
import { addGivenImages, markUnusedImages } from './given-images.ts';
import { addImageProfiles, describeUnusedDockerfiles } from './image-profiles.ts';
import { addLookedUpParameters } from './looked-up-parameters.ts';
import type { ProjectValues } from './resolve-target.ts';
import { openTargets, type StackTarget, type TargetOptions, type Targets } from './targets.ts';

/** What the project of a target says about its stacks. Only the public `deploy` and `diff` have it. */
export interface ProjectInputs {
  /** The options of the command, before those of the project were added. */
  readonly given?: StackSource['options'];
  /** @throws UserError if a source of the values is malformed */
  readValues?(): ProjectValues;
  addImages(stacks: readonly StackTarget[]): Promise<Targets>;
  /** Does the same as in `DockerProject`, with what `addImages` has read. */
  readonly listUnusedEntries?: DockerProject['listUnusedEntries'];
  /** Reads the whole project. Returns undefined, after a note, if that fails. */
  openForDocker(): Promise<DockerProject | undefined>;
}

/** What a project gives a deployment in Docker. */
export interface DockerProject extends SetupProject {
  readonly containers: ContainerEntries;
  /** Reports the keys of `containers` that match no container of the result or of another template. */
  listUnusedEntries(result: ResultDocument): readonly FindingResult[];
  readonly local: LocalProject | undefined;
  /** Returns the target's stack after those that it depends on, each with the project's values. */
  listLinkedStacks(): Promise<readonly StackTarget[]>;
  readonly directory: string;
  /** The parameter values that the project's scripts and pipelines give the target. */
  readonly pipelineValues: { readonly [name: string]: unknown };
  /** The `images` entries of the configuration. */
  readonly listedImages: readonly { readonly image: string; readonly dockerfile: string }[];
  /** A project without a Dockerfile takes those of the repository around it. */
  addBuilds(
    stacks: readonly StackTarget[],
    dockerfiles: DeployRequest['dockerfiles'],
  ): Promise<readonly StackTarget[]>;
}

/** The settings of a project that only containers get, and the stacks that they can need. */
export interface LocalProject {
  readonly settings: LocalSettings;
  /** For each need of the settings, the names of the stacks whose templates have its resource. */
  readonly providers: readonly (readonly string[])[];
  /** All stacks of the change, in `check`. */
  readonly checkedStacks?: readonly StackTarget[];
  /** Whether a CDK app that is not the target can have such a resource. */
  readonly hasOtherApps: boolean;
  /** Each stack follows those that it depends on. */
  openStacks(): Promise<readonly StackTarget[]>;
}

export type AppOptions = TargetOptions & {
  readonly runFunctions?: boolean;
  readonly ignoresUndeclared?: true;
  readonly project?: ProjectInputs;
  /** Can return an earlier synthesis instead of calling `synthesize`. */
  readonly reuseSynthesis?: (
    directory: string,
    synthesize: () => Promise<CdkSynthesis>,
  ) => Promise<CdkSynthesis>;
};

export function runsApp({
  app,
  templateBody,
  target,
}: Pick<AppOptions, 'app' | 'templateBody' | 'target'>): boolean {
  return app !== undefined || (templateBody === undefined && isCdkProject(target));
}

/** Like `openTargets`, but first runs the CDK app if there is one, and adds image profiles. */
export async function openApp(
  options: AppOptions,
  scenario: Scenario | undefined,
): Promise<Targets> {
  const hasApp = runsApp(options);
  if (!hasApp && Object.keys(options.context ?? {}).length > 0) {
    throw new UserError('InvalidOption', `Cannot use --context with ${options.target}`, {
      hint: 'Context applies when a CDK app runs. Specify the directory of cdk.json, or add --app.',
    });
  }
  const { project } = options;
  const all = { ...options, projectValues: project?.readValues?.() };
  const opened = hasApp ? await synthesizeApp(all, scenario) : openTargets(all, scenario);
  const declared = options.ignoresUndeclared ? omitUndeclared(opened) : opened;
  // A parameter that names an image matters only with a base or with the project's builds.
  const named = { ...options, parameterOverrides: {} };
  const stacks = markUnusedImages(named, await addGivenImages(declared.stacks, named));
  const profiled = await addImageProfiles(stacks, options);
  const found = (await project?.addImages(profiled)) ?? { stacks: profiled, notes: [] };
  return {
    ...opened,
    stacks: found.stacks,
    notes: [
      ...declared.notes,
      ...describeUnusedDockerfiles(declared.stacks, options),
      ...found.notes,
    ],
  };
}

/** The AWS CLI sends only the overrides that the template declares. */
function omitUndeclared({ stacks, notes }: Targets): Targets {
  const ignored = new Set<string>();
  const declared = stacks.map((stack) => {
    const names = Object.keys(toObject(stack.template.body['Parameters']));
    const entries = Object.entries(stack.parameters);
    for (const [name] of entries) if (!names.includes(name)) ignored.add(name);
    return {
      ...stack,
      parameters: Object.fromEntries(entries.filter(([name]) => names.includes(name))),
    };
  });
  const note = `note: as in the AWS CLI, overrides that the template does not declare are ignored: ${[...ignored].join(', ')}`;
  return { stacks: declared, notes: ignored.size > 0 ? [...notes, note] : notes };
}

export function isCdkProject(path: string): boolean {
  return existsSync(join(path, 'cdk.json')) && !existsSync(join(path, 'manifest.json'));
}

async function synthesizeApp(
  options: AppOptions,
  scenario: Scenario | undefined,
): Promise<Targets> {
  const { runCdkApp } = await import('./cdk-app.ts'); // Most commands start no process.
  const { app, target, account = scenario?.account, region = scenario?.region } = options;
  const paths = app === undefined ? { directory: target } : { directory: '.', outdir: target };
  const run = () => runCdkApp({ ...options, ...paths, account, region, isRequested: true });
  const synthesis = await (options.reuseSynthesis?.(paths.directory, run) ?? run());
  const { directory, environment, source, reason, assumptions } = synthesis;
  const isChosen = source === 'cache' || source === 'variables';
  const chosen = isChosen && { account: environment.accountId, region: environment.region };
  const rejectsAnnotations = app === undefined && synthesis.command !== undefined;
  const { stacks, notes } = openTargets(
    { ...options, ...chosen, target: directory, rejectsAnnotations },
    scenario,
  );
  const lookedUp = readContextSubnets(paths.directory);
  const choice = `Using account ${environment.accountId} in ${environment.region} (${reason})`;
  return {
    stacks: stacks.map((stack) => ({
      ...addLookedUpParameters(stack, paths.directory),
      lookedUp: { ...stack.lookedUp, ...lookedUp },
      assumptions,
    })),
    notes: [...(isChosen ? [choice] : []), ...notes],
    appEnvironment: environment,
  };
}
