import type { LogicalId } from '../../../base/common/index.ts';
import type { FixCandidate } from '../../../base/findings/index.ts';

export function suggestWaiting(service: LogicalId, awaited: readonly LogicalId[]): FixCandidate {
  return {
    summary: `Add DependsOn: ${awaited.join(', ')} to ${service}`,
    edits: awaited.map((value) => ({ path: ['Resources', service, 'DependsOn', '-'], value })),
  };
}
