// Builds `dist/`: the library with its declarations, the CLI and SDK bundles, the schema pack and
// the third-party notices. With `--tests`, also compiles the tests and scripts. Types are not
// checked: see `npm run typecheck`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { saveBundledFiles, writeNotices } from './build/licenses.mjs';
import { runStep } from './build/run-step.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

const SCHEMA_DATA = [
  'data/schema-snapshot.json.br',
  'data/schema-overrides.json',
  'data/service-values.tsv',
  'data/api-limits.json',
];
const NOTICES = 'dist/THIRD_PARTY_NOTICES.txt';
const bundledFileLists = [];

await Promise.all([
  runBundleStep('library', ['src', 'scripts/build'], ['dist/library', 'dist/lib/src'], async () => {
    const { bundleLibrary, copyDeclarations } = await import('./build/bundle-library.mjs');
    const [metafile] = await Promise.all([bundleLibrary(), compile('tsconfig.src.json')]);
    copyDeclarations();
    return metafile;
  }),
  runBundleStep(
    'schemas',
    ['scripts/schemas', 'src/cloudformation/schemas', ...SCHEMA_DATA],
    ['dist/schema-pack'],
    buildSchemaPack,
  ),
  runBundleStep('sdk', ['src/base/sdk/services.ts', 'scripts/build'], ['dist/sdk'], async () => {
    const { bundleSdk } = await import('./build/bundle-sdk.mjs');
    return bundleSdk();
  }),
  runBundleStep('cli', ['src', 'scripts/build'], ['dist/cli', 'dist/compiled'], async () => {
    const { bundleCli } = await import('./build/bundle-cli.mjs');
    return bundleCli();
  }),
]);
await runStep('notices', [...bundledFileLists, 'scripts/build', 'data/NOTICE.txt'], [NOTICES], () =>
  writeNotices(NOTICES, bundledFileLists),
);
if (process.argv.includes('--tests')) {
  const sources = ['test', 'scripts', 'editors/vscode/src'];
  const outputs = sources.map((source) => `dist/lib/${source}`);
  // This project does not follow imports: `src` is compiled, and package types are slow to read.
  await runStep('tests', sources, outputs, () => compile('scripts/build/tsconfig.tests.json'));
}

/** Runs a step whose `bundle` returns esbuild's metafile, and includes it in the notices. */
function runBundleStep(name, inputs, outputs, bundle) {
  const list = `dist/stamps/${name}-files.json`;
  bundledFileLists.push(list);
  return runStep(name, inputs, [...outputs, list], async () =>
    saveBundledFiles(list, await bundle()),
  );
}

function compile(project) {
  return runNode('node_modules/typescript-native/bin/tsc', '--noCheck', '--project', project);
}

async function buildSchemaPack() {
  const { build } = await import('esbuild');
  const outfile = 'dist/build-schema-pack.js';
  await build({
    entryPoints: ['scripts/schemas/build-pack.ts'],
    outfile,
    bundle: true,
    packages: 'external',
    format: 'esm',
    platform: 'node',
    define: { require: 'undefined' },
  });
  await runNode(outfile);
  return JSON.parse(readFileSync('dist/schema-pack.meta.json', 'utf8'));
}

async function runNode(...args) {
  const [code] = await once(spawn(process.execPath, args, { stdio: 'inherit' }), 'exit');
  if (code !== 0) throw new Error(`${args.join(' ')} exited with code ${code}`);
}
