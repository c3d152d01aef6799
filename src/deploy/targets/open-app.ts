import { UserError } from '../../base/common/index.ts';
import { existsSync, join } from '../../base/host/index.ts';
import { readContextSubnets } from '../../input/assembly/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { addGivenImages, markUnusedImages } from './given-images.ts';
import { addImageProfiles, describeUnusedDockerfiles } from './image-profiles.ts';
import { openTargets, type StackTarget, type TargetOptions, type Targets } from './targets.ts';

/** What the project of a target says about its stacks. Only the public `deploy` and `diff` have it. */
export interface ProjectInputs {
  addValues?(stacks: readonly StackTarget[], options: TargetOptions): Promise<Targets['stacks']>;
  addImages(stacks: readonly StackTarget[]): Promise<Targets>;
}

type AppOptions = TargetOptions & {
  readonly runFunctions?: boolean;
  readonly project?: ProjectInputs;
};

/** Like `openTargets`, but first runs the CDK app if there is one, and adds image profiles. */
export async function openApp(
  options: AppOptions,
  scenario: Scenario | undefined,
): Promise<Targets> {
  const hasApp =
    options.app !== undefined ||
    (options.templateBody === undefined && isCdkProject(options.target));
  if (!hasApp && Object.keys(options.context ?? {}).length > 0) {
    throw new UserError('InvalidOption', `Cannot use --context with ${options.target}`, {
      hint: 'Context applies when a CDK app runs. Specify the directory of cdk.json, or add --app.',
    });
  }
  const opened = hasApp ? await synthesizeApp(options, scenario) : openTargets(options, scenario);
  const { project } = options;
  const valued = (await project?.addValues?.(opened.stacks, options)) ?? opened.stacks;
  // A parameter that names an image matters only with a base or with the project's builds.
  const named = { ...options, parameterOverrides: {} };
  const stacks = markUnusedImages(named, await addGivenImages(valued, named));
  const profiled = await addImageProfiles(stacks, options);
  const found = (await project?.addImages(profiled)) ?? { stacks: profiled, notes: [] };
  return {
    ...opened,
    stacks: found.stacks,
    notes: [...opened.notes, ...describeUnusedDockerfiles(valued, options), ...found.notes],
  };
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
  const synthesis = await runCdkApp({ ...options, ...paths, account, region, isRequested: true });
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
      ...stack,
      lookedUp: { ...stack.lookedUp, ...lookedUp },
      assumptions,
    })),
    notes: [...(isChosen ? [choice] : []), ...notes],
    appEnvironment: environment,
  };
}
