const INITIAL_BUCKETS = 16;
const LOAD_FACTOR = 0.75;

/** Sorts names as a Java `HashSet` lists them, which is the order in some of AWS's messages. */
export function sortByJavaHash(names: readonly string[]): readonly string[] {
  let buckets = INITIAL_BUCKETS;
  while (names.length > buckets * LOAD_FACTOR) buckets *= 2;
  const getBucket = (name: string) => {
    const hash = [...name].reduce((sum, one) => (Math.imul(sum, 31) + one.charCodeAt(0)) | 0, 0);
    return (hash ^ (hash >>> 16)) & (buckets - 1);
  };
  return names.toSorted((left, right) => getBucket(left) - getBucket(right));
}
