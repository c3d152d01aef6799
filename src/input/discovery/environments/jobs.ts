// Reads the environments that deploying jobs and pipeline stages declare.

import {
  filterObjects,
  getAtPath,
  getMember,
  type JsonValue,
  toObject,
} from '../../../base/common/index.ts';
import type { DeployCommand } from '../deploy-commands.ts';
import type { ProjectFiles } from '../model.ts';
import { listOwnWords } from '../path-words.ts';
import { parseSettingsFile } from '../unread.ts';
import { isEnvironmentKey, nameValue } from './selectors.ts';

export interface JobEnvironments {
  /** The job's `environment`, if that is a literal, or the name of a stage or stack group. */
  readonly own: string | undefined;
  /** The values of its matrix and of the workflow's choice input. */
  readonly options: readonly string[];
}

/** Returns one entry for each command. */
export function listJobEnvironments(
  commands: readonly Pick<DeployCommand, 'command'>[],
  files: ProjectFiles,
): readonly JobEnvironments[] {
  const entries = commands.map(({ command }) => command.entry);
  const bodies = new Map<string, JsonValue | undefined>();
  for (const { kind, file } of entries)
    if (kind === 'workflow' && !bodies.has(file))
      bodies.set(file, parseSettingsFile(file, files.read(file) ?? '').body);
  return entries.map(({ kind, file, name }) => {
    if (kind === 'declared') return { own: listOwnWords(name).join('-') || undefined, options: [] };
    const job = getAtPath(bodies.get(file), ['jobs', name]);
    const declared = getAtPath(job, ['environment', 'name']) ?? getMember(job, 'environment');
    const variable = typeof declared === 'string' && /\.([\w-]+)\s*\}\}$/.exec(declared)?.[1];
    const matrix = getAtPath(job, ['strategy', 'matrix']);
    const inputs = getAtPath(bodies.get(file), ['on', 'workflow_dispatch', 'inputs']);
    const options = [matrix, ...filterObjects(getMember(matrix, 'include')), inputs]
      .flatMap((group) => Object.entries(toObject(group)))
      .filter(([key]) => isEnvironmentKey(key) || key === variable)
      .flatMap(([, value]) => listNames(getMember(value, 'options') ?? value));
    return { own: listNames(declared)[0], options };
  });
}

function listNames(value: JsonValue | undefined): readonly string[] {
  return [value].flat().flatMap((one) => (typeof one === 'string' && one && nameValue(one)) || []);
}
