import { computeDigest } from '../../../base/common/index.ts';
import {
  isOutside,
  OUTSIDE_REASON,
  readFileSync,
  resolve,
  statSync,
} from '../../../base/host/index.ts';
import {
  type BaseImage,
  type BuildPrerequisites,
  loadInstructionParser,
} from '../../../input/images/index.ts';
import type { DockerDaemon } from '../client/daemon.ts';
import { findLocalImage } from '../client/images.ts';
import { BUILD_REPOSITORY, type BuildTag, formatBuildTag, reuseBuild } from './build-tags.ts';
import { type BuildSource, runBuild, toBuildArguments } from './command.ts';
import { type BuildFailure, parseBuildFailure, parseBuildStep } from './failure.ts';
import type { BuildPaths } from './local-context.ts';
import { withLocalContext } from './local-context.ts';
import { withholdCredentials } from './withhold-credentials.ts';

export interface ImageBuild extends BuildSource, BuildPrerequisites {
  /** The local builds of its base images, by how the Dockerfile refers to them. */
  readonly baseImages?: ReadonlyMap<string, { readonly id: string; readonly tag: string }>;
  /** The template's name for the image. */
  readonly reference: string;
  /** Identifies the content of a CDK asset. Without it, only the builder's own cache applies. */
  readonly hash?: string;
}

export type BuildResult =
  /** `image` is a local name that changes whenever the content does. */
  | { readonly image: string; readonly isCached: boolean }
  /** `base` is set if the build of that base image failed. */
  | { readonly failure: BuildFailure; readonly lineText: string; readonly base?: BaseImage };

interface BuildOptions {
  readonly tag: BuildTag;
  readonly env: NodeJS.ProcessEnv;
  readonly stateDir?: string | undefined;
  readonly signal: AbortSignal;
  /** @param withheld - The inputs that the build does not get, because they hold AWS credentials */
  onStart(withheld: readonly string[]): void;
  onStep(instruction: string): void;
}

export function digestBuildInputs({ hash, directory, ...source }: ImageBuild): string {
  const content = hash ?? [source.reference, resolve(directory)];
  const bases = [...(source.baseImages?.values() ?? [])].map(({ id }) => id);
  const inputs = JSON.stringify([
    content,
    toBuildArguments({ directory, ...source }, ''),
    ...bases,
  ]);
  return computeDigest('sha256', inputs).slice(0, 24);
}

/** Builds an image with the daemon's CLI, unless it is an asset that the daemon already has. */
export async function buildImage(
  daemon: DockerDaemon,
  build: ImageBuild,
  { tag, env, signal, stateDir, onStart, onStep }: BuildOptions,
): Promise<BuildResult> {
  const { directory, dockerFile, hash, reference } = build;
  // The hash of an asset does not cover its base images.
  const cached =
    hash === undefined || build.bases ? undefined : await findAsset(daemon, reference, tag);
  if (cached !== undefined) return { image: cached, isCached: true };
  const name = `${BUILD_REPOSITORY}:${formatBuildTag(tag)}`;
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory())
    return createLocalFailure(`The build context ${directory} does not exist`);
  if ([directory, resolve(directory, dockerFile)].some(isOutside))
    return createLocalFailure(`Cannot build ${reference} from ${directory}: ${OUTSIDE_REASON}`);
  const safe = withholdCredentials(build, env);
  if (safe === undefined)
    return createLocalFailure(`A build from ${directory} could read your AWS credentials`);
  onStart(safe.withheld);
  const builder = daemon.info.isPodman ? 'podman' : 'docker';
  const toArguments = ({ dockerFile: file, context }: BuildPaths): readonly string[] =>
    toBuildArguments({ ...safe.source, dockerFile: file }, name, context);
  const run = await withLocalContext(build, { stateDir, builder }, (paths, copyContext) =>
    runBuild(toArguments(paths), {
      ...(copyContext && { prepareLegacyBuild: async () => toArguments(await copyContext()) }),
      cwd: resolve(directory),
      // The client does not look for every socket that we do.
      env: process.platform === 'win32' ? env : { ...env, DOCKER_HOST: daemon.address },
      signal,
      isPodman: daemon.info.isPodman === true,
      onLine(line) {
        const step = parseBuildStep(line);
        if (step !== undefined) onStep(step);
      },
    }),
  );
  if (run.exitCode !== 0) {
    const file = resolve(directory, dockerFile);
    const exists = statSync(file, { throwIfNoEntry: false })?.isFile();
    const text = exists ? readFileSync(file, 'utf8') : '';
    const instructions = (await loadInstructionParser())(text);
    const parsed = parseBuildFailure(run, instructions, text);
    const failing = instructions.find(({ line }) => line === parsed.line)?.text ?? '';
    const failure = blameOmittedInputs(blameWithheldInputs(parsed, safe.withheld), build, failing);
    return { failure, lineText: text.split(/\r?\n/)[(failure.line ?? 1) - 1] ?? '' };
  }
  const built = await findLocalImage(daemon, name);
  if (built === undefined)
    return createLocalFailure(`The builder did not load the image into ${daemon.address}`);
  return { image: built.id, isCached: false };
}

/** `cdk deploy` leaves an asset under the template's name. */
async function findAsset(
  daemon: DockerDaemon,
  reference: string,
  tag: BuildTag,
): Promise<string | undefined> {
  return (await findLocalImage(daemon, reference)) ? reference : reuseBuild(daemon, tag);
}

/** Only a syntax error is certain to occur with those inputs too. */
function blameWithheldInputs(failure: BuildFailure, withheld: readonly string[]): BuildFailure {
  if (withheld.length === 0 || failure.cause === 'syntax') return failure;
  const message = `${failure.message} (to protect your AWS credentials, the build ran without ${withheld.join(' and ')})`;
  return { ...failure, cause: 'machine', message };
}

function createLocalFailure(message: string): BuildResult {
  return { failure: { cause: 'machine', message, line: undefined, output: [] }, lineText: '' };
}

/** A step that uses an input that only the pipeline has can succeed there. */
function blameOmittedInputs(
  failure: BuildFailure,
  { omittedArguments = {}, buildOptions = [] }: ImageBuild,
  instruction: string,
): BuildFailure {
  const words = [instruction, failure.message, ...failure.output].join(' ').split(/\W+/);
  const names = Object.entries(omittedArguments)
    .filter(([name, variables]) => [name, ...variables].some((one) => words.includes(one)))
    .map(([name]) => `the argument ${name}`);
  const [, mount] = /--mount=\S*type=(secret|ssh)/.exec(instruction) ?? [];
  if (mount && !buildOptions.some((option) => option.startsWith(`--${mount}`)))
    names.push(`--${mount}`);
  if (names.length === 0 || failure.cause === 'syntax') return failure;
  const message = `${failure.message} (the build ran without ${names.join(' and ')}, which only the pipeline has)`;
  return { ...failure, cause: 'machine', message };
}
