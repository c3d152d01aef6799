// Chooses the shell of a test command on Windows, where cmd.exe does not expand `$NAME`.

import { win32 } from 'node:path';
import { existsSync } from '../../../base/host/index.ts';

interface TestShell {
  /** Undefined for the system's shell. */
  readonly shell?: string;
  readonly warning?: string;
}

const VARIABLE = /\$\{?((?:OVERCAST_CFN|OUTPUT)_\w+)/;

export function chooseTestShell(
  command: string,
  variables: NodeJS.ProcessEnv,
  platform: string = process.platform,
  exists: (path: string) => boolean = existsSync,
): TestShell {
  const name = VARIABLE.exec(command)?.[1];
  if (platform !== 'win32' || name === undefined) return {};
  // The names of variables have any case on Windows.
  const read = (wanted: string): string =>
    Object.entries(variables).find(([key]) => key.toUpperCase() === wanted)?.[1] ?? '';
  // git.exe is in `cmd`, `bin` or `mingw64\bin` of the installation.
  const roots = read('PATH')
    .split(';')
    .filter((directory) => win32.isAbsolute(directory) && exists(win32.join(directory, 'git.exe')))
    .flatMap((directory) => [win32.join(directory, '..'), win32.join(directory, '..', '..')]);
  const usual = read('PROGRAMFILES') ? [win32.join(read('PROGRAMFILES'), 'Git')] : [];
  const shell = [...roots, ...usual]
    .map((root) => win32.join(root, 'bin', 'sh.exe'))
    .find((path) => exists(path));
  return shell
    ? { shell }
    : {
        warning: `cmd.exe does not expand $${name}. Write %${name}%, or install Git for Windows, whose sh then runs the command.`,
      };
}
