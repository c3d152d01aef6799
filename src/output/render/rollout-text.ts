import type { RolloutPlan } from '../result/index.ts';
import type { Paint } from './paint.ts';
import { alignColumns, sanitizeText } from './text.ts';
import { formatIsoDuration } from './time-text.ts';

type Step = RolloutPlan['steps'][number];

/** The preview uses the stack's timing preset, which by default omits waits such as draining. */
const TIMES = 'Local times (AWS can take longer):';

export function renderRollout(plan: RolloutPlan, verbose: boolean, paint: Paint): string[] {
  const steps = plan.steps.map((step) => [
    { text: formatIsoDuration(step.after), alignRight: true },
    { text: `old: ${formatTaskCounts(step.old)}` },
    { text: `new: ${formatTaskCounts(step.new)}` },
  ]);
  return [
    formatOutcome(plan, paint),
    ...(verbose && steps.length > 0
      ? [TIMES, ...alignColumns(steps)].map((line) => `  ${line}`)
      : []),
  ];
}

function formatOutcome({ logicalId, ends, because, bounds }: RolloutPlan, paint: Paint): string {
  const reason = because === null ? '' : `: ${sanitizeText(because)}`;
  // A service in a nested stack has no change line of its own, so name it here.
  const rollout = logicalId.includes('/') ? `Rollout of ${sanitizeText(logicalId)}` : 'Rollout';
  if (ends === 'holding') return paint.bad(`${rollout} is blocked${reason}`);
  if (ends === 'unknown') return paint.warn(`${rollout} may not complete${reason}`);
  const range =
    bounds === null ? '' : `, with ${bounds.healthyMin} to ${bounds.activeMax} tasks at a time`;
  return `${rollout} completes${range}`;
}

function formatTaskCounts({ running, counting, stopping }: Step['old']): string {
  const parts = [
    `${running} running`,
    ...(counting < running ? [`${counting} healthy`] : []),
    ...(stopping > 0 ? [`${stopping} stopping`] : []),
  ];
  return parts.join(', ');
}
