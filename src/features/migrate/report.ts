import type { JsonObject } from '../../base/common/index.ts';

/** A reason why a migration step must not continue. A step reports all of its blockers at once. */
export interface Blocker {
  /** A stable name for scripts, such as `idle_timeout`. */
  readonly key: string;
  readonly message: string;
  readonly hint: string;
}

/** The result of a `migrate` subcommand. The step is blocked if it has a blocker. */
export interface MigrationReport {
  readonly blockers: readonly Blocker[];
  /** Lines of the text output, printed before the blockers. */
  readonly summary: readonly string[];
  /** Additional fields of the JSON output. */
  readonly details: JsonObject;
}
