/** Simulates tasks in virtual time, with image behavior from a scenario. */

export type { KnownImages, SimulatedRuntimeContext } from './context.ts';
export { findImagePlatforms } from './images.ts';
export {
  adoptTask,
  createSimulatedProbe,
  createSimulatedRuntime,
  stepSimulatedRuntime,
} from './runtime.ts';
export type { SimulatedRuntimeState } from './state.ts';
export { createSimulatedRuntimeState, pruneDefinitions, resetAssumptions } from './state.ts';
