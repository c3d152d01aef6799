/** The rules that hold for a plan in every phase. */
import { collectAtPath } from '../../../base/common/index.ts';
import type { Blocker } from '../report.ts';
import { type GateKey, reject } from './blockers.ts';
import type { Plan } from './plan.ts';
import { normalizeDnsName } from './values.ts';

const AWS_PROVIDER = /^registry\.(terraform\.io|opentofu\.org)\/hashicorp\/aws$/;
const LISTED_ADDRESSES = 5;

/** @param targets - limits the rules to these addresses and to the resources that the plan changes */
export function checkPlanRules(plan: Plan, targets?: readonly string[]): Blocker[] {
  const { changes, prior, configured } = targets ? limitPlan(plan, targets) : plan;
  const planned = new Set(changes.flatMap(({ address, movedFrom }) => [address, movedFrom]));
  const declared = configured.filter(({ isRepeated }) => !isRepeated);
  const omitted = [...prior, ...declared].filter(
    ({ address, mode }) => mode === 'managed' && !planned.has(address),
  );
  // A data source that Terraform read while it planned is not among the changes.
  const reads = [...changes, ...prior, ...configured].filter(({ mode }) => mode !== 'managed');
  const validationNames = listValidationNames(plan);
  const validationDeletes = changes.filter(
    ({ type, action, before }) =>
      type === 'aws_route53_record' &&
      (action === 'delete' || action === 'replace') &&
      validationNames.has(normalizeDnsName(before?.['fqdn'] ?? before?.['name'])),
  );
  const foreign = changes.filter(({ provider }) => !AWS_PROVIDER.test(provider));
  const provisioned = configured.filter(({ hasProvisioner }) => hasProvisioner);
  const moved = changes.filter(({ movedFrom }) => movedFrom !== undefined);
  const isOnlyMarked = plan.isPartial && !targets && omitted.length === 0;
  return [
    plan.isErrored ? reject('errored_plan', 'Terraform could not finish the plan.') : [],
    isOnlyMarked ? reject('incomplete_plan', 'The plan is targeted or defers changes.') : [],
    plan.invokesActions ? reject('side_effect', 'The plan invokes Terraform actions.') : [],
    rejectAll('incomplete_plan', 'The plan leaves out resources of its root', omitted),
    rejectAll('data_source', 'The root has data sources or ephemeral resources', reads),
    rejectAll('other_provider', 'The root uses a provider other than hashicorp/aws', foreign),
    rejectAll('side_effect', 'The root has provisioners', provisioned),
    rejectAll('moved_address', 'The plan moves resources to new addresses', moved),
    rejectAll(
      'validation_record_delete',
      'The plan deletes records that renew a certificate',
      validationDeletes,
    ),
  ].flat();
}

function limitPlan({ changes, prior, configured }: Plan, targets: readonly string[]) {
  const changed = changes.filter(({ mode, action }) => mode === 'managed' && action !== 'no-op');
  const addresses = new Set([...targets, ...changed.map(({ address }) => address)]);
  const limit = <Item extends { readonly address: string }>(items: readonly Item[]) =>
    items.filter(({ address }) => addresses.has(address));
  return { changes: limit(changes), prior: limit(prior), configured: limit(configured) };
}

function listValidationNames({ prior }: Plan): ReadonlySet<string> {
  const paths = [
    'domain_validation_options.resource_record_name',
    'certificate_validation_records.name',
  ];
  const names = prior.flatMap(({ values }) => paths.flatMap((path) => collectAtPath(values, path)));
  return new Set(names.map(normalizeDnsName));
}

function rejectAll(key: GateKey, problem: string, items: readonly { address: string }[]) {
  const addresses = [...new Set(items.map(({ address }) => address))];
  if (addresses.length === 0) return [];
  const rest = addresses.length - LISTED_ADDRESSES;
  const list = addresses.slice(0, LISTED_ADDRESSES).join(', ');
  return [reject(key, `${problem}: ${list}${rest > 0 ? ` and ${rest} more` : ''}.`)];
}
