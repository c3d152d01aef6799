import { reportWait, UserError } from '../../base/common/index.ts';
import type { ReadOptions } from '../../deploy/requests/index.ts';
import { openLive } from '../../deploy/workspace/live-reader.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { ContainerAccess } from '../../runtime/backends/backend.ts';
import type { World } from '../../runtime/world/index.ts';
import { resolveName } from './names/resolve-name.ts';
import type { DatabaseSubject, Selection, Subject } from './names/subject.ts';

/** Connects once to the engine of each world. */
export interface Engines {
  /**
   * Returns undefined for a simulated world.
   *
   * @throws UserError `EngineUnavailable`
   */
  open(world: World): Promise<ContainerAccess | undefined>;
}

export function createEngines(
  { backends, stateDir }: Workspace,
  progress: Pick<ReadOptions, 'note'>,
): Engines {
  const opened = new Map<World['kind'], Promise<ContainerAccess> | undefined>();
  return {
    async open(world) {
      const { server } = backends.find(({ kind }) => kind === world.kind) ?? {};
      if (!opened.has(world.kind))
        opened.set(
          world.kind,
          server &&
            reportWait(progress, `the ${server.name}`, server.openContainers(world, stateDir)),
        );
      return opened.get(world.kind);
    },
  };
}

/** Resolves a name against the current status of the containers. */
export async function openSelection(
  workspace: Workspace,
  options: ReadOptions,
  name: string | undefined,
): Promise<Selection> {
  const selection = await resolveName(await openLive(workspace, options), name);
  if (selection.note !== undefined) options.note?.(selection.note);
  return selection;
}

/** Returns undefined if the engine does not respond, which the refresh has already reported. */
export function ignoreUnavailable(error: unknown): undefined {
  if (error instanceof UserError) return undefined;
  throw error;
}

/** Returns the key of a database's container if it is running. */
export async function findRunningServer(
  engines: Engines,
  { world, key }: DatabaseSubject,
): Promise<string | undefined> {
  if (key === undefined) return undefined;
  return (await (await engines.open(world))?.isServerRunning(key)) ? key : undefined;
}

export function createNoServerError({ label }: DatabaseSubject): UserError {
  return new UserError('NotAvailable', `No server is running for ${label}`, {
    hint: 'A database or cache runs only while a task in a container refers to it. Deploy a stack that uses it with --runtime docker.',
  });
}

/** @throws UserError if the selection has containers, but none of this name */
export function validateContainer(
  subjects: readonly Subject[],
  name: string,
  container?: string,
): void {
  const names = new Set(
    subjects
      .flatMap((one) => (one.kind === 'service' ? one.listTasks() : []))
      .flatMap(({ containers }) => containers.map((one) => one.name)),
  );
  if (container === undefined || names.size === 0 || names.has(container)) return;
  throw new UserError('InvalidOption', `${name} has no container named "${container}"`, {
    hint: `Specify one of ${[...names].join(', ')}.`,
  });
}

export function createSimulatedError(command: string, name: string): UserError {
  return new UserError('NotAvailable', `${command} needs containers, but ${name} is simulated`, {
    hint: 'Deploy the stack again with --runtime docker, which moves it to Docker.',
  });
}
