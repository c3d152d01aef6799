import {
  type BuildResult,
  buildImage,
  connectToDaemon,
  createDaemonUnavailableError,
  type DockerDaemon,
  isDaemonUnusable,
  toBuildTag,
} from '../../docker/index.ts';
import type { BuildOptions, NamedBuild } from '../backend.ts';

const CONCURRENT_BUILDS = 4;
const NOTE_EVERY_MS = 5_000;
const STEP_LENGTH_MAX = 60;

/** Returns the results by image reference. Builds that had not started when canceled have none. */
export async function buildImages(
  builds: readonly NamedBuild[],
  options: BuildOptions,
): Promise<ReadonlyMap<string, BuildResult>> {
  const daemon = await connectToDaemon(process.env);
  const results = new Map<string, BuildResult>();
  const started = new Map<string, Promise<BuildResult>>(); // Environments can share an asset.
  const remaining = builds.values();
  const work = async (): Promise<void> => {
    for (const build of remaining) {
      if (options.signal.aborted) return;
      const tag = toBuildTag(build);
      const pending = started.get(tag) ?? buildWithProgress(daemon, build, options);
      started.set(tag, pending);
      results.set(build.reference, await pending);
    }
  };
  try {
    await Promise.all(Array.from({ length: CONCURRENT_BUILDS }, work));
  } catch (error) {
    throw isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error;
  }
  return results;
}

async function buildWithProgress(
  daemon: DockerDaemon,
  build: NamedBuild,
  { note, signal }: BuildOptions,
): Promise<BuildResult> {
  const startMs = performance.now();
  const formatElapsed = (): string => `${((performance.now() - startMs) / 1000).toFixed(1)} s`;
  let step = 'preparing';
  const timer = setInterval(
    () => note?.(`Building ${build.name}: ${step} (${formatElapsed()})`),
    NOTE_EVERY_MS,
  );
  try {
    const result = await buildImage(daemon, build, {
      env: process.env,
      signal,
      onStart(withheld) {
        const without = ` without ${withheld.join(' and ')}, to protect your AWS credentials`;
        note?.(`Building ${build.name}${withheld.length > 0 ? without : ''}`);
      },
      onStep(text) {
        step = text.length > STEP_LENGTH_MAX ? `${text.slice(0, STEP_LENGTH_MAX)}…` : text;
      },
    });
    if ('image' in result && !result.isCached) note?.(`Built ${build.name} in ${formatElapsed()}`);
    return result;
  } finally {
    clearInterval(timer);
  }
}
