/** Reads the output of `terraform show -json PLAN`, from Terraform or OpenTofu. */
import {
  asString,
  filterObjects,
  getAtPath,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  parseObject,
  toStrings,
  UserError,
} from '../../../base/common/index.ts';
import { isNestedTooDeeply, TOO_DEEP } from './nesting.ts';
import { listShownResources, type StateResource } from './state.ts';

export interface PlannedChange {
  readonly address: string;
  readonly mode: string;
  readonly type: string;
  readonly provider: string;
  /** Terraform's action, or `replace` for any combination of actions. */
  readonly action: string;
  readonly before: JsonObject | undefined;
  readonly after: JsonObject | undefined;
  /** Has the shape of `after`, with `true` for each value that is known only after the apply. */
  readonly unknown: JsonValue;
  /** The marks of `before` and `after`, in the same form as `unknown`. */
  readonly sensitive: readonly JsonValue[];
  /** Empty for an import by identity. */
  readonly importId: string | undefined;
  readonly movedFrom: string | undefined;
  readonly isDeposed: boolean;
}

interface ConfiguredResource {
  readonly address: string;
  readonly mode: string;
  /** Whether `count` or `for_each` decides which instances exist. */
  readonly isRepeated: boolean;
  readonly hasProvisioner: boolean;
}

export interface Plan {
  readonly timestamp: string | undefined;
  readonly isErrored: boolean;
  /** OpenTofu does not mark a targeted plan, so `false` proves nothing. */
  readonly isPartial: boolean;
  readonly invokesActions: boolean;
  readonly changes: readonly PlannedChange[];
  /** The addresses whose objects the refresh did not find. */
  readonly vanished: readonly string[];
  /** The state after the refresh. */
  readonly prior: readonly StateResource[];
  readonly configured: readonly ConfiguredResource[];
  /** The literal `region` and `allowed_account_ids` of the default AWS provider. */
  readonly provider: {
    readonly region?: string | undefined;
    readonly accounts?: readonly string[];
  };
}

export const PLAN_HINT =
  'Run "terraform plan -out=plan.bin", then "terraform show -json plan.bin > plan.json".';

/** @throws UserError `InvalidTarget` if the text is not a plan. The error never quotes the text. */
export function parsePlan(text: string, file: string): Plan {
  const fail = (problem: string) =>
    new UserError('InvalidTarget', `${file} ${problem}`, { hint: PLAN_HINT });
  if (isNestedTooDeeply(text)) throw fail(TOO_DEEP);
  const plan = parseObject(text);
  if (!plan) throw fail(describeInvalidText(text));
  if (!isObject(plan['planned_values']) || !isObject(plan['configuration'])) {
    const isState = 'lineage' in plan || 'values' in plan;
    throw fail(isState ? 'is a Terraform state, not a plan' : 'is not a Terraform plan');
  }
  if (!String(plan['format_version']).startsWith('1.')) {
    throw fail('has a plan format other than 1.x, which this version cannot check');
  }
  const listChanges = (name: string) => {
    const items = plan[name] ?? [];
    const changes = filterObjects(items).flatMap((item) => toChange(item) ?? []);
    if (Array.isArray(items) && changes.length === items.length) return changes;
    throw fail(`has an invalid entry in ${name}`);
  };
  const hasAny = (...names: string[]) => names.some((name) => filterObjects(plan[name]).length > 0);
  return {
    timestamp: asString(plan['timestamp']),
    isErrored: Boolean(plan['errored']),
    isPartial: plan['complete'] === false || hasAny('deferred_changes'),
    invokesActions: hasAny('action_invocations', 'deferred_action_invocations'),
    changes: listChanges('resource_changes'),
    vanished: listChanges('resource_drift').flatMap(({ address, action }) =>
      action === 'delete' ? address : [],
    ),
    prior: listShownResources(plan['prior_state']),
    configured: listConfigured(plan['configuration']['root_module']),
    provider: readProvider(plan['configuration']),
  };
}

function readProvider(configuration: JsonObject): Plan['provider'] {
  const read = (name: string) =>
    getAtPath(configuration, ['provider_config', 'aws', 'expressions', name, 'constant_value']);
  return { region: asString(read('region')), accounts: toStrings(read('allowed_account_ids')) };
}

function describeInvalidText(text: string): string {
  if (text.startsWith('PK')) return 'is a binary plan file, not its JSON form';
  if (text.slice(0, 200).includes('"@level"')) return 'is the log of "plan -json", not a plan';
  return text.trim() ? 'is not a complete JSON object' : 'is empty';
}

function toChange(entry: JsonObject): PlannedChange | undefined {
  const { address, change } = entry;
  if (typeof address !== 'string' || !isObject(change)) return undefined;
  const { actions, before, after, importing } = change;
  if (!Array.isArray(actions) || typeof actions[0] !== 'string') return undefined;
  return {
    address,
    mode: asString(entry['mode']) ?? '',
    type: asString(entry['type']) ?? '',
    provider: asString(entry['provider_name']) ?? '',
    action: actions.length > 1 ? 'replace' : actions[0],
    before: isObject(before) ? before : undefined,
    after: isObject(after) ? after : undefined,
    unknown: change['after_unknown'] ?? false,
    sensitive: [change['before_sensitive'] ?? false, change['after_sensitive'] ?? false],
    importId: importing ? (asString(getMember(importing, 'id')) ?? '') : undefined,
    movedFrom: asString(entry['previous_address']),
    isDeposed: Boolean(entry['deposed']),
  };
}

function listConfigured(root: JsonValue | undefined): ConfiguredResource[] {
  const repeats = (block: JsonValue) =>
    Boolean(getMember(block, 'count_expression') ?? getMember(block, 'for_each_expression'));
  const modules = [{ module: root, prefix: '', isRepeated: false }];
  for (const { module, prefix, isRepeated } of modules) {
    for (const [name, call] of Object.entries(getMember(module, 'module_calls') ?? {})) {
      modules.push({
        module: getMember(call, 'module'),
        prefix: `${prefix}module.${name}.`,
        isRepeated: isRepeated || repeats(call),
      });
    }
  }
  return modules.flatMap(({ module, prefix, isRepeated }) =>
    filterObjects(getMember(module, 'resources')).map((resource) => ({
      address: prefix + asString(resource['address']),
      mode: asString(resource['mode']) ?? '',
      isRepeated: isRepeated || repeats(resource),
      hasProvisioner: filterObjects(resource['provisioners']).length > 0,
    })),
  );
}
