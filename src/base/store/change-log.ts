/**
 * A change log continues `world.json`. Its first line is the ID that the world file names, and each
 * further line has the changes of one commit.
 */

import { dirname } from 'node:path';
import { UserError } from '../common/index.ts';
import { join } from '../host/index.ts';
import { applyChanges } from './changes.ts';
import {
  appendSynced,
  identifyFile,
  readFileIfExists,
  syncFolder,
  writeAtomically,
} from './files.ts';
import { CURRENT_FORMAT } from './migrations/index.ts';
import { RESTORE_HINT, readWorldFile, type WorldFile } from './state-file.ts';

export const CHANGES_FILE = 'world.changes';

/** A log may grow to the length of its world, or to this length. */
const LENGTH_ALLOWED = 2 ** 20;

export interface LogWriter {
  /** Returns false, without writing, if the log is too long or another writer changed the files. */
  append(changes: readonly string[]): boolean;
  /** Replaces the world file, and starts an empty log for it. */
  restart(worldJson: string): void;
}

/** Every call requires the lock. A writer never continues a log that may end in a torn line. */
export function createLogWriter(worldPath: string): LogWriter {
  const dir = dirname(worldPath);
  const path = join(dir, CHANGES_FILE);
  const identify = () => `${identifyFile(worldPath)} ${identifyFile(path)}`;
  let written: string | undefined;
  let remainingLength = 0;
  return {
    append(changes) {
      const line = `[${changes.join()}]\n`;
      if (line.length > remainingLength || identify() !== written) return false;
      if (changes.length === 0) return true;
      appendSynced(path, line);
      remainingLength -= line.length;
      written = identify();
      return true;
    },
    restart(worldJson) {
      const id = crypto.randomUUID();
      const head = `"formatVersion":${CURRENT_FORMAT},"changeLog":"${id}"`;
      // The new world is durable before the log of the old one is replaced.
      writeAtomically(worldPath, `{${head},"world":${worldJson}}`);
      syncFolder(dir);
      writeAtomically(path, `${id}\n`);
      syncFolder(dir);
      remainingLength = Math.max(LENGTH_ALLOWED, worldJson.length);
      written = identify();
    },
  };
}

/** Reads a world with the changes in its log. Needs no lock. */
export function readLoggedWorld(worldPath: string): WorldFile | undefined {
  const path = join(dirname(worldPath), CHANGES_FILE);
  // The log is read first, so that a world with another ID is newer and includes its changes.
  const [id, ...lines] = readFileIfExists(path)?.split('\n') ?? [];
  const saved = readWorldFile(worldPath);
  if (id === undefined || saved?.changeLog !== id) return saved;
  // The text after the last line break belongs to a commit that did not finish.
  for (const [index, line] of lines.slice(0, -1).entries()) {
    const changes = parseLine(line);
    // After a power failure, such a commit can also have its end but not its beginning.
    if (changes === undefined && index === lines.length - 2 && line.includes('\0')) break;
    if (applyChanges(saved.world, changes)) continue;
    throw new UserError('StateUnreadable', `Line ${index + 2} of ${path} is damaged`, {
      hint: RESTORE_HINT,
    });
  }
  return saved;
}

function parseLine(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
