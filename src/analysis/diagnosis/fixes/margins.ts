import type { FixCandidate } from '../../../base/findings/index.ts';
import type { FailedServiceSnapshot } from '../ecs/service-snapshot.ts';

/** Startup time and memory use vary between runs and machines. */
const USAGE_MARGIN = 1.25;
const DEPENDABLE_SHARE = 0.9;
const MIN_OVERHEAD_MEBIBYTES = 128;

/** Returns the limit that a fix must allow for a startup time or a memory use. */
export function addMargin(usage: number): number {
  return Math.ceil(usage * USAGE_MARGIN);
}

/**
 * Returns the memory that a fix may count on. The simulation assumes the most that instances
 * register, so that it reports no false failure. Published values are lower, and change with the
 * AMI: 96% of an r6id.xlarge, 95% of an m6i.large, 89% of a t3.micro and 81% of a t3.nano.
 */
export function getDependableMemory(mebibytes: number): number {
  const lowest = Math.min(mebibytes * DEPENDABLE_SHARE, mebibytes - MIN_OVERHEAD_MEBIBYTES);
  return Math.max(0, Math.floor(lowest));
}

/** Returns a caveat if the tasks fit on the service's instances only without a margin. */
export function checkInstanceMemory(
  { instances, view }: Pick<FailedServiceSnapshot, 'instances' | 'view'>,
  mebibytes: number,
): string | undefined {
  const fit = instances.reduce(
    (sum, { memoryMebibytes }) =>
      sum + Math.floor(getDependableMemory(memoryMebibytes) / mebibytes),
    0,
  );
  return instances.length === 0 || fit >= view.desiredCount ? undefined : TIGHT_MEMORY;
}

export const TIGHT_MEMORY = 'the tasks barely fit, and instances may register less memory on AWS';

/** @param allowedSeconds - The time that the fix allows for the container's start */
export function checkStartupTime(
  startupMs: number | undefined,
  allowedSeconds: number,
): string | undefined {
  if (startupMs === undefined) return 'the startup time of the container is unknown';
  const seconds = Math.ceil(startupMs / 1000);
  return addMargin(seconds) > allowedSeconds
    ? `the container needs ${seconds} s, which leaves too little margin`
    : undefined;
}

export function addCaveat(candidate: FixCandidate, caveat: string | undefined): FixCandidate {
  return caveat === undefined ? candidate : { ...candidate, caveat };
}
