// Finds the route that an image's source offers for health checks.

import type { ProjectFiles } from '../model.ts';
import { createSourceTest } from './image-source.ts';
import type { ContainerTerms, SourceLine } from './model.ts';
import { findRoutes, listSegments } from './paths.ts';
import { searchSource } from './source-lines.ts';

const HEALTH_PATH =
  /(?<=[\s'"`])(?:\/[\w-]+)*\/_?(?:health\w*|health-check|ping|status|read(?:y|yz|iness)|live(?:z|ness)?|up)(?=\/?[\s'"`{]|$)/;

/** Returns such a route. There is none if the source has the checked path, whose fault is then another. */
export function findHealthRoute(
  files: ProjectFiles,
  build: Pick<ContainerTerms, 'context' | 'dockerfile'>,
  checked: string,
): { readonly route: string; readonly at: SourceLine } | undefined {
  const paths = files.paths.filter(createSourceTest(files, build));
  const routes = searchSource(files, paths, HEALTH_PATH).flatMap((at) => {
    const [route] = HEALTH_PATH.exec(at.text) ?? [];
    return route && findRoutes(listSegments(route), [at])[0] ? { route, at } : [];
  });
  return routes.some(({ route }) => route === checked) ? undefined : routes[0];
}
