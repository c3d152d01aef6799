import type { JsonObject } from '../../base/common/index.ts';

export type GroupRules = { readonly [Direction in 'in' | 'out']: readonly JsonObject[] };

/** Information about networks outside the stacks. */
export interface Ec2State {
  /** Egress by subnet ID, from the scenario. Unlisted subnets are assumed to use NAT. */
  readonly subnets: { [id: string]: SubnetKind };
  /** CIDR block of the external VPC; null if unknown. */
  vpcCidr: string | null;
  /** The security groups of the stacks that are deployed on AWS. Anything there may use them. */
  deployedGroups?: readonly string[];
  /** CDK lookup results, used for subnets that the scenario does not list. */
  lookedUp?: { readonly [id: string]: { readonly kind?: SubnetKind; readonly block?: string } };
  /** The rules that no stack declares, by the ID of a stack's security group. */
  foreignRules?: { readonly [id: string]: GroupRules };
}

/** Egress through an internet gateway, through NAT, or none. */
export type SubnetKind = 'public' | 'nat' | 'isolated';

/**
 * Returns a pessimistic copy in which subnets that the CDK reports as isolated have no undeclared
 * endpoints or routes. Returns undefined if there are no such subnets.
 */
export function enforceIsolatedSubnets(ec2: Ec2State): Ec2State | undefined {
  const isolated = Object.entries(ec2.lookedUp ?? {}).flatMap(([id, { kind }]) =>
    kind === 'isolated' ? [[id, kind]] : [],
  );
  if (isolated.length === 0) return undefined;
  return { ...ec2, subnets: { ...Object.fromEntries(isolated), ...ec2.subnets } };
}

export function createEc2State(): Ec2State {
  return { subnets: {}, vpcCidr: null };
}
