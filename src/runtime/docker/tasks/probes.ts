// Looks into the running containers of a task.

import {
  type ContainerProbes,
  getContainerDefinition,
  readExitLog,
  requireValues,
  toContainerName,
  toHealthCheckTest,
} from '../../containers/index.ts';
import { parseDaemonError } from '../client/errors.ts';
import { runInContainer } from '../client/exec.ts';
import type { DockerContext } from '../context.ts';
import { readTaskOutput } from './task-output.ts';

export function createContainerProbes(context: DockerContext): ContainerProbes {
  const { daemon, home, values } = context;
  return {
    readOutput(task, container) {
      const dockerName = toContainerName(home, task.spec.task, container);
      return readExitLog((lines) => readTaskOutput({ daemon, values, dockerName, task }, lines));
    },
    async runHealthCheck(tracked, container) {
      const { task, ending, closing } = tracked;
      const definition = getContainerDefinition(task, container);
      const [kind, ...words] = toHealthCheckTest(
        requireValues(context, tracked, definition).healthCommand,
      );
      const command = kind === 'CMD' ? words : ['/bin/sh', '-c', ...words];
      const timeout = AbortSignal.timeout(definition.healthCheck?.timeoutMs ?? 0);
      const signal = AbortSignal.any([ending.signal, closing, timeout]);
      const name = toContainerName(home, task.spec.task, container);
      try {
        const result = await runInContainer(daemon, name, command, { signal });
        return timeout.aborted ? 'timed-out' : result;
      } catch (error) {
        if (timeout.aborted) return 'timed-out';
        // The daemon's own check decides if the probe is refused, as it is in a stopped container.
        if (signal.aborted || parseDaemonError(error).status !== undefined) return undefined;
        throw error;
      }
    },
  };
}
