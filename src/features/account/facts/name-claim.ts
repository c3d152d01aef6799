import type { JsonObject } from '../../../base/common/index.ts';

/** The name that a new resource needs. */
export interface Claim {
  readonly type: string;
  readonly name: string;
  /** The properties that together must be unique. */
  readonly key: { readonly [property: string]: string };
  /** All properties, resolved as far as the deployed stacks allow. */
  readonly properties: JsonObject;
}

/** A resource that holds a name. */
export interface Holder {
  readonly physicalId: string;
  /** The properties in which it differs from the claim's key. */
  readonly differences?: JsonObject;
}

export function describeClaim({ type, name }: Claim): string {
  return `whether ${name} (${type}) is taken`;
}
