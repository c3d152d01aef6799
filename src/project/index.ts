/** Finds what a repository deploys. */

export { listProjectFiles } from './files.ts';
export { applyProjectConfig } from './apply-config.ts';
export { type ProjectConfig, readProjectConfig } from './config.ts';
export { findImages } from './images.ts';
export type * from './model.ts';
export { writeProjectConfig } from './write-config.ts';
