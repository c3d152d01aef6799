// Helpers for the scripts that regenerate files in data/.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

export function parseRefreshArgs() {
  const options = { version: { type: 'string' }, accept: { type: 'boolean' } };
  return parseArgs({ options }).values;
}

/** Downloads a PyPI package into an empty directory. `read` returns one of its files. */
export function downloadWheel(name, version, cwd) {
  const spec = version === undefined ? name : `${name}==${version}`;
  execFileSync('pip', ['download', '--quiet', '--no-deps', '--only-binary=:all:', spec], { cwd });
  const [wheel] = readdirSync(cwd);
  return {
    source: `${name}==${wheel.split('-')[1]}`,
    list: () => execFileSync('unzip', ['-Z1', wheel], { cwd, encoding: 'utf8' }).split('\n'),
    read: (member) => execFileSync('unzip', ['-p', wheel, member], { cwd }),
  };
}

export function withTempDirectory(action) {
  const directory = mkdtempSync(join(tmpdir(), 'overcast-refresh-'));
  try {
    return action(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns the path and the current content of a file in data/. */
export function openDataFile(name) {
  const path = new URL(`../data/${name}`, import.meta.url);
  return { path, content: JSON.parse(readFileSync(path, 'utf8')) };
}

/**
 * Replaces the `source` and `entries` of a data file, one entry per line, and prints the
 * differences. Changing or removing an entry can change verdicts, so it requires `accept`.
 */
export function updateDataFile({ path, content }, source, entries, accept) {
  let changes = 0;
  for (const name of Object.keys({ ...content.entries, ...entries })) {
    const before = JSON.stringify(content.entries[name]);
    const after = JSON.stringify(entries[name]);
    if (before === after) continue;
    console.log(`${name}\n  - ${before ?? '(absent)'}\n  + ${after ?? '(absent)'}`);
    if (before !== undefined) changes += 1;
  }
  if (changes > 0 && !accept) {
    console.error(`Existing entries would change (${changes}). Review them and pass --accept.`);
    process.exitCode = 1;
    return;
  }
  const { entries: _, ...header } = { ...content, source };
  const text = `{\n${formatLines(header, '  ')},\n  "entries": {\n${formatLines(entries, '    ')}\n  }\n}\n`;
  writeFileSync(path, text);
  console.log(`Wrote ${Object.keys(entries).length} entries from ${source}`);
}

function formatLines(object, indent) {
  return Object.entries(object)
    .map(([key, value]) => `${indent}${JSON.stringify(key)}: ${JSON.stringify(value)}`)
    .join(',\n');
}

/** The patterns of API models are Java's. These constructs mean something else in JavaScript, or nothing. */
const JAVA_ONLY = /\\[AZzQEhRGP]|\\x\{|\\p\{(?![LZN]\})|&&|[*+?}]\+|\(\?[a-z>]/;

export function isPortablePattern(pattern) {
  const outsideClasses = pattern.replace(/\\p\{\w\}|\\[^A-Za-z]/g, '_');
  try {
    new RegExp(pattern, pattern.includes('\\p{') ? 'u' : '');
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return false;
  }
  return !JAVA_ONLY.test(outsideClasses.replace(/\[[^\]&\\]*\]/g, '_'));
}
