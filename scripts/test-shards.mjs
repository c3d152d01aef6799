// Divides test files among the processes of `scripts/test.mjs`, by their recorded times.
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';

/** Written by `npm run refresh:test-times`. */
export const RECORDED_TIMES = 'scripts/test-times.tsv';
/** The recorded times omit the time to load a file. */
const LOAD_SECONDS = 0.05;

/** Maps each file to its seconds. They are the last and the first column of the table. */
export function readTimes(path) {
  const rows = readFileSync(path, 'utf8').trimEnd().split(/\r?\n/).slice(1);
  return new Map(rows.map((row) => row.split('\t')).map((row) => [row.at(-1), Number(row[0])]));
}

/**
 * Returns at most `count` lists of files that take about the same time. Neighbors share a shard, so
 * that few shards load and warm up the same code.
 */
export function divideIntoShards(files, count, times) {
  const entries = files.map((file) => ({
    file,
    seconds: findSeconds(file, times),
  }));
  const totalSeconds = entries.reduce((sum, { seconds }) => sum + seconds, 0);
  const shards = Array.from({ length: count }, () => []);
  let startSeconds = 0;
  for (const { file, seconds } of entries) {
    shards[Math.floor(((startSeconds + seconds / 2) / totalSeconds) * count)].push(file);
    startSeconds += seconds;
  }
  return shards.filter((shard) => shard.length > 0);
}

/** Returns the files of one shard, such as `1/2`. Separate commands run the others. */
export function selectShard(files, shard, times) {
  const [position, count] = /^([1-9]\d*)\/([1-9]\d*)$/.exec(shard)?.slice(1).map(Number) ?? [];
  if (position === undefined || position > count)
    throw new Error(`OVERCAST_TEST_SHARD is "${shard}". Use a value such as 1/2`);
  const selected = divideIntoShards(files, count, times)[position - 1];
  if (selected === undefined) throw new Error(`No test file is left for shard ${shard}`);
  return selected;
}

export function findSeconds(file, times) {
  return LOAD_SECONDS + (times.get(file) ?? estimateSeconds(posix.dirname(file), times));
}

/** A new or moved file gets the mean of the nearest directory that has recorded times. */
function estimateSeconds(directory, times) {
  if (directory === '.') return 0;
  const known = [...times].filter(([file]) => file.startsWith(`${directory}/`));
  if (known.length === 0) return estimateSeconds(posix.dirname(directory), times);
  return known.reduce((sum, [, seconds]) => sum + seconds, 0) / known.length;
}
