/**
 * What each rebuild claims of a shared load balancer, as files of the adopted root.
 *
 * Terraform applies override files in the order of their names. The name of a timeout's file starts
 * with its value, so the longest timeout wins, and a rollback withdraws only its own.
 */
import { getLabel } from '../adopt/services.ts';
import type { LoadBalancerClaim } from '../inventory/model.ts';
import { getAdoptedNames } from '../manifest/layout.ts';
import type { ExpectedChange, Gate, Migration } from '../manifest/model.ts';
import { type Block, block, resource } from '../terraform/hcl.ts';

/** A manifest without `hasClaims` sets the timeout in the `prepare` file of the first service. */
export const CLAIM_FILE = /^ecs_(timeout_\d+_\w+_override|rule_\w+|prepare_override)\.tf$/;

export const getRuleFile = (address: string): string => `ecs_rule_${getLabel(address)}.tf`;

/** Returns the files that `prepare` adds. Its rollback empties them. */
export function createClaimFiles({ shared, service, appRunner }: Migration): {
  readonly [file: string]: readonly Block[];
} {
  if (!shared?.hasClaims) return {};
  const label = getLabel(appRunner.address);
  const { idleTimeoutSeconds: seconds } = service.loadBalancer;
  return {
    [`ecs_timeout_${String(seconds).padStart(4, '0')}_${label}_override.tf`]: [
      resource(shared.address, { idle_timeout: seconds }),
    ],
    [getRuleFile(appRunner.address)]: [
      block('locals', { [`ecs_${label}_rule_priority`]: shared.priority }),
    ],
  };
}

export function parseClaim(file: string, content: string): LoadBalancerClaim {
  const [, seconds] = /^ *idle_timeout *= *(\d+)/m.exec(content) ?? [];
  const [, priority] = /^ *\w+_rule_priority *= *(\d+)/m.exec(content) ?? [];
  return {
    file,
    ...(seconds && { idleTimeoutSeconds: Number(seconds) }),
    ...(priority && { priority: Number(priority) }),
  };
}

export function listForeignClaims(
  migration: Migration,
  claims: readonly LoadBalancerClaim[],
): readonly LoadBalancerClaim[] {
  const own = [getAdoptedNames(migration).prepareFile, ...Object.keys(createClaimFiles(migration))];
  return claims.filter(({ file }) => !own.includes(file));
}

/**
 * Returns the gate of `prepare` or its rollback for a load balancer that other rebuilds have claimed
 * since the inventory, or still claim.
 *
 * @param baseSeconds - The timeout in the plan or state. It is accepted only if no claim remains.
 */
export function adaptTimeout(
  gate: Gate,
  { shared, service }: Migration,
  foreign: readonly LoadBalancerClaim[],
  { isRollback, baseSeconds }: { isRollback: boolean; baseSeconds: number | undefined },
): Gate {
  if (foreign.length === 0) return gate;
  const claimed = [
    ...foreign.flatMap(({ idleTimeoutSeconds }) => idleTimeoutSeconds ?? []),
    ...(isRollback ? [] : [service.loadBalancer.idleTimeoutSeconds]),
  ];
  const seconds = claimed.length > 0 ? Math.max(...claimed) : baseSeconds;
  const adapt = (change: ExpectedChange): ExpectedChange => {
    if (change.address !== shared?.address || seconds === undefined) return change;
    const { idle_timeout: _, ...before } = change.before ?? {};
    return { ...change, before, after: { ...change.after, idle_timeout: seconds } };
  };
  return { ...gate, changes: gate.changes.map(adapt) };
}

export function describeTakenPriority({ file, priority }: LoadBalancerClaim, root: string) {
  return {
    key: 'alb_rule_priority',
    message: `Another rebuild has claimed priority ${priority} of the listener in ${root}/${file}.`,
    hint: 'Choose another alb_rule_priority, and generate again. If that rebuild was rolled back, run its prepare-rollback step.',
  };
}
