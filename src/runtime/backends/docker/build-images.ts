import {
  type BuildResult,
  type BuildTag,
  buildImage,
  connectToDaemon,
  createDaemonUnavailableError,
  type DockerDaemon,
  digestBuildInputs,
  isDaemonUnusable,
  parseDaemonError,
  removeOldBuilds,
  toSeries,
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
  const { holders, note, signal } = options;
  const builtAtMs = Date.now();
  const remaining = builds.values();
  const work = async (): Promise<void> => {
    for (const build of remaining) {
      if (signal.aborted) return;
      const inputs = digestBuildInputs(build);
      const tag = { inputs, series: toSeries(build.subject), builtAtMs, holder: holders.own };
      const pending = started.get(inputs) ?? buildWithProgress(daemon, build, tag, options);
      started.set(inputs, pending);
      results.set(build.reference, await pending);
    }
  };
  try {
    await Promise.all(Array.from({ length: CONCURRENT_BUILDS }, work));
  } catch (error) {
    throw isDaemonUnusable(error) ? createDaemonUnavailableError(daemon.address, error) : error;
  }
  if (!signal.aborted)
    await removeOldBuilds(daemon, holders, builtAtMs).catch((error: unknown) =>
      note?.(`Earlier builds were not removed: ${parseDaemonError(error).message}`),
    );
  return results;
}

async function buildWithProgress(
  daemon: DockerDaemon,
  build: NamedBuild,
  tag: BuildTag,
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
      tag,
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
