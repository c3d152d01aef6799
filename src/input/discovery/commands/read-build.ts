import type { JsonObject } from '../../../base/common/index.ts';
import type { ProjectFiles } from '../model.ts';
import { runBuildSpec } from './build-specs.ts';
import { createReader } from './list-commands.ts';
import type { ProjectCommand } from './model.ts';
import { AT_ROOT, createShell, exportVariables, LimitError, type Run } from './shell-state.ts';
import { parseYaml } from './sources.ts';

interface Build {
  readonly body: JsonObject;
  readonly commands: readonly ProjectCommand[];
  /** The output that is redirected to files. */
  readonly writes: readonly { readonly path: string; readonly text: string }[];
}

/** Reads one build with the given variables. Returns undefined if a part of it cannot be followed. */
export function readBuildSpec(
  files: ProjectFiles,
  file: string,
  text: string,
  variables: Iterable<readonly [string, string]>,
): Build | undefined {
  const body = parseYaml(text);
  if (body === undefined) return undefined;
  const reader = createReader({ ...files, unread: new Map() });
  const entry = { kind: 'buildspec', file, name: file } as const;
  const writes: Run['writes'] = [];
  const run: Run = {
    reader,
    entry,
    writes,
    commands: [],
    defaults: new Set(),
    active: new Set(),
    steps: 0,
    depth: 0,
  };
  const shell = createShell(run, AT_ROOT);
  exportVariables(shell, variables);
  try {
    runBuildSpec(body, shell);
  } catch (error) {
    if (!(error instanceof LimitError)) throw error;
    return undefined;
  }
  if ([...reader.scripts.values()].some(({ problem }) => problem)) return undefined;
  const resolve = (marked: string) => reader.origins.resolve(marked).text;
  return {
    body,
    commands: run.commands,
    writes: writes.map(({ path, output }) => ({
      path: resolve(path),
      text: resolve(output.join('')),
    })),
  };
}
