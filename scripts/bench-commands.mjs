// Times whole commands for `bench-project.mjs` and `bench-linked.mjs`.
import { execFileSync, spawnSync } from 'node:child_process';

/** The last line of `times` has the CPU time of the shell's children, which includes that of Git. */
export function measureCommand(command, options, exitCodes = [0]) {
  const startedAt = performance.now();
  const shell = ['-c', '"$@" > /dev/null; code=$?; times; exit $code', 'bash', ...command];
  const { status, stdout, stderr } = spawnSync('bash', shell, { ...options, encoding: 'utf8' });
  const wallMs = performance.now() - startedAt;
  if (!exitCodes.includes(status))
    throw new Error(`${command.join(' ')} exited with ${status}\n${stderr}`);
  const [userMs, systemMs] = [...stdout.matchAll(/(\d+)m(\d+)[.,](\d{3})s/g)]
    .slice(-2)
    .map(([, minutes, seconds, ms]) => minutes * 60_000 + seconds * 1000 + Number(ms));
  return { wallMs, cpuMs: userMs + systemMs };
}

/** Commits the files of a directory, which becomes a repository if it is none. */
export function commitDirectory(cwd) {
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1' };
  const git = (...args) => execFileSync('git', args, { cwd, env, stdio: 'pipe' });
  git('init');
  git('add', '.');
  git('-c', 'user.name=bench', '-c', 'user.email=bench@example.com', 'commit', '-m', 'Base');
}

const formatRow = (title, text) => `${title.padEnd(48)} ${text}`;
const formatMs = (ms) => `${ms.toFixed(0).padStart(7)} ms`;

export function reportTimes(title, { wallMs, cpuMs }) {
  console.log(formatRow(title, `${formatMs(wallMs)} ${formatMs(cpuMs)} CPU`));
}

/** Fails the benchmark if the value exceeds its limit. */
export function reportLimit(title, value, limit) {
  const mark = value > limit ? '  EXCEEDED' : '';
  console.log(formatRow(title, `${value.toFixed(2).padStart(7)} (at most ${limit})${mark}`));
  if (value > limit) process.exitCode = 1;
}
