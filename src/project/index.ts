/** Finds what a repository deploys. */

export type * from './model.ts';
