/** Reads the output of `terraform state pull`, or of `terraform show -json` without a plan file. */
import {
  filterObjects,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  parseObject,
  UserError,
} from '../../../base/common/index.ts';
import { isNestedTooDeeply, TOO_DEEP } from './nesting.ts';

export interface StateResource {
  readonly address: string;
  /** `managed` or `data`. */
  readonly mode: string;
  readonly type: string;
  readonly values: JsonObject;
  /** Whether the object is tainted or deposed, so that the next apply destroys it. */
  readonly isDamaged: boolean;
}

export interface State {
  /** Only `terraform state pull` writes it. */
  readonly lineage?: string;
  readonly resources: readonly StateResource[];
}

export const STATE_HINT = 'Save the state with "terraform state pull > state.json".';

/** @throws UserError `InvalidTarget` if the text is not a state */
export function parseState(text: string, file: string): State {
  const fail = (problem: string) =>
    new UserError('InvalidTarget', `${file} ${problem}`, { hint: STATE_HINT });
  if (isNestedTooDeeply(text)) throw fail(TOO_DEEP);
  const document = parseObject(text);
  if (!document) throw fail(text.trim() ? 'is not a complete JSON object' : 'is empty');
  if ('planned_values' in document) throw fail('is a Terraform plan, not a state');
  const { version, lineage, resources, format_version: format } = document;
  if (version === 4 && typeof lineage === 'string' && Array.isArray(resources)) {
    return { lineage, resources: filterObjects(resources).flatMap(listInstances) };
  }
  if (!String(format).startsWith('1.')) throw fail('is not a Terraform state in a known format');
  return { resources: listShownResources(document) };
}

/** Lists the resources of a state in the format of `terraform show -json`. */
export function listShownResources(state: JsonValue | undefined): StateResource[] {
  const modules = filterObjects([getMember(getMember(state, 'values'), 'root_module') ?? null]);
  const queue = [...modules];
  for (const module of queue) queue.push(...filterObjects(module['child_modules']));
  return queue
    .flatMap((module) => filterObjects(module['resources']))
    .map(({ address, mode, type, values, tainted, deposed_key: deposed }) => ({
      address: String(address),
      mode: String(mode),
      type: String(type),
      values: isObject(values) ? values : {},
      isDamaged: Boolean(tainted || deposed),
    }));
}

function listInstances({ module, mode, type, name, instances }: JsonObject): StateResource[] {
  const address = [module, mode === 'data' && mode, type, name].filter(Boolean).join('.');
  return filterObjects(instances).map(({ index_key: key, attributes, status, deposed }) => ({
    address: key === undefined ? address : `${address}[${JSON.stringify(key)}]`,
    mode: String(mode),
    type: String(type),
    values: isObject(attributes) ? attributes : {},
    isDamaged: status === 'tainted' || Boolean(deposed),
  }));
}
