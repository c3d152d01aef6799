/** Local replacements for what AWS provides to tasks that run in containers. */

export { refuseRequests } from './aws/observer.ts';
export { lacksEmulator } from './aws/service.ts';
export { readStoredValues } from './aws/stored-values.ts';
export { listRequests } from './aws/task-calls.ts';
export { NO_EMULATOR } from './aws/variables.ts';
export { mergeAccounts } from './data/account.ts';
export { findServerAt, formatServerUrl } from './data/addresses.ts';
export { canReceive, isStranded, STORE_KINDS } from './data/data-kinds.ts';
export type { DataServer } from './data/data-server.ts';
export { lacksDatabase } from './data/databases.ts';
export { toClientCommand } from './data/engines/index.ts';
export { listMailHosts } from './data/mail.ts';
export { describeServer } from './data/servers.ts';
export { listTestServerPorts } from './data/test-servers.ts';
export {
  assignVolume,
  findOwner,
  findReferringStack,
  findVolumeKey,
  forgetVolume,
  hasReleasedVolumes,
  listVolumes,
} from './data/volumes.ts';
export { isInventedInput } from './inputs/invented-values.ts';
export {
  type ContainerInput,
  describeInputs,
  listInputs,
  listLacks,
} from './inputs/list-inputs.ts';
export { traceSettings } from './inputs/traced-settings.ts';
export type { WarmingService, WarmUp } from './rehearsal.ts';
export { createBackingServices, warmUpServices } from './services.ts';
export { listUserPools, namesPool } from './sign-in/pools.ts';
export { revealVariables } from './workloads.ts';
