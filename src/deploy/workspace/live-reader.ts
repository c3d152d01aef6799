import type { ReadOptions } from '../requests/index.ts';
import { openReader, type StateReader } from './reader.ts';
import type { Workspace } from './workspace.ts';

/** Reads the last commit and refreshes the status of its containers. */
export async function openLive(workspace: Workspace, options: ReadOptions): Promise<StateReader> {
  const reader = openReader(workspace, options);
  const { stateDir, backends, clock } = workspace;
  for (const world of reader.worlds) {
    const server = backends.find(({ kind }) => kind === world.kind)?.server;
    await server?.refresh(world, { ...options, stateDir, withLogs: false, nowMs: clock.now() });
  }
  return reader;
}
