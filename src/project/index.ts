/** Finds what a repository deploys. */

export { applyProjectConfig } from './apply-config.ts';
export { type ProjectConfig, readProjectConfig } from './config.ts';
export { discoverProject } from './discover.ts';
export { listProjectFiles } from './files.ts';
export { findImages } from './images.ts';
export type * from './model.ts';
export { writeProjectConfig } from './write-config.ts';
