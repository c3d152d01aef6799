import type { Account } from '../../../aws/account/index.ts';
import {
  findConflictingTargetGroup,
  getLoadBalancerArn,
  recheckIdleTargets,
} from '../../../aws/elbv2/index.ts';
import type { ResourceProvider } from '../../schemas/index.ts';
import { TARGET_GROUP_SHARED } from '../elbv2/forwarding.ts';
import { toFailedEvent, withCheck, wrapHandlers } from './handlers.ts';

/** Notifies the simulated load balancers of each change, and keeps their target groups separate. */
export function withRoutingUpdates(base: ResourceProvider, account: Account): ResourceProvider {
  const { balancing, other: store } = account;
  const checked = withCheck(base, ['create', 'update'], ({ desired }) => {
    const { LoadBalancerArn, ListenerArn, DefaultActions, Actions } = desired;
    const loadBalancer = LoadBalancerArn ?? getLoadBalancerArn(store, String(ListenerArn ?? ''));
    const targetGroup = findConflictingTargetGroup(
      store,
      String(loadBalancer),
      DefaultActions ?? Actions,
    );
    if (targetGroup === undefined) return undefined;
    return toFailedEvent(TARGET_GROUP_SHARED.create({ targetGroup }));
  });
  return wrapHandlers(checked, ['create', 'update', 'delete'], ({ nowMs }, next) => {
    const event = next();
    recheckIdleTargets(balancing, nowMs);
    return event;
  });
}
