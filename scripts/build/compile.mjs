// Runs the TypeScript compiler, without a type check.
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hashInputs, listFiles, runNode } from './run-step.mjs';

export const DECLARATIONS = 'dist/declarations';

const COMPILER = new URL('../../node_modules/typescript-native/bin/tsc', import.meta.url);
const MODULES = 'dist/lib';
const STAMP = 'dist/stamps/modules.json';
const PROJECT = 'dist/stamps/modules-project.json';

/**
 * Writes the declarations of `src`. The types of packages would take most of the time, so they are not
 * read. A type that is inferred from one becomes `any`, which `copyDeclarations` rejects.
 */
export function compileDeclarations() {
  const options = ['--emitDeclarationOnly', '--singleThreaded', '--outDir', DECLARATIONS];
  return compile('tsconfig.src.json', ...options);
}

/** Compiles each changed file under the directories to `dist/lib`, and removes what has no source. */
export async function compileModules(directories) {
  const configuration = hashInputs([]);
  const digests = directories
    .flatMap(listFiles)
    .filter((file) => /(?<!\.d)\.ts$/.test(file))
    .map((file) => [file, hash('sha1', readFileSync(file))]);
  const current = new Map(digests);
  const previous = readDigests(configuration);
  const changed = [...current.keys()].filter((file) => current.get(file) !== previous.get(file));
  const removed = [...previous.keys()].filter((file) => !current.has(file));
  if (changed.length + removed.length === 0) return;

  // Without the stamp, the build after a failed or interrupted one starts again.
  rmSync(STAMP, { force: true });
  if (previous.size === 0) rmSync(MODULES, { recursive: true, force: true });
  for (const file of removed) rmSync(`${MODULES}/${file.slice(0, -3)}.js`, { force: true });
  mkdirSync('dist/stamps', { recursive: true });
  if (changed.length > 0) await compileFiles(changed);
  writeFileSync(STAMP, JSON.stringify({ configuration, digests }));
}

function readDigests(configuration) {
  if (!existsSync(STAMP) || !existsSync(MODULES)) return new Map();
  const saved = JSON.parse(readFileSync(STAMP, 'utf8'));
  return new Map(saved.configuration === configuration ? saved.digests : []);
}

function compileFiles(files) {
  const project = {
    extends: resolve('tsconfig.json'),
    compilerOptions: { types: [] },
    include: [],
    files: files.map((file) => resolve(file)),
  };
  writeFileSync(PROJECT, JSON.stringify(project));
  return compile(PROJECT);
}

function compile(project, ...options) {
  const compiler = fileURLToPath(COMPILER);
  return runNode(compiler, '--noCheck', '--noResolve', '--project', project, ...options);
}
