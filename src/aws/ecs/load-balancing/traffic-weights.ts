import { asText, toObject } from '../../../base/common/index.ts';
import type { TargetGroupWeight } from '../../elbv2/index.ts';
import type { EcsState } from '../model.ts';
import { list } from '../requests/request-values.ts';
import { findPrimaryDeployment } from '../state.ts';

/** Returns the weights that ECS has set to shift traffic, by the ARN of the listener or rule. */
export function getShiftedWeights({
  services,
}: EcsState): ReadonlyMap<string, readonly TargetGroupWeight[]> {
  const weights = new Map<string, readonly TargetGroupWeight[]>();
  for (const service of Object.values(services)) {
    const { lifecycle, revision } = findPrimaryDeployment(service) ?? {};
    if (service.status !== 'ACTIVE' || !lifecycle || lifecycle.strategy === 'ROLLING') continue;
    for (const entry of list(revision?.settings['loadBalancers'])) {
      const advanced = toObject(entry['advancedConfiguration']);
      const pair = [entry['targetGroupArn'], advanced['alternateTargetGroupArn']].map(asText);
      const [green, blue] = lifecycle.alternate ? pair.toReversed() : pair;
      if (green === undefined || blue === undefined) continue;
      const shift = (rule: string | undefined, percent: number) => {
        const weight = lifecycle.blue === null ? 1000 : Math.round(percent * 10);
        const rest = { group: blue, weight: 1000 - weight };
        if (rule !== undefined) weights.set(rule, [{ group: green, weight }, rest]);
      };
      shift(asText(advanced['testListenerRule']), lifecycle.testPercent);
      shift(asText(advanced['productionListenerRule']), lifecycle.productionPercent);
    }
  }
  return weights;
}
