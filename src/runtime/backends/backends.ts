import { UserError } from '../../base/common/index.ts';
import { createWorld, type RuntimeKind, type World } from '../world/index.ts';
import type { Backend, RuntimeTraits } from './backend.ts';
import { dockerBackend } from './docker/backend.ts';
import { kubernetesBackend } from './kubernetes/backend.ts';
import { simulationBackend } from './simulation/backend.ts';

const BY_KIND: Readonly<Record<RuntimeKind, Backend>> = {
  simulation: simulationBackend,
  docker: dockerBackend,
  kubernetes: kubernetesBackend,
};

/** In the order in which worlds are loaded and `--runtime auto` probes servers. */
export const BACKENDS: readonly Backend[] = Object.values(BY_KIND);

export function getTraits({ kind }: Pick<World, 'kind'>): RuntimeTraits {
  return BY_KIND[kind];
}

export function isRealTime(world: Pick<World, 'kind'>): boolean {
  return getTraits(world).realTime;
}

/**
 * Returns the real-time runtime among those of a command's stacks, if there is one.
 *
 * @throws UserError if there are two, because they would share the inbox and the prediction
 */
export function selectContainerRuntime(kinds: readonly RuntimeKind[]): RuntimeKind | undefined {
  const [first, second] = new Set(kinds.filter((kind) => isRealTime({ kind })));
  if (second === undefined) return first;
  const message = `One command cannot change stacks of both the ${first} and ${second} runtimes`;
  throw new UserError('NotAvailable', message, {
    hint: 'Name the stacks of one runtime at a time. Use --runtime to choose the runtime of new stacks.',
  });
}

export function findOrCreateSimulation(worlds: readonly World[]): World {
  return worlds.find((world) => !isRealTime(world)) ?? createWorld();
}

export function requireBackend(backends: readonly Backend[], kind: RuntimeKind): Backend {
  const backend = backends.find((candidate) => candidate.kind === kind);
  if (backend !== undefined) return backend;
  throw new UserError('NotAvailable', `The ${kind} runtime is not enabled in this workspace`, {
    hint: 'Choose another runtime, or add this backend to the workspace.',
  });
}
