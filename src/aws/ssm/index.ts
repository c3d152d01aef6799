import { getOwnMember, toStrings } from '../../base/common/index.ts';
import { listResourcesOfType, type ResourceStore, wasDeleted } from '../resources/index.ts';

/** SSM parameters that exist outside the stacks. */
export interface SsmState {
  readonly parameters: { [name: string]: SsmParameter };
  /** Whether unlisted parameters are assumed to exist (decisions.md#assumptions). */
  assumesOthers: boolean;
  /** The values that updates of stack parameters replaced, oldest first, by name without a leading slash. */
  replacedValues?: { [name: string]: string[] };
}

export interface SsmParameter {
  readonly type: 'String' | 'StringList' | 'SecureString';
  readonly versions: readonly [string, ...string[]]; // oldest first
  /** The ARN of the customer managed key of a SecureString. */
  readonly key?: string;
}

/** The longest value of the standard tier, in characters. */
export const STANDARD_MAX_LENGTH = 4096;

export function createSsmState(): SsmState {
  return { parameters: {}, assumesOthers: true };
}

/**
 * Looks up `name` or `name:version` in the scenario, then in the stacks. For stack parameters a
 * leading slash is optional, because ARNs always have one.
 */
export function getParameter(
  { parameters, replacedValues = {} }: SsmState,
  store: ResourceStore,
  reference: string,
): { readonly type: string; readonly value: string } | undefined {
  // A scenario can describe a single version as `name:version`.
  const parts = Object.hasOwn(parameters, reference) ? null : /^(.*?)(?::(\d+))?$/.exec(reference);
  const [, name = reference, version] = parts ?? [];
  const parameter = Object.hasOwn(parameters, name) ? parameters[name] : undefined;
  if (parameter === undefined) {
    const latest = findStackParameter(store, name);
    if (latest === undefined || version === undefined) return latest;
    const earlier = toStrings(getOwnMember(replacedValues, stripSlash(name)));
    const value = [...earlier, latest.value][Number(version) - 1];
    return value === undefined ? undefined : { ...latest, value };
  }
  const value =
    version === undefined ? parameter.versions.at(-1) : parameter.versions[Number(version) - 1];
  return value === undefined ? undefined : { type: parameter.type, value };
}

export function findParameterKey({ parameters }: SsmState, name: string): string | undefined {
  return Object.hasOwn(parameters, name) ? parameters[name]?.key : undefined;
}

export function getLatestVersion({ parameters, replacedValues }: SsmState, name: string): number {
  const described = Object.hasOwn(parameters, name) ? parameters[name] : undefined;
  const earlier = toStrings(getOwnMember(replacedValues, stripSlash(name)));
  return described?.versions.length ?? earlier.length + 1;
}

/** Records that an update of a stack's parameter replaced `value`. Without one, the parameter is new. */
export function recordReplacedValue(
  state: SsmState,
  name: string,
  value: string | undefined,
): void {
  const key = stripSlash(name);
  if (value === undefined) {
    delete state.replacedValues?.[key];
    return;
  }
  const earlier = toStrings(getOwnMember(state.replacedValues, key));
  state.replacedValues = { ...state.replacedValues, [key]: [...earlier, value] };
}

/** An unknown parameter is not assumed to exist if a stack deleted it. */
export function isAssumedParameter(
  { assumesOthers }: SsmState,
  store: ResourceStore,
  name: string,
): boolean {
  const matchesName = (id: string) => stripSlash(id) === stripSlash(name);
  return assumesOthers && !wasDeleted(store, 'AWS::SSM::Parameter', matchesName);
}

function findStackParameter(store: ResourceStore, name: string) {
  const models = listResourcesOfType(store, 'AWS::SSM::Parameter').map(([, model]) => model);
  const found = models.find((model) => stripSlash(String(model['Name'])) === stripSlash(name));
  const { Type: type, Value: value } = found ?? {};
  if (typeof value !== 'string') return undefined;
  return { type: typeof type === 'string' ? type : 'String', value };
}

function stripSlash(name: string): string {
  return name.replace(/^\//, '');
}
