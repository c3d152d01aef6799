export type Reachability = Reachable | Unreachable;

interface Reachable {
  readonly reaches: true;
  /** The next hop, such as `the NAT gateway nat-1`. */
  readonly by: string;
  /** Assumptions that the result depends on. */
  readonly assumed: readonly string[];
}

interface Unreachable {
  readonly reaches: false;
  readonly blocker: NetworkBlocker;
}

/** The first thing that blocks a connection. */
export interface NetworkBlocker {
  /** A lowercase clause with physical IDs and no final period. */
  readonly text: string;
  /** The resource to change, by physical ID; null for the source interface. */
  readonly resource: { readonly type: string; readonly id: string } | null;
  /** The property to change; null if a related resource, such as a route, is missing. */
  readonly property: string | null;
  /** The security group of the destination, if an outbound rule is missing. */
  readonly peerGroup?: string;
  /** Set if the VPC relies on endpoints and has none for this service. */
  readonly endpoint?: { readonly service: string; readonly vpc: string; readonly subnet: string };
}

export function toReachable(by: string, ...assumed: readonly string[]): Reachable {
  return { reaches: true, by, assumed };
}

export function toUnreachable(
  type: string,
  id: string,
  property: string | null,
  text: string,
): Unreachable {
  return {
    reaches: false,
    blocker: { text, resource: { type: `AWS::EC2::${type}`, id }, property },
  };
}

/** Returns the first blocked result, or else the first result with the assumptions of all. */
export function requireAllPaths(
  first: Reachability,
  ...others: readonly Reachability[]
): Reachability {
  const results = [first, ...others];
  const blocked = results.find(({ reaches }) => !reaches);
  if (blocked !== undefined || !first.reaches) return blocked ?? first;
  const assumed = results.flatMap((result) => (result.reaches ? result.assumed : []));
  return toReachable(first.by, ...new Set(assumed));
}

/** Returns the open path with the fewest assumptions, or the first if all are blocked. */
export function chooseBestPath(results: readonly Reachability[]): Reachability | undefined {
  const [best] = results
    .flatMap((result) => (result.reaches ? [result] : []))
    .sort((a, b) => a.assumed.length - b.assumed.length);
  return best ?? results[0];
}
