// Reads what the containers of a task print.

import { maskValues } from '../../../base/common/index.ts';
import type { ContainerTask } from '../../containers/index.ts';
import { createVariableMasks, listFileValues, parseFileReference } from '../../variables/index.ts';
import { inspectContainer } from '../client/containers.ts';
import type { DockerDaemon } from '../client/daemon.ts';
import { readLogTail } from '../client/output.ts';

/** A container of a task, or the one that runs its `preStart`. */
export interface OutputSource {
  readonly daemon: DockerDaemon;
  readonly dockerName: string;
  readonly task: ContainerTask;
  readonly container: string;
}

/**
 * Masks the short secrets of environment files, and each value after its name, because no later step can tell them from other words.
 *
 * @param masksAll - Also masks the other values, for output that is not diagnosed
 */
export async function openOutputMask(
  { daemon, dockerName, task, container }: OutputSource,
  masksAll = false,
): Promise<(text: string) => string> {
  const { secrets = [] } = task.spec.containers.find(({ name }) => name === container) ?? {};
  if (!secrets.some(({ valueFrom }) => parseFileReference(valueFrom))) return (text) => text;
  const { variables = [] } = (await inspectContainer(daemon, dockerName)) ?? {};
  return createOutputMask(task, container, variables, masksAll);
}

export async function readTaskOutput(
  source: OutputSource,
  count: number,
  masksAll = false,
): Promise<readonly string[]> {
  const mask = await openOutputMask(source, masksAll);
  return (await readLogTail(source.daemon, source.dockerName, count)).map(mask);
}

/** @param variables - Those of the container, as `NAME=value` */
export function createOutputMask(
  { spec }: ContainerTask,
  container: string,
  variables: readonly string[],
  masksAll = false,
): (text: string) => string {
  const { secrets = [] } = spec.containers.find(({ name }) => name === container) ?? {};
  const stated = JSON.stringify(
    spec.containers.map(({ secrets: _, ...others }) => Object.values(others)),
  );
  const { values, maskRest } = createVariableMasks(listFileValues(secrets, variables), stated);
  if (masksAll) return (text) => maskRest(maskValues(text, values));
  // A short secret inside a long one must not keep a later step from finding the long one.
  return (text) => {
    const hasBoth = values.some((value) => text.includes(value) && maskRest(value) !== value);
    return maskRest(hasBoth ? maskValues(text, values) : text);
  };
}
