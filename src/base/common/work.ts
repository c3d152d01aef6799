// Lets a benchmark or a debug output count the work of a command.

import { channel } from 'node:diagnostics_channel';

export const WORK_CHANNEL = 'overcast-cfn:work';

export interface Work {
  readonly kind: 'deployment' | 'plan' | 'lint pass' | 'prediction' | 'run';
  /** Set for a deployment. The work that follows it has the same purpose. */
  readonly purpose?: string;
}

const work = channel(WORK_CHANNEL);

export function reportWork(kind: Work['kind'], purpose?: string): void {
  if (work.hasSubscribers) work.publish({ kind, purpose });
}
