// Runs a TypeScript app with the project's own compiler if ts-node or tsx cannot be downloaded.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { quoteShellWord } from '../../../base/common/index.ts';
import { existsSync, resolve } from '../../../base/host/index.ts';
import type { CdkSettings } from './settings.ts';
import { listProjectDirectories } from './toolchain.ts';

const RUNNER_COMMAND = /^npx (?:ts-node|tsx) (?:--prefer-ts-exts )?([\w./-]+\.ts)$/;

/** Like `--prefer-ts-exts`, it takes a source file before a compiled one of the same name. */
const HOOK = `const fs = require('node:fs');
const file = ts.findConfigFile(process.cwd(), ts.sys.fileExists);
const config = file ? ts.readConfigFile(file, ts.sys.readFile).config : {};
const { options } = ts.parseJsonConfigFileContent(config, { ...ts.sys, readDirectory: () => [] }, file ? require('node:path').dirname(file) : '.');
const compilerOptions = { ...options, module: ts.ModuleKind.CommonJS, inlineSourceMap: true, sourceMap: false };
const loaders = { ...require.extensions };
for (const name of Object.keys(loaders)) delete require.extensions[name];
require.extensions['.ts'] = (module, fileName) =>
  module._compile(ts.transpileModule(fs.readFileSync(fileName, 'utf8'), { compilerOptions, fileName }).outputText, fileName);
Object.assign(require.extensions, loaders, { '.ts': require.extensions['.ts'] });
`;

/**
 * Writes a hook that transpiles TypeScript as Node.js loads it.
 *
 * @returns the app's command with the hook, or undefined if the project has no compiler or the
 * command has other options
 */
export function prepareTranspiler(
  { app = '', directory }: CdkSettings,
  hook: string,
): string | undefined {
  const [, entry] = RUNNER_COMMAND.exec(app) ?? [];
  const compiler = listProjectDirectories(directory)
    .map((one) => resolve(join(one, 'node_modules/typescript/lib/typescript.js')))
    .find(existsSync);
  if (entry === undefined || compiler === undefined || process.platform === 'win32')
    return undefined;
  writeFileSync(hook, `const ts = require(${JSON.stringify(compiler)});\n${HOOK}`);
  return `node --enable-source-maps --require ${quoteShellWord(resolve(hook))} ${entry}`;
}
