import { EXTENDED_TIMEOUT_MS } from '../../../base/common/index.ts';
import {
  createSimulatedRuntimeState,
  pruneDefinitions,
  resetAssumptions,
} from '../../simulated/index.ts';
import { createWorld } from '../../world/index.ts';
import type { Backend } from '../backend.ts';

export const simulationBackend: Backend = {
  kind: 'simulation',
  realTime: false,
  stabilization: {
    timeoutMs: EXTENDED_TIMEOUT_MS,
    pollSeconds: 5,
    failFast: false,
    hangCertainty: 'proven',
  },
  createWorld,
  initState({ simulated }, key) {
    simulated[key] ??= createSimulatedRuntimeState();
  },
  resetAssumptions: ({ simulated }) => Object.values(simulated).forEach(resetAssumptions),
  pruneState: ({ simulated }) => Object.values(simulated).forEach(pruneDefinitions),
  open: async () => (await import('./connection.ts')).simulatedConnection,
};
