import type { DeployRequest, DiffRequest } from '../../deploy/requests/index.ts';

/** A request of `deploy` or `diff`. */
export type ProjectRequest = DiffRequest &
  Pick<DeployRequest, 'runtime' | 'roleArn'> & { readonly templateBody?: unknown };

/** In a requested container runtime, a Dockerfile means a build, which only the project's settings start. */
export function readsImages({ runtime, environment, config }: ProjectRequest): boolean {
  if (runtime === 'docker') return (environment ?? config) !== undefined;
  return runtime !== 'kubernetes';
}
