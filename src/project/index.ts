/** Finds what a repository deploys. */

export { listProjectFiles } from './files.ts';
export type * from './model.ts';
