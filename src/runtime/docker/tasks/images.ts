import type { ContainerDefinition } from '../../../aws/task-runtime/index.ts';
import {
  ContainerStartError,
  type ContainerTask,
  createStartError,
  getTaskPlatform,
  type ResolvedContainerValues,
  type TrackedTask,
} from '../../containers/index.ts';
import type { BuildDifferences } from '../build/differences.ts';
import type { DaemonInfo } from '../client/daemon.ts';
import { isConnectionLost, parseDaemonError } from '../client/errors.ts';
import { findLocalImage, type LocalImage } from '../client/images.ts';
import type { DockerContext } from '../context.ts';
import { describeMissingImage, findLocalPullProblem } from '../local-problems.ts';
import { checkPlatform, type PlatformSupport } from '../platforms.ts';
import { ImagePullError, waitForImage } from '../pulls.ts';
import { formatDaemonError } from './start-failure.ts';

export interface PreparedImage {
  /** The platform of the local image. */
  readonly platform: string;
  readonly support: PlatformSupport;
  readonly user: string | undefined;
  readonly differences?: BuildDifferences | undefined;
}

/**
 * Pulls an image if it is missing. Returns undefined if the pull was canceled.
 *
 * @throws ContainerStartError
 */
export async function ensureImage(
  context: DockerContext,
  { task, ending, closing }: TrackedTask,
  { name, unread, image: declared }: ContainerDefinition,
  { image, shownImage: shown, hidden, isReplaced }: ResolvedContainerValues,
): Promise<PreparedImage | undefined> {
  const platform = getTaskPlatform(task);
  const describe = async (found: LocalImage): Promise<PreparedImage> => ({
    platform: found.platform,
    user: found.user,
    differences: found.differences,
    support: await checkPlatform(context.daemon, task, image, found),
  });
  if (image === declared && !isReplaced && task.owner.invented?.includes(name)) {
    throw createStartError(name, `CannotPullContainerError: image ${shown} is a placeholder`, {
      text: `Image ${shown} is a placeholder, so it was not run`,
      hint: `Name its Dockerfile with --dockerfile ${name}=<path>, or its image with --image ${name}=<image>.`,
    });
  }
  try {
    const local = await findLocalImage(context.daemon, image);
    if (local !== undefined) return await describe(local);
    if (image.startsWith('sha256:') || Object.values(task.owner.built ?? {}).includes(image)) {
      throw createStartError(name, `CannotPullContainerError: image ${shown} was removed`, {
        text: `The local build of image ${shown} was removed from the Docker daemon`,
        hint: 'Deploy the stack again to rebuild it.',
      });
    }
    const signal = AbortSignal.any([ending.signal, closing]);
    if (!(await waitForImage(context, { image, shown, platform }, signal))) return undefined;
    const pulled = await findLocalImage(context.daemon, image);
    if (pulled !== undefined) return await describe(pulled);
  } catch (error) {
    if (error instanceof ContainerStartError) throw error;
    const cause = error instanceof ImagePullError ? error.cause : error;
    if (isConnectionLost(cause)) throw cause;
    const ecsHasLogin = unread.includes('repositoryCredentials');
    const isAnonymous = error instanceof ImagePullError && error.isAnonymous && !ecsHasLogin;
    const failure = parseDaemonError(cause);
    const reason = formatDaemonError('CannotPullContainerError', failure);
    const lacksPlatform = error instanceof ImagePullError && error.missingPlatform === platform;
    // A Linux daemon rejects Windows images whatever their manifest says.
    const isKnown =
      platform.startsWith('linux/') && (!task.spec.runsAnywhere || task.owner.instancePlatform);
    const failsOnAws = lacksPlatform && isKnown && !isReplaced;
    const problem = failsOnAws ? undefined : findLocalPullProblem(image, failure, isAnonymous);
    const key = task.local?.[name]?.key;
    // The configuration cannot replace what --image names.
    const canReplace = key !== undefined && !Object.values(task.owner.images).includes(image);
    const advised =
      problem && canReplace
        ? {
            ...problem,
            hint: `${problem.hint} If it is not your application, such as a sidecar, another image can run in its place, with containers.${key}.image in overcast-cfn.yml.`,
          }
        : problem;
    throw createStartError(name, reason, advised).redact(hidden);
  }
  const reason = `CannotPullContainerError: image ${shown} is absent after it was pulled`;
  throw createStartError(name, reason, describeMissingImage(shown));
}

export function listImageAssumptions(
  { spec, owner, local }: ContainerTask,
  definition: ContainerDefinition,
  { isReplaced, shownImage }: ResolvedContainerValues,
  { platform, support, user, differences }: PreparedImage,
  { architecture }: DaemonInfo,
): readonly string[] {
  const { name, image: declaredImage } = definition;
  const wanted = getTaskPlatform({ spec, owner });
  const foreign = platform !== wanted;
  const omitted = Object.keys(differences?.omittedArguments ?? {});
  const emulated = !foreign && platform.split('/')[1] !== architecture;
  return [
    ...(isReplaced && shownImage !== local?.[name]?.image
      ? [`Image ${declaredImage} is replaced with ${shownImage} (--image)`]
      : []),
    ...(differences?.platform
      ? [
          `Container ${name} works on ${differences.platform} as it does here (this machine cannot emulate that reliably, so the image was built for ${platform})`,
        ]
      : []),
    ...(omitted.length > 0
      ? [
          `Container ${name} also works with the build arguments ${omitted.join(', ')} (no file has their values, so they were left out)`,
        ]
      : []),
    ...(foreign && !differences?.platform
      ? [`Container ${name} requests ${wanted} but runs the local ${platform} image`]
      : []),
    ...(support === 'unknown' && !isReplaced
      ? [`Image ${shownImage} supports ${wanted} (its manifest could not be read)`]
      : []),
    ...(emulated
      ? [`Container ${name} runs as ${platform} on ${architecture}, which requires emulation`]
      : []),
    ...listLowPortAssumptions(spec, definition, definition.user ?? user),
  ];
}

/** Fargate's rule is reproduced, and Docker allows low ports on EC2 as it does here. */
function listLowPortAssumptions(
  { networkMode, owner }: ContainerTask['spec'],
  { name, portMappings }: ContainerDefinition,
  user = 'root',
): readonly string[] {
  const port = portMappings.find(({ containerPort }) => containerPort > 0 && containerPort < 1024);
  const isAppRunner = owner?.split(':')[2] === 'apprunner';
  if (!port || /^(root|0)(:|$)/.test(user) || !(isAppRunner || networkMode === 'host')) return [];
  const reason = isAppRunner
    ? 'unconfirmed for App Runner, and Fargate allows only root'
    : 'in host mode, the container instance decides, and by default allows only root';
  return [`User ${user} of container ${name} may listen on port ${port.containerPort} (${reason})`];
}
