/**
 * Patterns for the output of a container that fails because its pod differs from its task. They are
 * broad, because a missed match blames the template.
 */

/** A container that prints nothing rules nothing out. */
const SILENCE = '^\\s*$';
const MISSING_FILE =
  "no such file|ENOENT|not? ?exist|n't exist|FileNotFound|NoSuchFile|director(y|ies)|folder|(can ?not|can't|could ?not|unable to|failed to) (open|create|write|stat|access)";
const DENIED = 'permission|denied|EACCES|EPERM|not permitted|forbidden|writ(e?able|ing)|owne[dr]';

/** Another user also has another home directory, with other packages and settings. */
export const USER_SYMPTOM = `${SILENCE}|${DENIED}|${MISSING_FILE}|root|user|group|[ug]id\\b|privilege|home|module|not ?found|(not|n't) (find|load)`;
export const HOST_NETWORK_SYMPTOM = `${SILENCE}|conn|refused|time.?out|timed|reach|resol|network|interface|device|addr|bind|socket|host|metadata|credential|wait|retry|unavailable|\\d+(\\.\\d+){3}`;
export const INIT_SYMPTOM = 'pid.?1\\b|\\binit\\b|zombie|defunct|reap|fork|setsid|setpgid|EAGAIN';

/** A program that exceeds its stack crashes without a message, so that limit has no pattern. */
export function toLimitSymptom(names: readonly string[]): string | undefined {
  if (names.includes('stack')) return undefined;
  return 'limit|too (many|low|large)|E[MN]FILE|EAGAIN|ENOMEM|EPERM|not permitted|descriptor|open files|nofile|nproc|memlock|mlock|memory|thread|fork|temporarily unavailable';
}

const SCRATCH_PATH = /^\/(var\/)?(tmp|run|log|cache)\/|\/(te?mp|scratch|cache|logs?)\/*$/;

/**
 * In a scratch path, an image has little more than directories. Elsewhere, a volume can hide code or
 * settings, which can cause any failure.
 */
export function toVolumeSymptom(mountPath: string): string | undefined {
  if (!SCRATCH_PATH.test(`${mountPath}/`)) return undefined;
  const name = mountPath.match(/\w+/g)?.at(-1);
  return `${SILENCE}|${MISSING_FILE}|${DENIED}|\\b${name}\\b`;
}
