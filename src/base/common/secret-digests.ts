const BYTES = 16;
/** A command compiles a template several times, and scrypt is deliberately slow. */
const cache = new Map<string, string>();
/** Bounds the memory of a process that deploys many stacks. */
const CACHED_MAX = 1_000;

/**
 * Returns 32 hex digits that detect a changed secret without storing it. The salt is
 * deterministic but hides that two stacks share a secret (`decisions.md#noecho-parameters`).
 */
export function digestSecret(ownerId: string, name: string, value: string): string {
  const salt = `${ownerId} ${name}`;
  const key = JSON.stringify([salt, value]);
  const digest = cache.get(key) ?? computeDigest(value, salt);
  if (cache.size >= CACHED_MAX) cache.clear();
  cache.set(key, digest);
  return digest;
}

/** Loads `node:crypto` on demand, because that takes longer than reading most templates. */
function computeDigest(value: string, salt: string): string {
  const { scryptSync } = process.getBuiltinModule('node:crypto');
  return scryptSync(value, salt, BYTES).toString('hex');
}
