/** Checks that Terraform owns what Copilot left behind. */
import { HOUR_MS, type JsonObject } from '../../../base/common/index.ts';
import { checkSteady } from '../gates/engine.ts';
import { PLAN_HINT, type Plan } from '../gates/plan.ts';
import type { State } from '../gates/state.ts';
import type { AdoptionManifest } from '../manifest/model.ts';
import type { Blocker } from '../report.ts';
import { getWeightedPair, listRemainingImports } from './services.ts';

export interface HandoffFacts {
  readonly manifest: AdoptionManifest;
  readonly state: State;
  readonly plan: Plan;
  /** The times at which CloudFormation deleted the stacks. */
  readonly deletionTimes: readonly string[];
  readonly nowMs: number;
}

const STATE_HINT = 'Complete the import in RUNBOOK.md, and save the state of that root again.';

export function* checkOwnership(facts: HandoffFacts): Generator<Blocker> {
  const { manifest, state, plan, deletionTimes, nowMs } = facts;
  const addresses = listRemainingImports(manifest, state.resources).map(({ address }) => address);
  const missing = addresses.filter((address) => findValues(state.resources, address) === undefined);
  if (missing.length > 0) {
    const more = missing.length > 5 ? ` and ${missing.length - 5} more` : '';
    const message = `The state lacks ${missing.slice(0, 5).join(', ')}${more}.`;
    yield { key: 'not_in_state', message, hint: STATE_HINT };
  }
  for (const { address, arn } of manifest.services) {
    for (const [source, resources] of Object.entries({
      state: state.resources,
      plan: plan.prior,
    })) {
      const values = findValues(resources, address);
      if (values === undefined || values['arn'] === arn) continue;
      const message = `In the ${source}, ${address} is ${values['arn']} instead of ${arn}.`;
      yield { key: 'wrong_service', message, hint: `Specify the ${source} of the adopted root.` };
    }
  }
  yield* checkSteady(plan, addresses);
  // Terraform's timestamps have no fractions of a second.
  const plannedMs = Date.parse(plan.timestamp ?? '') + 999;
  if (!(plannedMs >= Math.max(nowMs - 24 * HOUR_MS, ...deletionTimes.map(Date.parse)))) {
    const message = `The plan (${plan.timestamp ?? 'no timestamp'}) must be newer than the deletion of the stacks, and less than 24 hours old.`;
    yield { key: 'stale_plan', message, hint: PLAN_HINT };
  }
}

/** Returns the attributes of an intact resource. */
export function findValues(resources: State['resources'], address: string): JsonObject | undefined {
  const found = resources.filter((resource) => resource.address === address);
  return found.some(({ isDamaged }) => isDamaged) ? undefined : found[0]?.values;
}

/** @param domains - The names of the live custom domains of the service. */
export function* checkDomains(
  { manifest, state }: Pick<HandoffFacts, 'manifest' | 'state'>,
  service: AdoptionManifest['services'][number],
  domains: readonly string[],
): Generator<Blocker> {
  const owned = [...service.domainAddresses, ...getWeightedPair(manifest, service.address)].map(
    (address) => findValues(state.resources, address),
  );
  const associated = owned.flatMap((values) => values?.['domain_name'] ?? []).map(String);
  const hasCname = (name: string) =>
    owned.some((values) => values?.['type'] === 'CNAME' && toName(values['name']) === toName(name));
  for (const name of domains) {
    if (associated.some((other) => toName(other) === toName(name)) && hasCname(name)) continue;
    const message = `The state lacks the association or the CNAME record of the custom domain ${name}.`;
    const hint = `If the domain was associated after the inventory, disassociate it. ${STATE_HINT}`;
    yield { key: 'domain_not_adopted', message, hint };
  }
  for (const name of associated.filter((one) => !domains.map(toName).includes(toName(one)))) {
    const message = `The custom domain ${name} is no longer associated with the service.`;
    yield { key: 'domain_missing', message, hint: 'Associate the domain again with Terraform.' };
  }
}

function toName(name: unknown): string {
  return `${name}`.toLowerCase().replace(/\.$/, '').replace('\\052', '*');
}
