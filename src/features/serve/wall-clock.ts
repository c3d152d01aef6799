import type { EpochMs } from '../../base/common/index.ts';
import type { ClockSegment, World } from '../../runtime/world/index.ts';

/** Times before the oldest segment that is kept become approximate. */
const SEGMENTS_MAX = 1000;

/** Never decreases with `worldMs`. Without segments, the world follows the wall clock itself. */
export function toWallMs({ wallClock }: World, worldMs: EpochMs): EpochMs {
  const segments = wallClock?.segments ?? [];
  const index = segments.findLastIndex((segment) => segment.worldMs <= worldMs);
  const segment = segments[Math.max(0, index)];
  if (segment === undefined) return worldMs;
  const wallMs = Math.floor(segment.wallMs + (worldMs - segment.worldMs) / segment.speed);
  return Math.min(wallMs, segments[index + 1]?.wallMs ?? wallMs) as EpochMs;
}

/** Returns the time that the world should have reached at `wallMs`. */
export function toWorldMs({ wallClock, nowMs }: World, wallMs: EpochMs): EpochMs {
  const last = wallClock?.segments.at(-1);
  if (last === undefined) return Math.max(nowMs, wallMs) as EpochMs;
  const elapsedMs = Math.ceil(Math.max(0, wallMs - last.wallMs) * last.speed);
  return Math.max(nowMs, last.worldMs + elapsedMs) as EpochMs;
}

/** Makes simulated time continue from `wallMs`, without changing the timestamps of past events. */
export function restartClock(world: World, wallMs: EpochMs, speed: number): void {
  addSegment(world, { worldMs: (world.nowMs + 1) as EpochMs, wallMs, speed });
}

/** Makes the world reach `worldMs` without any wall time passing. */
export function skipClock(world: World, worldMs: EpochMs, speed: number): void {
  addSegment(world, { worldMs, wallMs: toWallMs(world, world.nowMs), speed });
}

/**
 * Gives timestamps to the time that other commands have simulated. It ends at `wallMs`, and is
 * compressed if it would otherwise overlap earlier events. Returns false if there is no such time.
 */
export function adoptSimulatedTime(world: World, wallMs: EpochMs): boolean {
  const { wallClock, nowMs } = world;
  if (wallClock === undefined) {
    addSegment(world, { worldMs: nowMs, wallMs, speed: 1 });
    return true;
  }
  const spanMs = nowMs - wallClock.reachedMs;
  if (spanMs <= 0) return false;
  const { reachedMs } = wallClock;
  const startMs = Math.max(toWallMs(world, reachedMs), wallMs - spanMs) as EpochMs;
  const speed = spanMs / Math.max(1, wallMs - startMs);
  const worldMs = (reachedMs + 1) as EpochMs;
  addSegment(world, { worldMs, wallMs: startMs, speed }, reachedMs);
  return true;
}

/** Records that the current time has a timestamp. Call this before saving. */
export function markReached({ wallClock, nowMs }: World): void {
  if (wallClock !== undefined) wallClock.reachedMs = nowMs;
}

function addSegment(world: World, segment: ClockSegment, usedUntilMs = world.nowMs): void {
  const earlier = world.wallClock?.segments ?? [];
  const used = earlier.filter(({ worldMs }) => worldMs <= usedUntilMs);
  // The system clock can be set back.
  const earliestMs = used.length === 0 ? 0 : toWallMs(world, usedUntilMs);
  const wallMs = Math.max(segment.wallMs, earliestMs) as EpochMs;
  const segments = [...used, { ...segment, wallMs }].slice(-SEGMENTS_MAX);
  world.wallClock = { segments, reachedMs: world.nowMs };
}
