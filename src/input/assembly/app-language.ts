import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readMetadata } from './construct-sources.ts';

const PYTHON_COMMAND = /\.py\b|\b(python[\d.]*|uv|poetry|pipenv|pdm)(\.exe)?\s/;

/** Whether the nearest `cdk.json` above a synthesized template runs a Python app. */
export function hasPythonApp(templateFile: string): boolean {
  for (let folder = dirname(resolve(templateFile)); ; folder = dirname(folder)) {
    const file = join(folder, 'cdk.json');
    if (existsSync(file)) return PYTHON_COMMAND.test(String(readMetadata(file)['app']));
    if (dirname(folder) === folder) return false;
  }
}
