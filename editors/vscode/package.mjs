// Bundles the extension into `dist`, and packs that directory as `overcast-cfn.vsix`.
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createVSIX } from '@vscode/vsce';
import { build } from 'esbuild';
import { formatNotices, readNotices } from '../../scripts/build/licenses.mjs';

process.chdir(fileURLToPath(new URL('.', import.meta.url)));
const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));

rmSync('dist', { recursive: true, force: true });
const { metafile } = await build({
  entryPoints: ['src/extension.ts'],
  outfile: 'dist/extension.cjs',
  bundle: true,
  minify: true,
  platform: 'node',
  target: 'node20', // The oldest supported VS Code runs extensions in this version.
  external: ['vscode'],
  metafile: true,
});

const bundled = Object.keys(metafile.inputs).filter((path) => path.includes('node_modules/'));
writeFileSync('dist/THIRD_PARTY_NOTICES.txt', `${formatNotices(readNotices(bundled))}\n`);
copyFileSync('README.md', 'dist/README.md');
copyFileSync('../../LICENSE', 'dist/LICENSE');
writeFileSync('dist/.vscodeignore', '.vscodeignore\n');

// The extension has the version of the product that it is built with.
const { scripts, devDependencies, type, ...manifest } = readJson('package.json');
const { version } = readJson('../../package.json');
writeFileSync('dist/package.json', JSON.stringify({ ...manifest, version }, null, 2));

await createVSIX({
  cwd: resolve('dist'),
  packagePath: resolve('overcast-cfn.vsix'),
  dependencies: false,
  allowMissingRepository: true,
});
