// Gives the containers of a task their inputs on this machine. `listInputs` has the origin of each.

import type { WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import type { ContainerEntries } from '../../../base/common/index.ts';
import { listInputs } from '../../backing/index.ts';
import type { ContainerStackOptions, TaskConfigurer } from '../../containers/index.ts';
import type { World } from '../../world/index.ts';
import type { SensitiveValues } from '../sensitive-values.ts';
import { proposeServers } from './added-servers.ts';
import { configureTask } from './configure-task.ts';
import { createGivenVariableReader } from './given-values.ts';
import { withholdLiveValues } from './live-values.ts';
import { createValueSource } from './values.ts';

export interface InputContext {
  readonly world: World;
  /** The other worlds of the account. */
  readonly worlds: readonly World[];
  readonly known: SensitiveValues;
  /** Receives what a container gets in place of its real values. */
  note?(text: string): void;
}

type SuppliedTask = ReturnType<TaskConfigurer>;

/**
 * The user's options outrank test values, which outrank the template and its environment files.
 * What could reach a live system is then withheld. An address that is left open gets a test server.
 */
export function supplyInputs(
  { world, worlds: others, known, note }: InputContext,
  spec: WorkloadSpec,
  owner: ContainerStackOptions,
): SuppliedTask {
  const worlds = [world, ...others];
  const { hidden, secrets, containers: entries, local: settings, project } = known;
  if (entries === undefined) return withholdLiveValues({ worlds, known }, { spec });
  const supply = (additions: ContainerEntries) => {
    const notes: string[] = [];
    const configuration = {
      world,
      entries,
      additions,
      settings,
      values: createValueSource(worlds, { hidden, secrets }),
      listGiven: createGivenVariableReader(world, others, known),
      note: (text: string) => void notes.push(text),
    };
    const configured = configureTask(configuration, spec, owner);
    return { configured, notes, task: withholdLiveValues({ worlds, known }, configured) };
  };
  let supplied = supply({});
  if (project && known.invented) {
    // A placeholder that a server replaces is no invention of the result.
    const values = createValueSource(worlds, { ...known, invented: new Map() });
    const inputs = listInputs({ world, values }, supplied.task);
    const additions = proposeServers({ worlds, values, project }, supplied.configured, inputs);
    if (Object.keys(additions).length > 0) supplied = supply(additions);
  }
  for (const text of supplied.notes) note?.(text);
  return supplied.task;
}
