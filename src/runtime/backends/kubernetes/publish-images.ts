import { UserError } from '../../../base/common/index.ts';
import { UNREACHABLE_REGISTRY } from '../../containers/index.ts';
import {
  type BuildResult,
  connectToDaemon,
  isTransientPushError,
  parseDaemonError,
  pushImage,
} from '../../docker/index.ts';
import type { BuildOptions, NamedBuild } from '../backend.ts';
import { buildImages } from '../docker/build-images.ts';

/** One repository holds all images, because some registries do not create repositories on a push. */
const REPOSITORY = 'overcast-cfn-build';

/** Builds images with the local Docker daemon and pushes them. Results name them by digest. */
export async function publishImages(
  builds: readonly NamedBuild[],
  options: BuildOptions,
): Promise<ReadonlyMap<string, BuildResult>> {
  const { registry, note, signal } = options;
  const names = builds.map(({ name }) => name).join(', ');
  const subject = `${builds.length === 1 ? 'Image' : 'Images'} ${names}`;
  const replacements = builds.map(({ reference }) => `--image ${reference}=<image>`).join(' ');
  const alternative = `Or use images that the cluster can pull: ${replacements}`;
  if (registry === undefined) {
    throw new UserError(
      'InvalidOption',
      `${subject} must be built and pushed, which requires --registry`,
      {
        hint: `Add --registry with a repository prefix that the cluster can pull from. ${alternative}`,
      },
    );
  }
  const daemon = await connectToDaemon(process.env).catch((error: unknown) => {
    if (!(error instanceof UserError)) throw error;
    throw new UserError('EngineUnavailable', `${subject} cannot be built: ${error.message}`, {
      hint: `Start Docker, or set DOCKER_HOST. ${alternative}`,
      cause: error,
    });
  });
  const results = new Map(await buildImages(builds, options));
  if ([...results.values()].some((result) => 'failure' in result)) return results;
  const repository = `${registry}/${REPOSITORY}`;
  for (const { reference, name } of builds) {
    const built = results.get(reference);
    if (signal.aborted || built === undefined || 'failure' in built) break;
    const onStart = () => note?.(`Pushing ${name} to ${repository}`);
    try {
      const image = await pushImage(daemon, built.image, repository, {
        env: process.env,
        signal,
        onStart,
      });
      results.set(reference, { ...built, image });
    } catch (error) {
      if (signal.aborted) break;
      const message = `Image ${name} cannot be pushed to ${repository}: ${parseDaemonError(error).message}`;
      throw new UserError('EngineUnavailable', message, {
        hint: `${suggestPushFix(registry, error)} ${alternative}`,
        cause: error,
      });
    }
  }
  return results;
}

function suggestPushFix(registry: string, error: unknown): string {
  const [host] = registry.split('/');
  if (isTransientPushError(error))
    return `The registry failed to store the image in several attempts. Check the log and the free space of ${host}, and run the command again.`;
  if (UNREACHABLE_REGISTRY.test(parseDaemonError(error).message))
    return `Check that the Docker daemon can reach ${host}.`;
  return `Run "docker login ${host}", and check that the repository exists.`;
}
