// Chooses the shell of a test command on Windows, where cmd.exe does not expand `$NAME`.

import { win32 } from 'node:path';
import { existsSync } from '../../../base/host/index.ts';

interface TestShell {
  /** Undefined for the system's shell. */
  readonly shell?: string;
  /** What that shell needs in addition. */
  readonly settings?: { readonly [name: string]: string };
  readonly warning?: string;
}

const PREFIXES = ['OVERCAST_CFN_', 'OUTPUT_'];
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
    ? { shell, settings: excludeFromConversion(variables, read) }
    : {
        warning: `cmd.exe does not expand $${name}. Write %${name}%, or install Git for Windows, whose sh then runs the command.`,
      };
}

/** Git's sh would give a native program a Windows path for an output such as /ecs/web. */
function excludeFromConversion(
  variables: NodeJS.ProcessEnv,
  read: (name: string) => string,
): NonNullable<TestShell['settings']> {
  const values = Object.entries(variables).flatMap(([name, value]) =>
    PREFIXES.some((prefix) => name.startsWith(prefix)) && /^\/[^;]+$/.test(value ?? '')
      ? `${value}`
      : [],
  );
  return Object.fromEntries(
    Object.entries({ MSYS2_ENV_CONV_EXCL: PREFIXES, MSYS2_ARG_CONV_EXCL: values }).flatMap(
      ([name, own]) => {
        const all = [read(name), ...own].filter(Boolean);
        return all.length === 0 || all[0] === '*' ? [] : [[name, all.join(';')]];
      },
    ),
  );
}
