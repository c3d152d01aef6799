import { closeSync, openSync, readFileSync, readSync, rmSync } from 'node:fs';
import type { JsonObject } from '../common/index.ts';
import { computeDigest } from '../common/index.ts';
import { join } from '../host/index.ts';
import {
  createPrivateDirectory,
  createStateDirectory,
  isErrno,
  listFiles,
  syncFolder,
  writeAtomically,
} from './files.ts';

export interface ObjectHead {
  readonly key: string;
  readonly attributes: JsonObject;
}

export interface StoredObject extends ObjectHead {
  readonly content: Buffer;
}

/** Holds S3 objects, which are too large for a world. Each write is atomic and needs no lock. */
export interface ObjectStore {
  put(folder: string, object: StoredObject): void;
  get(folder: string, key: string): StoredObject | undefined;
  /** Returns the objects in no particular order. */
  list(folder: string): readonly ObjectHead[];
  remove(folder: string, key: string): void;
  removeFolder(folder: string): void;
}

export type ObjectFolders = Map<string, Map<string, StoredObject>>;

export function createMemoryObjectStore(folders: ObjectFolders = new Map()): ObjectStore {
  return {
    put: (folder, object) =>
      folders.set(folder, (folders.get(folder) ?? new Map()).set(object.key, object)),
    get: (folder, key) => folders.get(folder)?.get(key),
    list: (folder) => [...(folders.get(folder)?.values() ?? [])],
    remove: (folder, key) => folders.get(folder)?.delete(key),
    removeFolder: (folder) => folders.delete(folder),
  };
}

/** A file holds the length of the head, the head as JSON, and the content. */
const LENGTH_BYTES = 4;

/** Files are named by digests, so that no folder name or key can select a path. */
export function openObjectStore(stateDir: string): ObjectStore {
  const root = join(stateDir, 'objects');
  const locate = (...names: string[]) =>
    join(root, ...names.map((name) => computeDigest('sha256', name)));
  return {
    put(folder, { content, ...head }) {
      const json = Buffer.from(JSON.stringify(head));
      const length = Buffer.alloc(LENGTH_BYTES);
      length.writeUInt32BE(json.length);
      createStateDirectory(stateDir);
      if (createPrivateDirectory(locate(folder))) syncFolder(root);
      writeAtomically(locate(folder, head.key), Buffer.concat([length, json, content]));
      syncFolder(locate(folder));
    },
    get: (folder, key) =>
      ignoreMissing(() => {
        const bytes = readFileSync(locate(folder, key));
        const end = LENGTH_BYTES + bytes.readUInt32BE();
        const head: ObjectHead = JSON.parse(bytes.toString('utf8', LENGTH_BYTES, end));
        return { ...head, content: bytes.subarray(end) };
      }),
    list: (folder) =>
      listFiles(locate(folder))
        .filter((name) => !name.includes('.'))
        .flatMap((name) => ignoreMissing(() => readHead(join(locate(folder), name))) ?? []),
    remove: (folder, key) => rmSync(locate(folder, key), { force: true }),
    removeFolder: (folder) => rmSync(locate(folder), { recursive: true, force: true }),
  };
}

function readHead(path: string): ObjectHead {
  const file = openSync(path, 'r');
  const read = (size: number) => {
    const bytes = Buffer.alloc(size);
    readSync(file, bytes);
    return bytes;
  };
  try {
    return JSON.parse(read(read(LENGTH_BYTES).readUInt32BE()).toString());
  } finally {
    closeSync(file);
  }
}

function ignoreMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isErrno(error, 'ENOENT')) return undefined;
    throw error;
  }
}
