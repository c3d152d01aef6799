import type { LintResource } from '../../../analysis/lint/check-resources.ts';
import { suggestDependsOn, toPropertyPath } from '../../../analysis/lint/problems.ts';
import { isReadyBefore } from '../../../analysis/lint/races.ts';
import {
  collectDependencies,
  filterByType,
  getReferencedId,
  OPAQUE_TYPE,
  refersTo,
} from '../../../analysis/lint/references.ts';
import type { LintProblem, LintRule } from '../../../analysis/lint/rule.ts';
import { isObject } from '../../../base/common/index.ts';

const LISTENER_TYPES = [
  'AWS::ElasticLoadBalancingV2::Listener',
  'AWS::ElasticLoadBalancingV2::ListenerRule',
];
const TARGET_GROUP = 'AWS::ElasticLoadBalancingV2::TargetGroup';

/** ECS rejects a service whose target group is not yet attached to a load balancer by a listener. */
export const listenerDependencyRule: LintRule = {
  id: 'ecs/listener-dependency',
  code: 'SERVICE-BEFORE-LISTENER',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  appliesOn: ['template', 'plan'],
  source: 'CloudFormation rule E8',
  check: ({ targets, resources, model, isNew, hasNewTargetGroup }) =>
    targets.flatMap((service) => {
      const { logicalId, properties } = service;
      const { LoadBalancers: entries } = properties;
      if (!Array.isArray(entries) || !(isNew(service) || hasNewTargetGroup?.(service))) return [];
      return entries.flatMap((entry, index) => {
        const group = isObject(entry) ? getReferencedId(entry['TargetGroupArn']) : undefined;
        const resource = model.resources[group ?? ''];
        // A nested stack or a custom resource that returns a group may also have attached it.
        if (group === undefined || resource?.type !== TARGET_GROUP) return [];
        const users = resources.filter((user) => canAttach(user) && usesGroup(user, group));
        const listeners = filterByType(users, ...LISTENER_TYPES).map(
          (listener) => listener.logicalId,
        );
        if (listeners.some((id) => isReadyBefore(id, logicalId, { model, isNew }))) return [];
        const mayAttach = ({ logicalId: id, type }: LintResource) =>
          OPAQUE_TYPE.test(type) &&
          (listeners.length === 0
            ? !collectDependencies(id, model).has(logicalId)
            : isReadyBefore(id, logicalId, { model, isNew }));
        // Another stack may have attached a group that already exists.
        if (users.some(mayAttach) || (listeners.length === 0 && !isNew(resource))) return [];
        const path = toPropertyPath(logicalId, 'LoadBalancers', index, 'TargetGroupArn');
        return { path, ...describeProblem(logicalId, group, listeners[0]) };
      });
    }),
};

function canAttach({ type }: LintResource): boolean {
  return LISTENER_TYPES.includes(type) || OPAQUE_TYPE.test(type);
}

function usesGroup(user: LintResource, group: string): boolean {
  const text = JSON.stringify(user.properties);
  return refersTo(user, group) || text.includes(`\${${group}}`) || text.includes(`\${${group}.`);
}

function describeProblem(
  logicalId: string,
  group: string,
  listener: string | undefined,
): LintProblem {
  const cause = 'ECS rejects a service whose target group has no load balancer.';
  if (listener === undefined) {
    return {
      key: group,
      title: `No listener in this template forwards to ${group}`,
      hint: `${cause} Add a listener or listener rule that forwards to ${group}, and make ${logicalId} depend on it.`,
    };
  }
  return {
    key: `${group} ${listener}`,
    title: `${logicalId} may use ${group} before ${listener} forwards to it`,
    hint: `${cause} Add DependsOn: ${listener} to ${logicalId}.`,
    remedies: [suggestDependsOn(logicalId, listener)],
  };
}
