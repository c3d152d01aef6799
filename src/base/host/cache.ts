import { memoizeWeakly, UserError } from '../common/index.ts';
import { type CacheEntries, getContext, runInContext } from './context.ts';

/** Keeps the work of a call of `check` for the next one. Its content is private. */
export interface CheckCache {
  readonly kind: 'check-cache';
}

interface Generations {
  /** What the latest complete call used. */
  readonly complete: CacheEntries;
  /** What the later call that got furthest used. A call that ends early cannot tell what is outdated. */
  readonly partial: CacheEntries;
}

const NONE: CacheEntries = new Map();
const contents = new WeakMap<CheckCache, Generations>();

/**
 * Creates a cache for repeated calls of `check` on one project. It keeps only what the latest call
 * used, and needs no invalidation.
 */
export function createCheckCache(): CheckCache {
  const cache: CheckCache = { kind: 'check-cache' };
  contents.set(cache, { complete: NONE, partial: NONE });
  return cache;
}

/**
 * Runs a command that can use the cache, and then drops the entries that it did not use.
 *
 * @throws UserError `InvalidOption` if `createCheckCache` did not create the cache
 */
export async function runWithCache<T extends { readonly interrupted: boolean }>(
  cache: CheckCache | undefined,
  command: () => Promise<T>,
): Promise<T> {
  if (cache === undefined)
    return hasCache() ? runInContext({ cache: undefined }, command) : command();
  const used = new Map<string, unknown>();
  let isComplete = false;
  const earlier = Object.values(getGenerations(cache));
  try {
    const outcome = await runInContext({ cache: { used, earlier } }, command);
    isComplete = !outcome.interrupted;
    return outcome;
  } finally {
    const { complete, partial } = getGenerations(cache);
    if (isComplete) contents.set(cache, { complete: used, partial: NONE });
    else if (used.size >= partial.size) contents.set(cache, { complete, partial: used });
  }
}

function getGenerations(cache: CheckCache): Generations {
  const generations = contents.get(cache);
  if (generations !== undefined) return generations;
  throw new UserError('InvalidOption', 'cache is not a cache for check', {
    hint: 'Pass the value that createCheckCache() returns.',
  });
}

export function hasCache(): boolean {
  return getContext().cache !== undefined;
}

/**
 * Returns an entry of the call's cache, and keeps it for the next call.
 *
 * @param key - Starts with a word that determines the type of the entry
 * @param owner - Limits the entry to the life of this object. Such an entry needs no `CheckCache`
 */
export function findCached<T>(
  key: string,
  isCurrent?: (entry: T) => boolean,
  owner?: object,
): T | undefined {
  const cache = selectCache(owner);
  if (cache === undefined) return undefined;
  const candidates = new Set([cache.used, ...cache.earlier].map((one) => one.get(key) as T));
  const entry = [...candidates].find((one) => one !== undefined && (isCurrent?.(one) ?? true));
  return entry === undefined ? undefined : addCached(key, entry, owner);
}

export function addCached<T>(key: string, entry: T, owner?: object): T {
  selectCache(owner)?.used.set(key, entry);
  return entry;
}

type CallCache = ReturnType<typeof getContext>['cache'];

const getOwnedCache = memoizeWeakly<object, CallCache>(() => ({ used: new Map(), earlier: [] }));

function selectCache(owner: object | undefined): CallCache {
  return owner ? getOwnedCache(owner) : getContext().cache;
}

/** Lets an action, and all that it starts, use `reuseWork`. */
export function runWithReuse<T>(action: () => Promise<T>): Promise<T> {
  return runInContext({ getWork: memoizeWeakly(() => new Map()) }, action);
}

/**
 * Computes a value once for each call of `runWithReuse`, and every time outside one.
 *
 * @param key - Starts with a word that determines the type of the value
 * @param subject - A further part of the key, which is compared by identity
 */
export function reuseWork<T>(key: string, compute: () => T, subject: object = NONE): T {
  const work = getContext().getWork?.(subject);
  if (work === undefined) return compute();
  if (!work.has(key)) work.set(key, compute());
  return work.get(key) as T;
}
