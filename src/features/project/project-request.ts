import type { DeployRequest, DiffRequest } from '../../deploy/requests/index.ts';

/** A request of `deploy` or `diff`. */
export type ProjectRequest = DiffRequest &
  Pick<DeployRequest, 'runtime' | 'roleArn'> & { readonly templateBody?: unknown };

/** Whether the project's Dockerfiles describe simulated images. Docker builds them instead. */
export function readsImages({ runtime }: ProjectRequest): boolean {
  return runtime !== 'docker' && runtime !== 'kubernetes';
}
