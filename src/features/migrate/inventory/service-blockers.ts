import type { Blocker } from '../report.ts';
import { findSourceBlockers } from '../translate/blockers.ts';
import type { AppRunnerService } from './model.ts';
import { toServiceSource } from './source.ts';

/** Lists what prevents the adoption of a service. An image tag or private ingress does not. */
export function findServiceBlockers(service: AppRunnerService): readonly Blocker[] {
  const source = toServiceSource(service);
  return [
    ...service.blockers,
    ...source.blockers.map((one) => ({ ...one, message: `${one.key}: ${one.message}` })),
    ...[...findSourceBlockers(source)].filter(({ key }) => key.endsWith('Repository')),
  ];
}
