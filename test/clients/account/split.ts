// Takes resources out of a template, and rewrites the references to them.

import type { Item } from '../../integration/account/account-state.ts';
import type { Resources } from './project.ts';

/** `key` is `Vpc` for a `Ref`, and `RoleArn` for an attribute. */
export interface Reference {
  readonly id: string;
  readonly key: string;
  readonly expression: Item;
}

/** Replaces each `Ref` and `Fn::GetAtt`. */
export function mapReferences<Value>(value: Value, replace: (one: Reference) => unknown): Value {
  return JSON.parse(JSON.stringify(value), (_, expression) => {
    const [id, attribute = ''] = expression?.['Fn::GetAtt'] ?? [expression?.Ref];
    return id === undefined ? expression : replace({ id, key: id + attribute, expression });
  });
}

/** Routes and associations stay with the resource in this property. */
const PARENTS: Record<string, string> = {
  'AWS::EC2::Route': 'RouteTableId',
  'AWS::EC2::SubnetRouteTableAssociation': 'SubnetId',
  'AWS::EC2::VPCGatewayAttachment': 'VpcId',
};

/** Returns the chosen resources with all that they need, and the others. */
export function split(resources: Resources, chosen: readonly string[]): [Resources, Resources] {
  const entries = Object.entries(resources);
  const taken = new Set(chosen);
  for (const id of taken) {
    mapReferences(resources[id] ?? {}, (one) => taken.add(one.id));
    for (const other of resources[id]?.DependsOn ?? []) taken.add(other);
    for (const [part, { Type, Properties }] of entries) {
      if (Properties[PARENTS[Type] ?? '']?.Ref === id) taken.add(part);
    }
  }
  const select = (isTaken: boolean) =>
    Object.fromEntries(entries.filter(([id]) => taken.has(id) === isTaken));
  return [select(true), select(false)];
}

/** Makes the resources a template's own: `replace` gives each value that comes from elsewhere. */
export function detach(resources: Resources, replace: (one: Reference) => unknown): Resources {
  const entries = Object.entries(resources).map(([id, { DependsOn = [], ...resource }]) => {
    const own = DependsOn.filter((other: string) => other in resources);
    return [id, { ...resource, ...(own.length > 0 && { DependsOn: own }) }];
  });
  return mapReferences(Object.fromEntries(entries), (one) =>
    one.id in resources ? one.expression : replace(one),
  );
}
