import type { JsonObject } from '../../common/index.ts';
import { migrateToFormat11 } from './format-11.ts';

/** Converts a saved world from the previous format. It must not depend on the current types. */
type Migration = (world: JsonObject) => JsonObject;

/** The first released state format. */
export const OLDEST_FORMAT = 10;

/** One migration per later format, in order. */
const MIGRATIONS: readonly Migration[] = [
  migrateToFormat11,
  (world) => world, // Format 12 adds the change log.
];

export const CURRENT_FORMAT = OLDEST_FORMAT + MIGRATIONS.length;

/** A migration rewrites the worlds before this format, so they get a backup. */
export const LAST_REWRITTEN_FORMAT = 11;

/** Converts a world saved in a supported format to the current one. */
export function migrateWorld(world: JsonObject, format: number): JsonObject {
  return MIGRATIONS.slice(format - OLDEST_FORMAT).reduce((state, migrate) => migrate(state), world);
}
