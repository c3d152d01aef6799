// Reads the commands in a project's scripts, Makefiles, workflows and build specs. Nothing is run.

export { findMapCommand } from './build-specs.ts';
export { listReceived } from './handovers.ts';
export { listProjectCommands } from './list-commands.ts';
export type * from './model.ts';
export { listAllCommandPaths, listCommandPaths } from './paths.ts';
export { listCommandFiles, parseBuildFile, readCommandFile, toText } from './sources.ts';
export { matchPattern } from './values.ts';
