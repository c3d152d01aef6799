import type { ContainerStartFailure } from '../../containers/index.ts';
import type { DaemonError } from '../client/errors.ts';

/**
 * Formats a daemon error as the ECS agent does (ECS rule 6.116). Strips generated names and IDs so
 * that repeated failures compare equal.
 */
export function formatDaemonError(errorName: string, { message }: DaemonError): string {
  const plain = message
    .replace(/overcast-[0-9a-f]{8}-[0-9a-f]{32}[-.]/g, '')
    .replace(/ \([0-9a-f]{64}\)/g, '');
  return `${errorName}: Error response from daemon: ${plain}`;
}

/** The pause container was stopped or removed externally, which disconnects the task. */
export function createNetworkLostFailure(container: string): ContainerStartFailure {
  return {
    container,
    reason: 'ResourceInitializationError: the network of the task is gone',
    portTaken: false,
    onlyHere: {
      text: "The task's network container was stopped externally",
      hint: 'Deploy again. Do not stop containers whose names end in ".pause".',
    },
  };
}
