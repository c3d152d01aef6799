export { AbortedError, hasAbortSignal, onAbort, receiveAbort, throwIfAborted } from './abort.ts';
export {
  addCached,
  type CheckCache,
  createCheckCache,
  findCached,
  hasCache,
  reuseWork,
  runWithCache,
  runWithReuse,
} from './cache.ts';
export { deferCleanUps, scheduleCleanUp } from './clean-up.ts';
export {
  allowDirectory,
  confineCopy,
  isOutside,
  OUTSIDE_REASON,
  requireInside,
} from './confinement.ts';
export type { CallSignal } from './context.ts';
export { type ReadKind, type ReadLog, readUnconfined, type SeenInputs } from './context.ts';
/** @internal */
export { canDeferFiles, deferFile, runWithDeferredFiles } from './deferred-files.ts';
/** @internal Its types would require those of Node.js. */
export {
  type DirectoryEntry,
  existsSync,
  ignoreUnreadable,
  listFolder,
  lstatSync,
  readdirSync,
  readFileSync,
  readFirstBytes,
  realpathSync,
  statSync,
} from './files.ts';
export { countSimulated, type Meter, measureWork, runWithMeter } from './meter.ts';
export { hasReadObserver, observeReads, reportRead } from './observe-reads.ts';
export { type HostOptions, runWithHost, runWithOverlays } from './options.ts';
export {
  getWorkingDirectory,
  isWithin,
  join,
  leadsOutside,
  listSpellings,
  relative,
  resolve,
  toForwardSlashes,
  toInputPath,
  toRealPath,
} from './paths.ts';
/** @internal Its types would require those of Node.js. */
export { findProgram, getPathName } from './programs.ts';
export { listChangedReads, recordReads } from './read-log.ts';
export { collectInputs, getSeenInputs, noteSecrets, noteText } from './seen-inputs.ts';
export { formatStateCommand } from './state-command.ts';
export { finishSteps, mapInSteps, runSteps, type Steps } from './steps.ts';
/** @internal Its types would require those of Node.js. */
export { findUserCredentials, readSmallFile, replaceCredentials } from './user-credentials.ts';
