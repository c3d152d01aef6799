import type { AsyncLocalStorage } from 'node:async_hooks';

/** The part of `AbortSignal` that a call uses. It needs neither the DOM's types nor those of Node.js. */
export interface CallSignal {
  readonly aborted: boolean;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/** Replaces parts of the process for one call, so that concurrent calls do not affect each other. */
export interface HostContext {
  /** An absolute path without links. */
  readonly cwd?: string;
  readonly signal?: CallSignal | undefined;
  /** @internal File contents by real path. The type would require those of Node.js. */
  readonly overlays?: ReadonlyMap<string, Buffer> | undefined;
  /** The real paths of files that are treated as deleted. */
  readonly absent?: ReadonlySet<string> | undefined;
  /** @internal The files that are not written yet, by directory and name. */
  readonly deferred?: Map<string, Map<string, DeferredFile>>;
  /** The real paths of the only directories whose files can be read. */
  readonly roots?: readonly string[] | undefined;
  /** For each copy of a directory, the original whose confinement it shares. Both are real paths. */
  readonly copies?: Map<string, string>;
  /** Each receives the reads of the call. */
  readonly logs?: readonly ReadLog[];
  readonly onRead?: ReadObserver;
  readonly seen?: SeenInputs;
  /** What a check has computed so far, for its further environments, revisions and trials. */
  readonly getWork?: (subject: object) => Map<string, unknown>;
  /** Counts the simulated resources of a search that has a limit. */
  readonly meter?: { resources: number };
  /** The entries that this call has used, and those that earlier calls left. */
  readonly cache?:
    | { readonly used: Map<string, unknown>; readonly earlier: readonly CacheEntries[] }
    | undefined;
}

/** @internal */
export interface DeferredFile {
  readonly name: string;
  readonly size: number;
  readonly mode: number;
  /** Whether `read` can probably answer. Writing a file can change its line endings and size. */
  isAtHand(): boolean;
  /** Returns undefined after it has written the file instead. */
  read(): Buffer | undefined;
  write(): void;
}

/** What a call has read. */
export interface SeenInputs {
  /** Each version of each file, by its text. */
  readonly texts: Map<string, { readonly file: string; readonly template: object | undefined }>;
  /** Values that are known to be secret. */
  readonly values: Set<string>;
}

/** The part of a path's state on which a read depends. */
export type ReadKind = 'existence' | 'content' | 'listing';
export type ReadObserver = (path: string, kind: ReadKind) => void;

export type CacheEntries = ReadonlyMap<string, unknown>;

/** For each read, its answer and a function that repeats it. */
export type ReadLog = Map<string, { readonly answer: unknown; readonly repeat: () => unknown }>;

const NONE: HostContext = {};
let storage: AsyncLocalStorage<HostContext> | undefined;

export function getContext(): HostContext {
  return storage?.getStore() ?? NONE;
}

/** Runs an action, and all that it starts, with a changed context. */
export async function runInContext<T>(changes: HostContext, action: () => Promise<T>): Promise<T> {
  storage ??= new (process.getBuiltinModule('node:async_hooks').AsyncLocalStorage)();
  return storage.run({ ...getContext(), ...changes }, action);
}

/** Lets a synchronous action read files that are not the project's, such as those of Git. */
export function readUnconfined<T>(action: () => T): T {
  const context = getContext();
  return storage && context.roots
    ? storage.run({ ...context, roots: undefined }, action)
    : action();
}
