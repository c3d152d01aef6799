// An entry point without the readers of a project, for deciding whether to load them.

export { listStackContainers } from './images/containers.ts';
export { isDockerfile } from './images/dockerfiles.ts';
export { classifyImage, mayBeBuilt } from './images/names.ts';
export { findProjectDirectory } from './project-directory.ts';
