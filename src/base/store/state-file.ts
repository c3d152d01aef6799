import { isObject, type JsonObject, UserError } from '../common/index.ts';
import { readFileIfExists } from './files.ts';
import { CURRENT_FORMAT, OLDEST_FORMAT } from './migrations/index.ts';

export interface WorldFile {
  readonly formatVersion: number;
  readonly world: JsonObject;
  /** Identifies the change log that continues this world. */
  readonly changeLog: unknown;
}

export const RESTORE_HINT =
  'Restore the file from a backup, or select another directory with --state-dir.';

/** Reads a world as it was saved, and rejects formats that this version cannot migrate. */
export function readWorldFile(path: string): WorldFile | undefined {
  const content = readStateFile(path);
  if (content === undefined) return undefined;
  const { formatVersion, world, changeLog }: JsonObject = isObject(content) ? content : {};
  if (formatVersion !== undefined && !isSupported(formatVersion)) {
    const supported = `this version supports ${OLDEST_FORMAT} to ${CURRENT_FORMAT}`;
    const action =
      Number(formatVersion) > CURRENT_FORMAT
        ? 'Upgrade overcast-cfn'
        : 'Use the version of overcast-cfn that wrote it';
    throw new UserError(
      'StateUnreadable',
      `${path} has format version ${JSON.stringify(formatVersion)}; ${supported}`,
      {
        hint: `The state was not changed. ${action}, or select another directory with --state-dir.`,
      },
    );
  }
  if (formatVersion === undefined || !isObject(world)) {
    throw new UserError('StateUnreadable', `${path} is not a state file`, { hint: RESTORE_HINT });
  }
  return { formatVersion, world, changeLog };
}

function isSupported(format: unknown): format is number {
  return (
    Number.isInteger(format) && Number(format) >= OLDEST_FORMAT && Number(format) <= CURRENT_FORMAT
  );
}

export function readStateFile(path: string): unknown {
  const text = readFileIfExists(path);
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch (cause) {
    throw new UserError('StateUnreadable', `${path} is not valid JSON`, {
      hint: RESTORE_HINT,
      cause,
    });
  }
}
