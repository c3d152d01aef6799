// Measures commands, and prints their times and ratios.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../../test/support/root.ts';

export interface Sample {
  readonly wallMs: number;
  /** Includes child processes, such as Git. */
  readonly cpuMs?: number;
  /** The peak resident set size of Node.js. */
  readonly mebibytes?: number;
}

/** The functions that take a sample, by title. */
export type Cases = Record<string, () => Sample>;

/** Prints the ratios of the medians of two cases. */
export type Compare = (title: string, other: string) => void;

export interface CommandOptions {
  readonly cwd?: string;
  readonly exitCodes?: readonly number[];
}

export const FAILED = 1;
export const WOULD_HANG = 3;

const directories: string[] = [];
let usageFile: string | undefined;

/** The directory is removed when the process ends, also after an error or an interrupt. */
export function createDirectory(): string {
  if (directories.length === 0) {
    process.once('SIGINT', () => process.exit(130));
    process.once('exit', () => {
      for (const path of directories) rmSync(path, { recursive: true, force: true });
    });
  }
  const directory = mkdtempSync(join(tmpdir(), 'overcast-bench-'));
  directories.push(directory);
  return directory;
}

/** A code cache has only the functions of its first run, so an earlier command would affect the time. */
export function emptyCodeCache(): void {
  rmSync(join(ROOT, 'dist/compiled'), { recursive: true, force: true });
}

/** Returns the command line that runs the CLI. The text is split at its spaces. */
export function toCli(args: string): string[] {
  return [process.execPath, join(ROOT, 'bin/overcast-cfn.js'), ...args.split(' ')];
}

/** Runs a command under Bash's `time`, and throws if the exit code is unexpected. */
export function measureCommand(
  [program = '', ...args]: string[],
  { cwd = ROOT, exitCodes = [0] }: CommandOptions = {},
): Sample & { stdout: string } {
  const isNode = program === process.execPath;
  const preload = isNode ? ['--require', join(ROOT, 'scripts/bench/usage.cjs')] : [];
  const script = `TIMEFORMAT='%3R %3U %3S'; { time "$@" 2>&4 3>&- 4>&-; } 4>&2 2>&3`;
  usageFile ??= join(createDirectory(), 'usage.json');
  const result = spawnSync('bash', ['-c', script, 'bash', program, ...preload, ...args], {
    cwd,
    env: {
      ...process.env,
      // Node.js can read extra certificates at every start, which would hide part of a ratio.
      NODE_EXTRA_CA_CERTS: undefined,
      // cfn-lint would be compiled at every start.
      PYTHONDONTWRITEBYTECODE: undefined,
      BENCH_USAGE: usageFile,
    },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    encoding: 'utf8',
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  const { status, signal, stdout, stderr, output, error } = result;
  const ending = `${[program, ...args].join(' ')} exited with ${status ?? signal}`;
  if (!exitCodes.includes(status ?? -1)) throw error ?? new Error(`${ending}\n${stdout}${stderr}`);
  // Seconds with three decimals are milliseconds without the separator, which depends on the locale.
  const times = `${output[3]}`.replace(/[.,]/g, '').split(' ').map(Number);
  const [wallMs = Number.NaN, userMs = Number.NaN, systemMs = Number.NaN] = times;
  const memory = isNode && { mebibytes: JSON.parse(readFileSync(usageFile, 'utf8')).maxRSS / 1024 };
  return { wallMs, cpuMs: userMs + systemMs, ...memory, stdout };
}

/** Of an even number of values, this is the upper of the two in the middle. */
export function getMedian(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

const FIGURES = ['wallMs', 'cpuMs', 'mebibytes'] as const;

/**
 * Runs the cases in turns, so that the load of the machine affects them alike, and prints their medians.
 * A first round fills the caches and does not count.
 */
export function measureInTurns(heading: string, runs: number, cases: Cases): Compare {
  console.log();
  printRow(`${heading}, median of ${runs}`, ['ms', 'CPU ms', 'MiB', 'range of ms']);
  const rounds = Array.from({ length: runs + 1 }, () =>
    Object.fromEntries(Object.entries(cases).map(([title, measure]) => [title, measure()])),
  ).slice(1);
  const list = (title: string, figure: keyof Sample): number[] =>
    rounds.map((round) => (round[title] ?? assert.fail(`No case: ${title}`))[figure] ?? Number.NaN);
  for (const title of Object.keys(cases)) {
    const times = list(title, 'wallMs');
    const medians = FIGURES.map((figure) => format(getMedian(list(title, figure)), 0));
    printRow(`  ${title}`, [...medians, `${Math.min(...times)}-${Math.max(...times)}`]);
  }
  return (title, other) => {
    const ratios = FIGURES.map((one) => getMedian(list(title, one)) / getMedian(list(other, one)));
    printRow(
      `  ${title} / ${other}`,
      ratios.map((ratio) => format(ratio, 2, ' ×')),
    );
  };
}

function format(value: number, digits: number, unit = ''): string {
  return Number.isNaN(value) ? '' : value.toFixed(digits) + unit;
}

function printRow(title: string, cells: string[]): void {
  console.log([title.padEnd(56), ...cells.map((cell) => cell.padStart(12))].join('').trimEnd());
}
