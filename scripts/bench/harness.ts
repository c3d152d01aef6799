// What all benchmarks share: options, temporary directories, measurements, limits and output.
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT } from '../../test/support/root.ts';

export interface Sample {
  readonly wallMs?: number;
  /** For a command, this includes its child processes, such as Git. */
  readonly cpuMs?: number;
  /** The peak resident set size, in units of 1,000 KiB. */
  readonly megabytes?: number;
  /** A benchmark can add figures, which `measureInTurns` does not print. */
  readonly [figure: string]: number | undefined;
}

/** The functions that take a sample, by title. Each receives the number of the round. */
export type Cases = Record<string, (round: number) => Sample | Promise<Sample | Sample[]>>;

export interface CommandOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly exitCodes?: readonly number[];
}

interface Excess {
  readonly text: string;
  readonly isMiss: boolean;
}

/** On a virtual machine, the ratio of two medians varies by about this factor between runs. */
const NOISE = 1.1;

export const FAILED = 1;
export const WOULD_HANG = 3;

const directories: string[] = [];
let usageFile: string | undefined;

export function readOptions(args = process.argv.slice(2)) {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
  const options = { runs: text, baseline: text, check: flag, shop: flag };
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const [name, argument] = positionals;
  assert(positionals.length <= 2, `Unexpected argument: ${positionals[2]}`);
  const runs = values.runs ?? process.env['RUNS'];
  assert(/^[1-9]\d*$/.test(runs ?? '1'), `The runs must be a positive integer, not "${runs}"`);
  // npm runs a script in the package's directory, and names the caller's in INIT_CWD.
  const baseline = values.baseline && resolve(process.env['INIT_CWD'] ?? '', values.baseline);
  return { ...values, name, argument, baseline, runs };
}

export const getRuns = (standard: number): number => Number(readOptions().runs ?? standard);

/** Reads the number after the benchmark's name. */
export function getCount(standard: number): number {
  const { argument = `${standard}` } = readOptions();
  assert(/^\d+$/.test(argument), `The count must be an integer, not "${argument}"`);
  return Number(argument);
}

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

/** Builds a commit with the dependencies of its own lock file, and returns its directory. */
export function buildBaseline(commit: string): string {
  const cwd = createDirectory();
  execFileSync('git', ['clone', '--quiet', '--shared', '--no-checkout', ROOT, cwd]);
  execFileSync('git', ['checkout', '--quiet', '--detach', commit], { cwd });
  execFileSync('npm', ['ci', '--workspaces=false', '--prefer-offline', '--no-audit'], { cwd });
  return cwd;
}

/** A code cache has only the functions of its first run, so an earlier command would affect the time. */
export function emptyCodeCache(build = ROOT): void {
  rmSync(join(build, 'dist/compiled'), { recursive: true, force: true });
}

/** Returns the command line that runs a build's CLI. A text is split at its spaces. */
export function toCli(args: string | readonly string[], build = ROOT): string[] {
  const words = typeof args === 'string' ? args.split(' ') : args;
  return [process.execPath, join(build, 'bin/overcast-cfn.js'), ...words];
}

/**
 * Runs a command under Bash's `time`, and throws if the exit code is unexpected. For Node.js, the
 * sample also has `megabytes`, and `ownCpuMs`, which excludes child processes.
 */
export function runCommand([program = '', ...args]: string[], options: CommandOptions = {}) {
  const { cwd = ROOT, env = process.env, exitCodes = [0] } = options;
  const isNode = program === process.execPath;
  const preload = isNode ? ['--require', join(ROOT, 'scripts/bench/usage.cjs')] : [];
  const script = `TIMEFORMAT='%3R %3U %3S'; { time "$@" 2>&4 3>&- 4>&-; } 4>&2 2>&3`;
  usageFile ??= join(createDirectory(), 'usage.json');
  const result = spawnSync('bash', ['-c', script, 'bash', program, ...preload, ...args], {
    cwd,
    env: { ...env, BENCH_USAGE: usageFile },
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
  const sample = { wallMs, cpuMs: userMs + systemMs, ...(isNode && readUsage(usageFile)) };
  return { sample, stdout };
}

function readUsage(file: string) {
  const usage: NodeJS.ResourceUsage = JSON.parse(readFileSync(file, 'utf8'));
  const ownCpuMs = (usage.userCPUTime + usage.systemCPUTime) / 1000;
  return { ownCpuMs, megabytes: usage.maxRSS / 1000 };
}

export const measureCommand = (command: string[], options?: CommandOptions) =>
  runCommand(command, options).sample;

/** Measures work in this process. */
export async function measureCall(action: () => unknown) {
  const [startMs, cpu] = [performance.now(), process.cpuUsage()];
  await action();
  const { user, system } = process.cpuUsage(cpu);
  return { wallMs: performance.now() - startMs, cpuMs: (user + system) / 1000 };
}

/** Of an even number of values, this is the upper of the two in the middle. */
export function getMedian(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

/**
 * Runs the cases in turns, so that the load of the machine affects them alike, and prints a row for
 * each. The samples of the warm-up rounds are dropped, and there are at most as many as runs.
 */
export async function measureInTurns(runs: number, cases: Cases, warmUps = 0) {
  const samples = new Map(Object.keys(cases).map((title) => [title, [] as Sample[]]));
  for (let round = -Math.min(warmUps, runs); round < runs; round += 1) {
    for (const [title, measure] of Object.entries(cases)) {
      const taken = [await measure(round)].flat();
      if (round >= 0) samples.get(title)?.push(...taken);
    }
  }
  const list = (title: string, figure: string) =>
    (samples.get(title) ?? assert.fail(`No case: ${title}`)).map(
      (one) => one[figure] ?? Number.NaN,
    );
  const median = (title: string, figure: string) => getMedian(list(title, figure));
  const max = (title: string, figure: string) => Math.max(...list(title, figure));
  for (const title of samples.keys()) {
    const main = Number.isNaN(median(title, 'wallMs')) ? 'cpuMs' : 'wallMs';
    printRow(
      title,
      format(median(title, 'wallMs'), 'ms'),
      format(median(title, 'cpuMs'), 'ms CPU'),
      format(max(title, 'megabytes'), 'MB'),
      `(${format(Math.min(...list(title, main)))} to ${format(max(title, main), 'ms')})`,
    );
  }
  /** Reports the ratio of two medians. */
  const compare = (title: string, other: string, figure: string, limit?: number) =>
    reportRatio(title, other, figure, median(title, figure) / median(other, figure), limit);
  return { median, max, compare };
}

export function reportRatio(
  title: string,
  other: string,
  figure: string,
  ratio: number,
  limit?: number,
): void {
  report(`${title} / ${other}${figure === 'wallMs' ? '' : ', CPU'}`, ratio, '×', limit, NOISE);
}

/**
 * Prints a figure. If it exceeds its limit or is no number, the benchmark goes on and then fails.
 *
 * @param noise - An excess of up to this factor is only reported
 */
export function report(
  title: string,
  value: number,
  unit: string,
  limit?: number,
  noise = 1,
): void {
  const figure = format(value, unit) || 'no value';
  if (limit === undefined) return printRow(title, figure);
  const cells = [figure, `at most ${format(limit * noise, unit)}`];
  if (noise !== 1) cells.push(`goal ${format(limit, unit)}`);
  if (value <= limit) return printRow(title, ...cells);
  const isMiss = !(value <= limit * noise);
  printRow(title, ...cells, isMiss ? 'MISSED' : 'NARROW');
  const excess: Excess = { text: `${title}: ${cells.join(', ')}`, isMiss };
  const file = process.env['BENCH_MISSES'];
  if (file !== undefined) appendFileSync(file, `${JSON.stringify(excess)}\n`);
  else if (isMiss) process.exitCode = 1;
}

function format(value: number, unit = ''): string {
  const digits = value >= 100 ? 0 : value >= 10 ? 1 : 3;
  return Number.isNaN(value) ? '' : `${Number(value.toFixed(digits))} ${unit}`.trim();
}

function printRow(title: string, ...cells: string[]): void {
  console.log([title.padEnd(72), ...cells.map((cell) => cell.padStart(13))].join(' ').trimEnd());
}

/**
 * Runs each script in its own process, so that none inherits the heap of another, and prints a
 * summary. Returns whether all of them ended without an error and within their limits.
 */
export async function runBenchmarks(scripts: string[], args: string[]): Promise<boolean> {
  const file = join(createDirectory(), 'misses');
  const results = [];
  for (const script of scripts) {
    const [name, startMs] = [basename(script, '.js'), performance.now()];
    console.log(`\n${name}`);
    writeFileSync(file, '');
    const env = { ...process.env, BENCH_MISSES: file };
    const child = spawn(process.execPath, [script, ...args], { env, stdio: 'inherit' });
    const [code] = await once(child, 'exit');
    const lines = readFileSync(file, 'utf8').split('\n').filter(Boolean);
    const excesses = lines.map((line): Excess => JSON.parse(line));
    const isMissed = excesses.some(({ isMiss }) => isMiss);
    const outcome = code !== 0 ? 'FAILED' : isMissed ? 'MISSED' : 'passed';
    results.push({ name, outcome, excesses, seconds: (performance.now() - startMs) / 1000 });
  }
  console.log('\nSummary');
  for (const { name, outcome, excesses, seconds } of results) {
    printRow(name, `${seconds.toFixed(0)} s`, outcome);
    for (const { text, isMiss } of excesses) console.log(`  ${text}${isMiss ? '' : ' (narrow)'}`);
  }
  return results.every(({ outcome }) => outcome === 'passed');
}
