import {
  filterObjects,
  getMember,
  type JsonObject,
  type JsonValue,
} from '../../base/common/index.ts';
import { findResource, type ResourceStore } from '../resources/index.ts';
import { LISTENER, RULE } from './listeners.ts';

/** The settings of a listener or rule that ECS validates before it shifts traffic. */
export interface ListenerRoute {
  /** Only Application Load Balancers have rules and HTTP listeners. */
  readonly kind: 'rule' | 'http-listener' | 'other-listener';
  /** Undefined if the actions are unresolved. */
  readonly shares: readonly WeightedTargetGroup[] | undefined;
  /** Whether it has no other action, such as authentication. */
  readonly onlyForwards: boolean;
}

interface WeightedTargetGroup {
  readonly group: JsonValue;
  readonly weight: number;
}

export function parseListenerRoute(type: string, model: JsonObject): ListenerRoute | undefined {
  if (type !== RULE && type !== LISTENER) return undefined;
  const actions = type === RULE ? model['Actions'] : model['DefaultActions'];
  const listener = /^HTTPS?$/.test(`${model['Protocol']}`) ? 'http-listener' : 'other-listener';
  return {
    kind: type === RULE ? 'rule' : listener,
    shares: parseWeights(actions),
    onlyForwards: filterObjects(actions).length === 1,
  };
}

/** Returns undefined for a listener or rule outside the stacks. */
export function findListenerRoute(store: ResourceStore, arn: string): ListenerRoute | undefined {
  const type = findResource(store, RULE, arn) === undefined ? LISTENER : RULE;
  const model = findResource(store, type, arn);
  return model && parseListenerRoute(type, model);
}

/** Weights default to 1. */
function parseWeights(actions: JsonValue | undefined): ListenerRoute['shares'] {
  const all = filterObjects(actions);
  if (all.length === 0 || all.some(({ Type }) => typeof Type !== 'string')) return undefined;
  const shares = all.flatMap(({ Type, TargetGroupArn, ForwardConfig }) => {
    if (Type !== 'forward') return [];
    const weighted = getMember(ForwardConfig, 'TargetGroups');
    if (weighted === undefined) return [{ group: TargetGroupArn, weight: 1 }];
    return filterObjects(weighted).map(({ TargetGroupArn: group, Weight = 1 }) => ({
      group,
      weight: Weight,
    }));
  });
  const known = shares.flatMap(({ group, weight }) =>
    group === undefined || typeof weight !== 'number' ? [] : [{ group, weight }],
  );
  return known.length === shares.length ? known : undefined;
}
